/** What a lock must survive if it is taken on a majority of independent stores (Sanfilippo, *Distributed locks with Redis*). */
import {
  endsLease,
  type Hindrance,
  type LeaseTerms,
  type LockHold,
  type LockLog,
  type RedisWrite,
  touches,
} from './holds.ts';

const storesIn = (writes: readonly RedisWrite[]) => [...new Set(writes.map(({ store }) => store))];

/** The stores of a quorum lock: three or more that get the same keys, which shards do not. Empty for any other lock. */
export function quorumOf({ layout }: LockLog): string[] {
  const copied = [...Map.groupBy(layout.writes, ({ key }) => key).values()]
    .filter((writes) => storesIn(writes).length > 2)
    .flat();
  const stores = storesIn(copied);
  // Each shard may have a counter of the same name.
  return 2 * copied.length > layout.writes.filter(({ store }) => stores.includes(store)).length ? stores : [];
}

/**
 * Those of the hindrances during a lease that a quorum lock must survive, because the stores that had granted it and were unaffected
 * always made up a majority. So a lock that a bare majority has granted need not survive the loss of any of those.
 * @param grantedUs the earliest time at which the lock can have been granted
 */
export function survivable(
  hindrances: readonly Hindrance[],
  stores: readonly string[],
  hold: LockHold,
  grantedUs: number,
  log: LockLog,
): Hindrance[] {
  const ofStores = hindrances.filter(({ peer }) => peer !== undefined && stores.includes(peer));
  if (ofStores.length === 0) return [];
  // A machine that never holds a lock may be the holder's gateway.
  const rivals = new Set(log.holds.map(({ machine }) => machine).filter((other) => other !== hold.machine));
  const writes = log.layout.writes.filter(({ machine, atUs }) => !rivals.has(machine) && atUs >= grantedUs);
  const { lateUs } = log.terms;
  const attempts = writes.filter(({ atUs }) => atUs <= hold.fromUs + lateUs);
  const sinceUs = lastAttemptUs(attempts, stores) - lateUs;
  const requests = attempts.filter(({ atUs }) => atUs >= sinceUs);
  const refusing = storesIn(requests.filter(({ hasChanged }) => !hasChanged));
  const granting = storesIn(requests).filter((store) => stores.includes(store) && !refusing.includes(store));
  const renewals = writes.filter(
    ({ key, hasChanged }) => hasChanged && requests.some((each) => each.key === key),
  );
  const missingFeatures = ofStores.map((each) => ({
    ...each,
    toUs: affectedUntilUs(each, renewals, log.terms),
  }));
  const unaffectedAt = (atUs: number) =>
    granting.filter(
      (store) => !missingFeatures.some((each) => each.peer === store && touches(each, atUs, atUs)),
    );
  return missingFeatures.every(({ fromUs }) => 2 * unaffectedAt(fromUs).length > stores.length)
    ? ofStores
    : [];
}

/** An `acquire` may try many times. The attempt that succeeded reaches back until a majority of the stores has accepted a write. */
function lastAttemptUs(attempts: readonly RedisWrite[], stores: readonly string[]): number {
  const accepting = new Set<string>();
  for (const { store, hasChanged, atUs } of attempts.toReversed()) {
    if (hasChanged && stores.includes(store)) accepting.add(store);
    if (2 * accepting.size > stores.length) return atUs;
  }
  return 0;
}

/** A store counts again one lease after a brief hindrance, if it still accepts renewals. One that may have lost the lock never does. */
function affectedUntilUs(
  hindrance: Hindrance,
  renewals: readonly RedisWrite[],
  { leaseUs = Infinity }: LeaseTerms,
): number {
  const { kind, peer, fromUs, toUs } = hindrance;
  const mayHaveLost = endsLease(hindrance) || kind === 'clock' || toUs - fromUs >= leaseUs / 2;
  const isRenewed = renewals.some(
    ({ store, atUs }) => store === peer && atUs >= toUs && atUs <= toUs + leaseUs,
  );
  return isRenewed && !mayHaveLost ? toUs + leaseUs : Infinity;
}
