import { type SiblingsClient, siblingsClients } from '../../protocols/replication/main.ts';
import type { Invocation, Value } from '../../sim/engine/index.ts';
import { probeKey } from '../../sim/engine/scenario/catalogue/key-writes.ts';
import { defineWorkload } from '../../sim/engine/scenario/catalogue/workload.ts';
import { percentage, readingKeys, repeatedly, weight, writesUntil } from '../general/workload.ts';

/** A write in the history: its value (null deletes), and the values that the client had seen. */
interface Overwriting {
  readonly value: Value;
  readonly over: readonly Value[];
}

export const siblings = defineWorkload({
  name: 'siblings',
  about: 'reads and writes of keys that may have several values',
  needs: siblingsClients,
  calls: ['get', 'put', 'delete'],
  options: {
    gets: weight(4, 'get'),
    puts: weight(4, 'put'),
    deletes: weight(1, 'delete'),
    blind: percentage(25, 'puts that ignore what the client has read.'),
    writesUntil,
  },
  operations: ['get', 'put', 'delete'],
  checks: ['siblings-kept', 'progress'],
  readBack: readingKeys('get'),
  probe: (operations, key, context) => probeKey(operations, key, 'put', context),
  handlers({ client: store, operate }) {
    const seen = new Map<string, Seen>();
    /** A write overwrites the values that its client has read last; with `{ value, over: [] }` it overwrites nothing. */
    const write = ({ f, key = '', value: given }: Invocation) => {
      const isBlind = isOverwriting(given) && given.over.length === 0;
      const { values: over, context } = isBlind ? unseen : (seen.get(key) ?? unseen);
      const value = f === 'delete' ? null : isOverwriting(given) ? given.value : (given as Value);
      return operate({ f, key, value: { value, over } }, async () => {
        await (f === 'delete' ? store.delete(key, context) : store.put(key, value, context));
        return {};
      });
    };
    const get = ({ f, key = '' }: Invocation) =>
      operate({ f, key }, async () => {
        const found = await store.get(key);
        seen.set(key, found);
        return { value: found.values };
      });
    return { get, put: write, delete: write };
  },
  generate: repeatedly(({ random, options, anyKey, choose, fresh, elapsedMs }) => {
    const key = anyKey();
    const f = choose({ get: options.gets, put: options.puts, delete: options.deletes });
    if (elapsedMs() >= (options.writesUntil || Number.POSITIVE_INFINITY)) return { f: 'get', key };
    if (f !== 'put') return { f, key };
    const value = fresh();
    const isBlind = random.chance([options.blind, 100], 'blind');
    return { f, key, value: isBlind ? { value, over: [] } : value };
  }),
});

type Seen = Awaited<ReturnType<SiblingsClient['get']>>;
const unseen: Seen = { values: [], context: {} };

const isOverwriting = (value: unknown): value is Overwriting => typeof value === 'object' && value !== null;
