/** What a lock promises to survive if it is taken on a majority of independent stores (Sanfilippo, *Distributed locks with Redis*). */
import { groupBy } from '../collections.ts';
import { endsLease, type Hindrance, type LockHold, type LockLog, type RedisWrite } from './holds.ts';

const storesIn = (writes: readonly RedisWrite[]) => [...new Set(writes.map(({ store }) => store))];

/** The stores of a quorum lock: three or more that get the same keys, which shards do not. Empty for any other lock. */
export function quorumOf({ layout }: LockLog): string[] {
  const copied = [...groupBy(layout.writes, ({ key }) => key).values()]
    .filter((writes) => storesIn(writes).length > 2)
    .flat();
  const stores = storesIn(copied);
  // Each shard may have a counter of the same name.
  return 2 * copied.length > layout.writes.filter(({ store }) => stores.includes(store)).length ? stores : [];
}

/**
 * Those of the hindrances during a lease that a quorum lock must survive, because a majority of its stores was unaffected. One store
 * that forgets the lock or expires it early is enough, though, if a bare majority may have granted it.
 */
export function survivable(
  hindrances: readonly Hindrance[],
  stores: readonly string[],
  hold: LockHold,
  log: LockLog,
): Hindrance[] {
  const ofStores = hindrances.filter(({ peer }) => peer !== undefined && stores.includes(peer));
  if (2 * new Set(ofStores.map(({ peer }) => peer)).size >= stores.length) return [];
  return isUnanimous(hold, stores, log)
    ? ofStores
    : ofStores.filter((each) => !endsLease(each) && each.errorUs === undefined);
}

/** Whether all stores have certainly granted a lock: each was asked once, and whatever it had been given before had expired. */
function isUnanimous({ askedUs, fromUs }: LockHold, stores: readonly string[], log: LockLog): boolean {
  const { leaseUs = Infinity, marginUs, lateUs } = log.terms;
  if (log.hindrances().some((each) => each.errorUs !== undefined && each.fromUs <= fromUs)) return false;
  const recent = log.layout.writes.filter(
    ({ store, atUs }) =>
      stores.includes(store) && atUs >= askedUs - leaseUs - marginUs && atUs <= fromUs + lateUs,
  );
  const isOfRequest = ({ atUs }: RedisWrite) => atUs >= askedUs;
  const asked = [...groupBy(recent, ({ key }) => key).values()].filter((writes) => writes.some(isOfRequest));
  const isOncePerStore = (writes: readonly RedisWrite[]) =>
    writes.length === stores.length && storesIn(writes).length === stores.length;
  return asked.length > 0 && asked.every((writes) => writes.every(isOfRequest) && isOncePerStore(writes));
}
