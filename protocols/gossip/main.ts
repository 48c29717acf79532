/**
 * `skerry/protocols/gossip` provides a map with a copy at every server.
 *
 * @example
 * import { gossip, mapClients } from 'skerry/protocols/gossip';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * test('an entry can be written during a partition', () =>
 *   simulate({ scenario: { protocol: gossip }, faults: [] }, async (sim) => {
 *     sim.partition('halves');
 *     await sim.use(mapClients, (map) => map.put('x', 1));
 *   }));
 *
 * @module skerry/protocols/gossip
 */
export { gossip } from './index.ts';
export { type MapClient, mapClients } from './map.ts';
export type { GossipView } from './server.ts';
