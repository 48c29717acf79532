/** Clients of a sharded store that also move its shards. */

import type { Value } from '../../protocols/clients.ts';
import { flag, integer } from '../../protocols/options.ts';
import { type ShardedStore, shardClients } from '../../protocols/shards/main.ts';
import { defineWorkload } from '../../sim/engine/scenario/catalogue/workload.ts';
import type { Step } from '../coordination/workload.ts';

export const moving = defineWorkload({
  name: 'moving-shards',
  about: 'reads and writes of one or two keys, and moves of their shards to other groups',
  needs: shardClients,
  calls: ['get', 'put', 'cas', 'scan', 'transact', 'split', 'move'],
  options: {
    gets: integer(3, 'Weight of reads of one key.', { min: 0 }),
    puts: integer(3, 'Weight of writes of one key.', { min: 0 }),
    transactions: integer(3, 'Weight of transactions on two keys.', { min: 0 }),
    moves: integer(1, 'Weight of moves.', { min: 0 }),
    splits: integer(0, 'Weight of splits.'),
    scans: flag(false, 'Half of the reads are scans of a range of keys.'),
  },
  operations: ['get', 'scan', 'transact', 'cas', 'move', 'split'],
  checks: ['transactions-linearizable', 'shard-moved', 'progress'],
  async readBack({ ask }, { keys }) {
    for (const key of keys) await ask({ f: 'get', key });
  },
  probedKeys: (_, { keys }) => keys,
  probe: async ({ attempt }, key, { fresh }) =>
    (await attempt({ f: 'transact', value: [['w', key, fresh()]] })) && attempt({ f: 'get', key }),
  handlers({ client: store, operate, host, keys, run: { session } }) {
    const scanners = keys.map(() => session(host));
    return {
      get: ({ f, key = '' }) => operate({ f, key }, async () => ({ value: await store.get(key) })),
      scan: ({ key = '', value }) => {
        const [from, to] = [key, value as string].sort() as [string, string];
        // The scan begins with the first read. Once the final reads have begun there is none, and nobody would handle its error.
        let found: ReturnType<ShardedStore['scan']> | undefined;
        // Each key is read at some moment during the scan, but not all of them at the same one.
        const gets = keys.map((candidate, at) => {
          if (candidate < from || candidate > to) return undefined;
          return scanners[at]!.operate({ f: 'get', key: candidate }, async () => {
            found ??= store.scan(from, `${to}\0`);
            return { value: (await found).get(candidate) ?? null };
          });
        });
        return Promise.all(gets).then((replies) => replies[keys.indexOf(key)]);
      },
      transact: ({ f, value }) =>
        operate({ f, value }, async () => ({
          value: { steps: await transact(store, value as readonly Step[]) },
        })),
      cas: ({ key = '', value }) => {
        const [from, to] = value as readonly [Value, Value];
        const steps = [
          ['r', key, from],
          ['w', key, to],
        ] as const;
        return operate({ f: 'transact', value: steps }, async () => ({
          value: { steps: (await store.cas(key, from, to)) ? steps : [] },
        }));
      },
      move: ({ f, key = '', value }) =>
        operate({ f, key, value }, async () => {
          await store.move(key, Number(value) % store.groups);
          return {};
        }),
      split: ({ f, key = '' }) =>
        operate({ f, key }, async () => {
          await store.split(key);
          return {};
        }),
    };
  },
  async generate(ask, { random, options, think, anyKey, choose, fresh }) {
    const { gets, puts, transactions, moves, splits } = options;
    /** The last known value of each key, so that a cas can succeed. */
    const seen = new Map<string, Value>();
    for (;;) {
      await think();
      const [chosen, key] = [choose({ gets, puts, transactions, moves, splits }), anyKey()];
      if (chosen === 'gets') {
        const isScan = options.scans && random.below(2, 'scan') === 1;
        const reply = await ask(isScan ? { f: 'scan', key, value: anyKey() } : { f: 'get', key });
        if (reply !== undefined) seen.set(key, reply.value as Value);
      } else if (chosen === 'puts') {
        const value = fresh();
        const kind = random.below(5, 'write');
        if (kind === 0) await ask({ f: 'cas', key, value: [seen.get(key) ?? null, value] });
        else await ask({ f: 'transact', value: [['w', key, kind === 1 ? null : value]] });
      } else if (chosen === 'transactions') {
        await ask({ f: 'transact', value: stepsOn(fresh, key, anyKey(), random.below(3, 'steps')) });
      } else if (chosen === 'splits') await ask({ f: 'split', key });
      else await ask({ f: 'move', key, value: random.below(12, 'group') });
    }
  },
});

/** A single write goes to its shard directly, everything else is a transaction. */
async function transact(store: ShardedStore, steps: readonly Step[]): Promise<readonly Step[]> {
  const [[what, key, value]] = steps as readonly [Step];
  if (steps.length === 1 && what === 'w') {
    await store.put(key, value);
    return steps;
  }
  const writes: Record<string, Value> = {};
  for (const [what, key, value] of steps) if (what === 'w') writes[key] = value;
  const found = await store.transact([...new Set(steps.map(([, key]) => key))], () => writes);
  return steps.map(([what, key, value]) => [what, key, what === 'r' ? found.get(key)! : value]);
}

/** Reads two keys, writes two keys, or reads one and writes one, which may be the same. */
function stepsOn(fresh: () => number, firstKey: string, other: string, kind: number): Step[] {
  const [read, write] = [
    ['r', firstKey, null],
    ['w', other, fresh()],
  ] as const;
  if (kind === 0 || firstKey === other) return [read, write];
  return kind === 1 ? [read, ['r', other, null]] : [['w', firstKey, fresh()], write];
}
