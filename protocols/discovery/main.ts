/**
 * `skerry/protocols/discovery` lets services register themselves, so that clients can find the healthy ones.
 *
 * @example
 * import { coordinationDiscovery, discoveryClients, gossipDiscovery } from 'skerry/protocols/discovery';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * for (const protocol of [gossipDiscovery, coordinationDiscovery]) {
 *   test(`${protocol.name}: an instance that crashes is no longer found`, () =>
 *     simulate({ scenario: { protocol }, faults: [] }, async (sim) => {
 *       await sim.sleep('5s');
 *       sim.kill('i1');
 *       await sim.sleep('3s');
 *       const found = await sim.use(discoveryClients, ({ registry }) => registry.discover('shop'));
 *       if (found.some(({ address }) => address === 'i1')) throw new Error('i1 is still listed');
 *     }));
 * }
 *
 * @module skerry/protocols/discovery
 */
export { coordinationDiscovery, gossipDiscovery } from './index.ts';
export {
  type DiscoveryClients,
  discoveryClients,
  type Health,
  type Instance,
  type ListedInstance,
  type Query,
  type RegisterOptions,
  type Registration,
  type Registry,
  type Watch,
} from './registry.ts';
