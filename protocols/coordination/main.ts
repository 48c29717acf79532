/**
 * `skerry/protocols/coordination` provides a store of keys with revisions, transactions, sessions and watches.
 *
 * @example
 * import { coordination, coordinationClients } from 'skerry/protocols/coordination';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * test('a watch continues after the loss of a leader', () =>
 *   simulate({ scenario: { protocol: coordination }, faults: [] }, async (sim) => {
 *     const leader = await sim.leader();
 *     await sim.use(coordinationClients, async (store) => {
 *       const { revision } = await store.put('colour', 'red');
 *       const watch = store.watch('colour', revision);
 *       sim.kill(leader);
 *       await store.put('colour', 'blue');
 *       const [change] = await watch.next();
 *       if (change?.value !== 'blue') throw new Error('the watch missed a change');
 *     });
 *   }));
 *
 * @module skerry/protocols/coordination
 */

export { type Coordination, coordinationClients, type Session } from './client.ts';
export { type Configuration, configurationClients, type Settings } from './configuration.ts';
export { coordination } from './index.ts';
export type {
  Action,
  Change,
  Condition,
  Contents,
  Item,
  Outcome,
  Result,
  SessionInfo,
  Transaction,
} from './messages.ts';
export type { CoordinationOptions } from './options.ts';
export { Compacted, type Watch } from './watch.ts';
