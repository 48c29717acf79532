/** When the next client must have got a lock that has been released. */

/**
 * How much later than at the soonest it may get the lock: well before the lease would have ended, unless the time that an acquire takes
 * varies by more than that. All times have the same unit.
 * @param leaseLeft what would be left of the lease at the soonest
 * @param fastestAcquire the shortest time in which any client has got a lock
 */
export const handOverSlack = (leaseLeft: number, fastestAcquire: number): number =>
  Math.max(0.75 * leaseLeft, fastestAcquire / 2);
