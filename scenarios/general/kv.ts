/** Clients that read and write a few keys. */
import { type KvClient, kvClients, type Value } from '../../protocols/clients.ts';
import { duration, integer } from '../../protocols/options.ts';
import type { Workload } from '../../sim/index.ts';
import { createWorkload, nothing, percentage, readingKeys, weight, writesUntil } from './workload.ts';

/** Every write has a unique value, so that a read identifies the write that it returns. */
export const kv = createWorkload({
  name: 'kv',
  about: 'get, put, cas and delete on a few keys',
  needs: kvClients,
  model: 'kv',
  options: {
    gets: weight(4, 'get', [12]),
    puts: weight(3, 'put'),
    cas: weight(2, 'cas'),
    deletes: weight(1, 'delete', [0]),
    readers: percentage(
      0,
      'clients that only read. Writes wait while a server is cut off, but it may still answer reads.',
      [40],
    ),
    writesUntil,
    bursts: duration(
      0,
      'Writes come in bursts of this length, with pauses of the same length. Later writes may hide that a copy is wrong. 0: no pauses.',
    ),
  },
  operations: ['get', 'put', 'cas', 'delete'],
  checks: ['linearizable', 'progress'],
  readBack: readingKeys('get'),
  handlers: ({ client: store, operate }) => ({
    get: ({ f, key = '' }) => operate({ f, key }, async () => ({ value: await store.get(key) })),
    put: ({ f, key = '', value }) =>
      operate({ f, key, value }, () => store.put(key, value as Value).then(nothing)),
    delete: ({ f, key = '' }) => operate({ f, key }, () => store.delete(key).then(nothing)),
    cas: ({ f, key = '', value }) => {
      const [from, to] = value as [Value, Value];
      return operate({ f, key, value }, async () => ({ ok: await store.cas(key, from, to) }));
    },
  }),
  async run(perform, { host, options, think, anyKey, choose, fresh, elapsedMs }) {
    const { gets, puts, cas, deletes, readers } = options;
    /** The last known value of each key, so that a cas can succeed. */
    const seen = new Map<string, Value>();
    const isReader = readers > 0 && host.random.below(100, 'reader') < readers;
    const quietMs = isReader ? 0 : options.writesUntil || Number.POSITIVE_INFINITY;
    const burstMs = options.bursts || Number.POSITIVE_INFINITY;
    const isQuiet = () => elapsedMs() >= quietMs || Math.floor(elapsedMs() / burstMs) % 2 === 1;
    for (;;) {
      await think();
      const key = anyKey();
      const f = choose({ get: gets, put: puts, cas, delete: deletes });
      if (f === 'get' || isQuiet()) {
        const reply = await perform({ f: 'get', key });
        if (reply !== undefined) seen.set(key, reply.value as Value);
      } else if (f === 'put') {
        const value = fresh();
        seen.set(key, value);
        await perform({ f, key, value });
      } else if (f === 'cas') {
        const to = fresh();
        const reply = await perform({ f, key, value: [seen.get(key) ?? null, to] });
        if (reply?.ok === true) seen.set(key, to);
      } else {
        seen.set(key, null);
        await perform({ f, key });
      }
    }
  },
});

/** Values that return show what late copies of a cas do: with unique values, one that has failed could never succeed. */
export const fewValues: Workload<KvClient> = {
  ...kv,
  name: 'few-values',
  about: 'like kv, but clients write the same few values again and again',
  options: {
    ...kv.options,
    values: integer(4, 'The number of different values.'),
  },
  program: (context) => {
    const fresh = () => context.fresh() % Number(context.options.values);
    return kv.program({ ...context, fresh });
  },
};
