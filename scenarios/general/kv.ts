/** Clients that read and write a few keys. */

import { type KvClient, kvClients, type Value } from '../../protocols/clients.ts';
import { duration, integer } from '../../protocols/options.ts';
import type { HandlerContext, Perform } from '../../sim/engine/index.ts';
import { isImplemented, zeroWeights } from '../../sim/engine/scenario/catalogue/implemented.ts';
import {
  finalOption,
  type KeyOperation,
  operateOnKeys,
  preservingWrites,
  probeKey,
  replicationChecks,
  writesOption,
} from '../../sim/engine/scenario/catalogue/key-writes.ts';
import { defineWorkload } from '../../sim/engine/scenario/catalogue/workload.ts';
import { concurrency, inUse, nothing, percentage, readingKeys, weight, writesUntil } from './workload.ts';

/** The operations of a key-value store. */
export const storeHandlers = ({
  client: store,
  operate,
}: Pick<HandlerContext<KvClient>, 'client' | 'operate'>): Record<KeyOperation, Perform> => ({
  get: ({ f, key = '' }) => operate({ f, key }, async () => ({ value: await store.get(key) })),
  put: ({ f, key = '', value }) =>
    operate({ f, key, value }, () => store.put(key, value as Value).then(nothing)),
  delete: ({ f, key = '' }) => operate({ f, key }, () => store.delete(key).then(nothing)),
  cas: ({ f, key = '', value }) => {
    const [from, to] = value as [Value, Value];
    return operate({ f, key, value }, async () => ({ ok: await store.cas(key, from, to) }));
  },
});

const weights = { put: 'puts', cas: 'cas', delete: 'deletes' } as const;

export const kv = defineWorkload({
  name: 'kv',
  about: 'get, put, cas and delete on a few keys',
  needs: kvClients,
  calls: ['get', 'put', 'cas', 'delete'],
  uses: ({ gets, puts }) => inUse({ get: gets, put: puts }),
  weights,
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
      'Writes come in bursts of this length, with pauses of the same length. Later writes may hide that a copy is wrong. Use 0 for no pauses.',
    ),
    writes: writesOption,
    final: finalOption,
    concurrency,
  },
  preserving: preservingWrites,
  // If every value is written once, linearizability needs no search.
  inBulk: { cas: 0, deletes: 0 },
  operations: ['get', 'put', 'cas', 'delete'],
  checks: ['linearizable', ...replicationChecks, 'progress'],
  readBack: readingKeys('get'),
  view: ({ client }) => zeroWeights(weights, (f) => isImplemented(client[f])),
  probe(operations, key, context) {
    const { puts, cas } = { ...context.options, ...context.view };
    return probeKey(operations, key, puts > 0 ? 'put' : cas > 0 ? 'cas' : undefined, context);
  },
  handlers: storeHandlers,
  async generate(ask, context) {
    const { random, options, think, anyKey, choose, elapsedMs } = context;
    const { gets, puts, cas, deletes, readers } = { ...options, ...context.view };
    const operate = operateOnKeys(context, cas > 0, ask);
    const isReader = readers > 0 && random.below(100, 'reader') < readers;
    const quietMs = isReader ? 0 : options.writesUntil || Number.POSITIVE_INFINITY;
    const burstMs = options.bursts || Number.POSITIVE_INFINITY;
    const isQuiet = () => elapsedMs() >= quietMs || Math.floor(elapsedMs() / burstMs) % 2 === 1;
    for (;;) {
      await think();
      const name = anyKey();
      const drawn = choose({ get: gets, put: puts, cas, delete: deletes });
      await operate(isQuiet() ? 'get' : drawn, name);
    }
  },
});

/** Values that return show what late copies of a cas do: with unique values, one that has failed could never succeed. */
export const fewValues = defineWorkload({
  ...kv,
  name: 'few-values',
  about: 'like kv, but clients write the same few values again and again',
  options: {
    ...kv.options,
    values: integer(4, 'The number of different values.'),
  },
  generate: (ask, context) =>
    kv.generate(ask, { ...context, fresh: () => context.fresh() % context.options.values }),
});
