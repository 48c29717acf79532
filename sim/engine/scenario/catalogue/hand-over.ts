/** When the next client must have got a lock that has been released. */

/**
 * How much later than at the soonest it may get the lock: well before the lease would have ended, unless the time that an acquire takes
 * varies by more than that. All times have the same unit.
 * @param leaseLeft what would be left of the lease at the soonest
 * @param fastestAcquire the shortest time in which any client has got a lock
 */
export const handOverSlack = (leaseLeft: number, fastestAcquire: number): number =>
  Math.max(0.75 * leaseLeft, fastestAcquire / 2);

/** So many of the latest releases show how long a call may take. */
const recentReleases = 32;

/**
 * Whether slow messages could explain a single late hand-over. A release never waits for a lock, so its time is that of the network. Only
 * a probe that keeps trying can judge the lock then.
 */
export const mayBeLatency = (releaseTimes: readonly number[], slack: number): boolean =>
  2 * Math.max(0, ...releaseTimes.slice(-recentReleases)) > slack;
