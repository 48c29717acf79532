/** Locks with one bug each. */
import { coordinationLockWith } from '../../protocols/locks/coordination/protocol.ts';
import { blockerOf } from '../../protocols/locks/coordination/queue.ts';
import { databaseLockWith } from '../../protocols/locks/database/protocol.ts';
import { redlockWith, singleServerLockWith } from '../../protocols/locks/index.ts';
import { localLockWith } from '../../protocols/locks/local/protocol.ts';
import { raftLockWith } from '../../protocols/locks/raft/protocol.ts';
import { replicatedLockWith } from '../../protocols/locks/replicated/protocol.ts';
import { variant } from '../general/variant.ts';

export const knownBad = [
  variant(
    'zoo/lock-without-fencing',
    'A lock on one server whose resource accepts writes with outdated fencing tokens (Kleppmann 2016).',
    singleServerLockWith({ admits: () => true }),
  ),
  variant(
    'zoo/lock-released-by-others',
    'A lock on one server that any client can release.',
    singleServerLockWith({ mayRelease: () => true }),
  ),
  variant(
    'zoo/lock-in-two-steps',
    'A lock on one server that is acquired with SETNX and gets its expiry later, with EXPIRE.',
    singleServerLockWith({
      acquire: async (node, { ttlMs, ...held }) => {
        const grant = await node.acquire({ ...held, ttlMs: null });
        if (grant !== null) await node.renew({ ...held, ttlMs });
        return grant;
      },
    }),
    { options: { ttlMax: 1000 } },
  ),
  variant(
    'zoo/lock-counted-from-answer',
    'A lock on one server whose clients count the lease from the reply instead of the request.',
    singleServerLockWith({ leaseStartMs: (_, answeredMs) => answeredMs }),
    { options: { ttl: 200, ttlMax: 200, callTimeout: 60 } },
  ),
  variant(
    'zoo/lock-serves-last-first',
    'A fair lock on one server that serves the client that came last.',
    singleServerLockWith({ firstWaiter: (queue) => queue.at(-1) }),
    { workload: { fair: true }, checks: ['no-overtaking', 'progress'] },
  ),
  variant(
    'zoo/lock-loss-unreported',
    'A lock on one server whose holders are not informed when they lose it.',
    singleServerLockWith({ onLoss: () => {} }),
    {
      options: { ttl: 100, callTimeout: 40 },
      workload: { using: true, autoRenew: true, hold: '130ms' },
      checks: ['work-stops', 'progress'],
    },
  ),
  variant(
    'zoo/lock-copied-later',
    'A lock on a primary that replies before its replicas have a copy, as Redis does by default.',
    replicatedLockWith({ isAcknowledged: () => true }),
  ),
  variant(
    'zoo/lock-forgets-depth',
    'A reentrant lock that is free after one release, however often it was acquired.',
    localLockWith({ depthAfterRelease: () => 0 }),
  ),
  variant(
    'zoo/lock-in-any-order',
    'A lock between tasks that acquires several keys in the order in which they are named.',
    localLockWith({ lockingOrder: (keys) => [...keys], assertLockingOrder: () => {} }),
  ),
  variant(
    'zoo/raft-lock-by-wall-clock',
    'Locks on Raft that expire by the wall clock of the leader, which may jump and differs between leaders.',
    raftLockWith({}, { clusterTime: (stampedMs, _, clock) => Math.max(stampedMs, Math.floor(clock.now())) }),
  ),
  variant(
    'zoo/lock-trusts-predecessor',
    'A lock in a coordination service that a client takes when the one before it is gone, even if that one was still waiting.',
    coordinationLockWith({
      blocker: (before, wish, awaited) => {
        const isGone = awaited !== undefined && !before.some(({ name }) => name === awaited);
        return isGone ? undefined : blockerOf(before, wish);
      },
    }),
    { workload: { fair: true } },
  ),
  variant(
    'zoo/coordination-lock-without-fencing',
    'A lock in a coordination service whose resource accepts writes with outdated fencing tokens.',
    coordinationLockWith({ admits: () => true }),
  ),
  variant(
    'zoo/redlock-by-wall-clock',
    'Redlock on servers whose keys expire by the wall clock, which may jump, as in Redis (Kleppmann 2016).',
    redlockWith({ now: (clock) => clock.now() }),
    { faults: ['clock'], checks: ['mutual-exclusion'] },
  ),
  variant(
    'zoo/lock-forgets',
    'A lock on one server that saves its locks once a second, and grants new ones immediately after a restart.',
    singleServerLockWith({ restartDelayMs: () => 0 }),
    { options: { persistence: 'every-second' } },
  ),
  variant(
    'zoo/redlock-forgets',
    'Redlock on servers that store nothing on disk, and grant locks immediately after a restart.',
    redlockWith({ restartDelayMs: () => 0 }),
  ),
  variant(
    'zoo/database-ignores-deadlocks',
    'A database that does not look for deadlocks, so that transactions wait until they time out.',
    databaseLockWith({ cycleFrom: () => undefined }),
  ),
  variant(
    'zoo/database-stops-bystander',
    'A database that rolls back the youngest transaction of all, which may not be part of the deadlock.',
    databaseLockWith({ victim: (_, all) => all.at(-1)! }),
  ),
];
