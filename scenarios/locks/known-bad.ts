/** Locks with one bug each. */
import {
  blockerOf,
  coordinationLockWith,
  databaseLockWith,
  type LockRules,
  localLockWith,
  raftLockWith,
  redlockWith,
  replicatedLockWith,
  singleServerLockWith,
} from '../../protocols/locks/index.ts';
import type { Protocol } from '../../protocols/protocol.ts';

const singleNode = (name: string, about: string, replaced: Partial<LockRules>): Protocol => ({
  ...singleServerLockWith(replaced),
  name,
  about,
});

export const knownBad: readonly Protocol[] = [
  singleNode(
    'zoo/lock-without-fencing',
    'A lock on one server whose resource accepts writes with outdated fencing tokens (Kleppmann 2016).',
    { admits: () => true },
  ),
  singleNode('zoo/lock-released-by-others', 'A lock on one server that any client can release.', {
    mayRelease: () => true,
  }),
  singleNode(
    'zoo/lock-in-two-steps',
    'A lock on one server that is acquired with SETNX and gets its expiry later, with EXPIRE.',
    {
      acquire: async (node, { ttlMs, ...held }) => {
        const grant = await node.acquire({ ...held, ttlMs: null });
        if (grant !== null) await node.renew({ ...held, ttlMs });
        return grant;
      },
    },
  ),
  singleNode(
    'zoo/lock-counted-from-answer',
    'A lock on one server whose clients count the lease from the reply instead of the request.',
    { leaseStartMs: (_, answeredMs) => answeredMs },
  ),
  singleNode(
    'zoo/lock-serves-last-first',
    'A fair lock on one server that serves the client that came last.',
    {
      firstWaiter: (queue) => queue.at(-1),
    },
  ),
  singleNode(
    'zoo/lock-loss-unreported',
    'A lock on one server whose holders are not informed when they lose it.',
    {
      onLoss: () => {},
    },
  ),
  {
    ...replicatedLockWith({ isAcknowledged: () => true }),
    name: 'zoo/lock-copied-later',
    about: 'A lock on a primary that replies before its replicas have a copy, as Redis does by default.',
  },
  {
    ...localLockWith({ depthAfterRelease: () => 0 }),
    name: 'zoo/lock-forgets-depth',
    about: 'A reentrant lock that is free after one release, however often it was acquired.',
  },
  {
    ...localLockWith({ lockingOrder: (keys) => [...keys], assertLockingOrder: () => {} }),
    name: 'zoo/lock-in-any-order',
    about: 'A lock between tasks that acquires several keys in the order in which they are named.',
  },
  {
    ...raftLockWith(
      {},
      { clusterTime: (stampedMs, _, clock) => Math.max(stampedMs, Math.floor(clock.now())) },
    ),
    name: 'zoo/raft-lock-by-wall-clock',
    about:
      'Locks on Raft that expire by the wall clock of the leader, which may jump and differs between leaders.',
  },
  {
    ...coordinationLockWith({
      blocker: (before, wish, awaited) => {
        const isGone = awaited !== undefined && !before.some(({ name }) => name === awaited);
        return isGone ? undefined : blockerOf(before, wish);
      },
    }),
    name: 'zoo/lock-trusts-predecessor',
    about:
      'A lock in a coordination service that a client takes when the one before it is gone, even if that one was still waiting.',
  },
  {
    ...coordinationLockWith({ admits: () => true }),
    name: 'zoo/coordination-lock-without-fencing',
    about: 'A lock in a coordination service whose resource accepts writes with outdated fencing tokens.',
  },
  {
    ...redlockWith({ now: (clock) => clock.now() }),
    name: 'zoo/redlock-by-wall-clock',
    about:
      'Redlock on servers whose keys expire by the wall clock, which may jump, as in Redis (Kleppmann 2016).',
  },
  singleNode(
    'zoo/lock-forgets',
    'A lock on one server that saves its locks once a second, and grants new ones immediately after a restart.',
    { restartDelayMs: () => 0 },
  ),
  {
    ...redlockWith({ restartDelayMs: () => 0 }),
    name: 'zoo/redlock-forgets',
    about: 'Redlock on servers that store nothing on disk, and grant locks immediately after a restart.',
  },
  {
    ...databaseLockWith({ cycleFrom: () => undefined }),
    name: 'zoo/database-ignores-deadlocks',
    about: 'A database that does not look for deadlocks, so that transactions wait until they time out.',
  },
  {
    ...databaseLockWith({ victim: (_, all) => all.at(-1)! }),
    name: 'zoo/database-stops-bystander',
    about:
      'A database that rolls back the youngest transaction of all, which may not be part of the deadlock.',
  },
];
