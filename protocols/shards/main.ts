/**
 * `skerry/protocols/shards` provides a map that is divided among several Raft groups.
 *
 * @example
 * import { shardClients, shards } from 'skerry/protocols/shards';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * test('a shard keeps its keys when it moves', () =>
 *   simulate({ scenario: { protocol: shards }, faults: [] }, (sim) =>
 *     sim.use(shardClients, async (store) => {
 *       await store.put('x', 1);
 *       await store.move('x', 0);
 *       await store.move('x', 1);
 *       if ((await store.get('x')) !== 1) throw new Error('x was lost');
 *     }),
 *   ));
 *
 * @module skerry/protocols/shards
 */
export { type ShardedStore, type ShardServerStatus, shardClients } from './client.ts';
export { shards } from './index.ts';
export type { ShardOptions } from './options.ts';
