/**
 * Leader election by lease: the leader of a group is the holder of a lock that it renews (Burrows, *The Chubby lock service*, OSDI
 * 2006, §2.1). It works with every lock service. Redlock has no terms, so there a leader that was paused may still act.
 */
import type { LockClient } from './lock.ts';

const forever = Number.MAX_SAFE_INTEGER;

/**
 * Waits until this candidate is elected leader, then runs `lead`. When `lead` finishes, the next candidate is elected.
 *
 * @example
 * import { elect, leaderOf, lockClients, raftLock } from 'skerry/protocols/locks';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * test('the leader is known to others', () =>
 *   simulate({ scenario: { protocol: raftLock }, faults: [] }, (sim) =>
 *     sim.use(lockClients, ({ locks }) =>
 *       elect(locks, 'schedulers', '10.0.0.7', async (signal, term) => {
 *         const leader = await leaderOf(locks, 'schedulers');
 *         if (leader?.candidate !== '10.0.0.7' || leader.term !== term) throw new Error('there is another leader');
 *       }),
 *     ),
 *   ));
 *
 * @param candidate The value that `leaderOf` returns to other clients, such as an address.
 * @param lead The leader's work. It must stop when `signal` aborts, because there may already be a new leader. `term` increases
 *   with each leader, so send it with every request to let others reject requests from earlier leaders. `term` is `null` if the
 *   lock service has no fencing tokens.
 * @throws TimedOut if the leadership was lost before the work ended.
 */
export const elect = <T>(
  locks: LockClient,
  group: string,
  candidate: string,
  lead: (signal: AbortSignal, term: number | null) => Promise<T>,
): Promise<T> =>
  locks.using(group, (signal, { token }) => lead(signal, token), {
    fair: locks.canBeFair,
    autoRenew: true,
    metadata: candidate,
    acquireTimeout: forever,
    retryCount: forever,
  });

/**
 * Resolves with a group's leader and its term, or `null` if there is no leader. The leader may have changed by the time you get
 * the result.
 */
export async function leaderOf(
  locks: LockClient,
  group: string,
): Promise<{ readonly candidate: string | null; readonly term: number | null } | null> {
  const info = await locks.info(group);
  return info === null ? null : { candidate: info.metadata, term: info.token };
}
