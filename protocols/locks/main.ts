/**
 * `skerry/protocols/locks` provides distributed locks, and locks between the tasks of one machine.
 *
 * @example
 * import {
 *   coordinationLock,
 *   databaseLock,
 *   localLock,
 *   lockClients,
 *   raftLock,
 *   redlockLock,
 *   replicatedLock,
 *   sectionClients,
 *   singleServerLock,
 * } from 'skerry/protocols/locks';
 * import { bankClients } from 'skerry/protocols/transactions';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * for (const protocol of [singleServerLock, redlockLock, replicatedLock, raftLock, coordinationLock]) {
 *   test(`${protocol.name}: only the holder writes`, () =>
 *     simulate({ scenario: { protocol }, faults: [] }, async (sim) => {
 *       await sim.sleep('10s'); // Servers of Redlock grant no locks for `ttlMax` after they start.
 *       await sim.use(lockClients, ({ locks, resource }) =>
 *         locks.using('orders', (signal, lock) => resource.write(lock, 1, { signal })),
 *       );
 *     }));
 * }
 *
 * test('tasks of one machine take turns', () =>
 *   simulate({ scenario: { protocol: localLock }, faults: [] }, (sim) =>
 *     sim.use(sectionClients, (tasks) => Promise.all([tasks.enter(['a'], 5), tasks.enter(['a', 'b'], 5)])),
 *   ));
 *
 * test('a deadlock of two transactions ends', () =>
 *   simulate({ scenario: { protocol: databaseLock, clients: 2 }, faults: [] }, async (sim) => {
 *     const transfer = (from: string, to: string, client: string) =>
 *       sim.use(bankClients, (bank) => bank.transfer(`account ${from}`, `account ${to}`, 5), client);
 *     await Promise.all([transfer('1', '2', 'c1'), transfer('2', '1', 'c2')]);
 *   }));
 *
 * @module skerry/protocols/locks
 */

export { coordinationLock } from './coordination/protocol.ts';
export { databaseLock } from './database/protocol.ts';
export { elect, leaderOf } from './election.ts';
export { redlockLock, singleServerLock } from './index.ts';
export { localLock } from './local/protocol.ts';
export {
  type GuardedResource,
  type Lock,
  type LockClient,
  type LockClients,
  type LockInfo,
  type LockOptions,
  lockClients,
  type SectionClient,
  sectionClients,
} from './lock.ts';
export { raftLock } from './raft/protocol.ts';
export { replicatedLock } from './replicated/protocol.ts';
