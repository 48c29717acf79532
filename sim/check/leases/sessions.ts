/** A lease may belong to a *session*, which a process renews whether or not it holds a lock (Burrows, *The Chubby lock service*, §2.8). */
import type { KeyUse, LeaseTerms, LockLog, RedisWrite } from './holds.ts';

/** The renewals of a session, in order. */
export type SessionRenewals = readonly RedisWrite[];

/**
 * The earliest time from which the lease of a hold may count: the last renewal of its session before the grant, or else the grant. If
 * the scenario declares a session, all but a moment of its lease may have passed.
 */
export function leaseStartUs(
  grantedUs: number,
  sessions: readonly SessionRenewals[],
  terms: LeaseTerms,
): number {
  const { hasSession, leaseUs = 0 } = terms;
  if (hasSession) return grantedUs - leaseUs;
  // A session that is never renewed again has been given up once its lease is over.
  const renewalsUs = sessions
    .filter((renewals) => renewals.at(-1)!.atUs >= grantedUs - leaseUs)
    .flatMap((renewals) => renewals.findLast(({ atUs }) => atUs <= grantedUs)?.atUs ?? []);
  return renewalsUs.length > 0 ? Math.max(...renewalsUs) : grantedUs;
}

/** The sessions of a machine. Each is a key with a time to live that `acquire` reads, and that it alone renews, even without a lock. */
export function sessionsOf(machine: string, { layout, holds, terms }: LockLog): SessionRenewals[] {
  const isOwn = (write: RedisWrite) => write.machine === machine;
  const isDuringHold = ({ atUs }: RedisWrite) =>
    holds.some(
      (hold) =>
        hold.machine === machine &&
        atUs >= hold.fromUs - terms.lateUs &&
        atUs <= (hold.release?.toUs ?? hold.untilUs ?? Infinity),
    );
  const isOfAcquire = (read: KeyUse) =>
    holds.some(
      (hold) => hold.machine === read.machine && read.atUs >= hold.askedUs && read.atUs <= hold.fromUs,
    );
  if (layout.writes.every(isOwn)) return [];
  const changes = layout.writes.filter(({ hasChanged }) => hasChanged);
  // The key of a lock also expires and is read, but rivals ask to change it.
  const contested = new Set(layout.writes.filter((write) => !isOwn(write)).map(({ key }) => key));
  return [...Map.groupBy(changes, ({ key }) => key).values()]
    .filter(
      (writes) => !contested.has(writes[0]!.key) && writes.at(-1)!.atUs - writes[0]!.atUs >= terms.marginUs,
    )
    .filter((writes) => !writes.every(isDuringHold))
    .filter(([first]) => layout.expiringReads.some((read) => read.key === first!.key && isOfAcquire(read)));
}
