/**
 * Leader election by lease: the leader of a group is the holder of a lock that it renews (Burrows, *The Chubby lock service*, OSDI
 * 2006, §2.1). It works with every lock service. Redlock has no terms, so there a leader that was paused may still act.
 */
import type { LockClient } from './lock.ts';

const forever = Number.MAX_SAFE_INTEGER;

/**
 * Waits until this candidate is elected, and does the work of the leader. When the work has ended, the next candidate is elected.
 *
 * @example
 * import { elect, leaderOf, lockClients, raftLock } from 'skerry/protocols/locks';
 * import { simulate } from 'skerry/vitest';
 *
 * simulate('the leader is known to others', { protocol: raftLock }, (world) =>
 *   world.use(lockClients, ({ locks }) =>
 *     elect(locks, 'schedulers', '10.0.0.7', async (signal, term) => {
 *       const leader = await leaderOf(locks, 'schedulers');
 *       if (leader?.candidate !== '10.0.0.7' || leader.term !== term) throw new Error('there is another leader');
 *     }),
 *   ),
 * );
 *
 * @param candidate what `leaderOf` returns to others, such as an address
 * @param lead Must stop when `signal` aborts, because there may be another leader by then. `term` increases with every leader; send it
 *   with every request, so that others can reject those of earlier leaders. It is null if the lock service has no fencing tokens.
 * @throws TimedOut the leadership was lost before the work ended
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

/** The leader of a group and its term, or null. By the time of the answer, there may be another one. */
export async function leaderOf(
  locks: LockClient,
  group: string,
): Promise<{ readonly candidate: string | null; readonly term: number | null } | null> {
  const info = await locks.info(group);
  return info === null ? null : { candidate: info.metadata, term: info.token };
}
