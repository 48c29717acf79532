/**
 * `skerry/protocols/replication` provides primary–secondary and leaderless replication.
 *
 * @example
 * import { leaderless, primarySecondary, siblingsClients } from 'skerry/protocols/replication';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * test('a write survives the primary', () =>
 *   simulate({ scenario: { protocol: primarySecondary }, faults: [] }, async (sim) => {
 *     await sim.client().put('x', 1);
 *     sim.kill('primaries');
 *     await sim.client().get('x');
 *   }));
 *
 * test('concurrent writes are both kept', () =>
 *   simulate({ scenario: { protocol: leaderless, options: { conflict: 'siblings' } }, faults: [] }, (sim) =>
 *     sim.use(siblingsClients, async (client) => {
 *       const { context } = await client.get('cart');
 *       await Promise.all([client.put('cart', 'book', context), client.put('cart', 'pen', context)]);
 *       console.log((await client.get('cart')).values);
 *     }),
 *   ));
 *
 * @example
 * import { cap, datedClients } from 'skerry/protocols/replication';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * const options = { tooFew: 'read-only' };
 * test('an old price is better than none', () =>
 *   simulate({ scenario: { protocol: cap, options }, faults: [] }, async (sim) => {
 *     await sim.client().put('price', 7);
 *     await sim.sleep('1s');
 *     sim.kill('majority');
 *     await sim.sleep('1s');
 *     const { value, ageMs } = await sim.use(datedClients, (store) => store.read('price'));
 *     console.log(`${value}, as of ${ageMs} ms ago`);
 *   }));
 *
 * @example
 * import { multiPrimaryWith } from 'skerry/protocols/replication';
 *
 * export const notes = multiPrimaryWith({ merge: (versions) => versions.join('\n') });
 *
 * @module skerry/protocols/replication
 */
export {
  type Consistency,
  type LeveledClient,
  leveledClients,
  type OperationOptions,
  type Version,
  type VersionedClient,
  type VersionedRead,
  versionedClients,
} from '../building-blocks/consistency.ts';
export type { Lag } from '../building-blocks/log/lag.ts';
export { type LeaderClient, leaderClients } from '../building-blocks/log/leader-watch.ts';
export {
  type ServerReport,
  type StatusClient,
  type StoreStatus,
  statusClients,
} from '../building-blocks/status.ts';
export { type Dated, type DatedClient, datedClients } from './cap/client.ts';
export { cap } from './cap/index.ts';
export type { CapView } from './cap/messages.ts';
export { type SiblingsClient, siblingsClients } from './leaderless/client.ts';
export { leaderless } from './leaderless/index.ts';
export type { LeaderlessView } from './leaderless/view.ts';
export { type ObjectsClient, objectsClients } from './multi-primary/client.ts';
export { multiPrimary, multiPrimaryWith } from './multi-primary/index.ts';
export type { MultiPrimaryView } from './multi-primary/primary.ts';
export { type ClusterStatus, type PrimaryClient, primaryClients } from './primary-secondary/client.ts';
export { primarySecondary } from './primary-secondary/index.ts';
export type { ServerStatus } from './primary-secondary/statistics.ts';
export type { PrimarySecondaryView } from './primary-secondary/view.ts';
