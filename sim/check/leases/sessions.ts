/** A lease may belong to a *session*, which a process renews whether or not it holds a lock (Burrows, *The Chubby lock service*, §2.8). */
import { groupBy } from '../collections.ts';
import type { LockHold, LockLog, RedisWrite } from './holds.ts';

/**
 * The earliest time from which the lease of a hold may count: the last renewal of its session before the grant, or else the grant. If
 * the scenario declares a session whose renewals cannot be seen, all but a moment of its lease may have passed.
 */
export function leaseStartUs(hold: LockHold, grantedUs: number, log: LockLog): number {
  const { hasSession, leaseUs = 0 } = log.terms;
  // A session that is never renewed again has been given up once its lease is over.
  const renewalsUs = sessionsOf(hold.machine, log)
    .filter((renewals) => renewals.at(-1)!.atUs >= grantedUs - leaseUs)
    .flatMap((renewals) => renewals.findLast(({ atUs }) => atUs <= grantedUs)?.atUs ?? []);
  if (renewalsUs.length > 0) return Math.max(...renewalsUs);
  return hasSession ? grantedUs - leaseUs : grantedUs;
}

/** The writes to each key that belongs to one of several machines, and that it keeps writing even while it has no lock. */
function sessionsOf(machine: string, { layout, holds, terms }: LockLog): RedisWrite[][] {
  const isOwn = (write: RedisWrite) => write.machine === machine;
  const isDuringHold = ({ atUs }: RedisWrite) =>
    holds.some(
      (hold) =>
        hold.machine === machine &&
        atUs >= hold.fromUs - terms.lateUs &&
        atUs <= (hold.release?.toUs ?? hold.untilUs ?? Infinity),
    );
  if (layout.writes.every(isOwn)) return [];
  return [...groupBy(layout.writes, ({ key }) => key).values()]
    .filter((writes) => writes.every(isOwn) && writes.at(-1)!.atUs - writes[0]!.atUs >= terms.marginUs)
    .filter((writes) => !writes.every(isDuringHold));
}
