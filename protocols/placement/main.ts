/**
 * `skerry/protocols/placement` provides key-value stores that assign each key to a server.
 *
 * @example
 * import { memberClients } from 'skerry';
 * import { rendezvousPlacement, ringPlacement } from 'skerry/protocols/placement';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * for (const protocol of [ringPlacement, rendezvousPlacement]) {
 *   test(`${protocol.name}: a key can move to a new server`, () =>
 *     simulate({ scenario: { protocol, spares: 1 }, faults: [] }, async (sim) => {
 *       await sim.client().put('x', 1);
 *       await sim.use(memberClients, (members) => members.add(sim.nodes.at(-1)!));
 *       await sim.client().get('x');
 *     }));
 * }
 *
 * @module skerry/protocols/placement
 */

export { rendezvousPlacement, ringPlacement } from './index.ts';
export { ring } from './ring.ts';
