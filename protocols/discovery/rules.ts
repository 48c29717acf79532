/** The decisions on which the guarantee depends. Known-bad protocols replace them one at a time. */

export interface DiscoveryRules {
  /** Whether a client still uses an instance whose lease has `leftMs` milliseconds left. */
  readonly isCurrent: (leftMs: number) => boolean;
  /**
   * From when a server counts a lease that an instance renews: from its own last answer to the instance, which the request
   * repeats. If it counted from the arrival of the request, a delayed request would prolong the lease of a dead instance.
   */
  readonly leaseStartMs: (answeredMs: number, arrivedMs: number) => number;
  /** How much of a lease is left when one server learns of it from another. */
  readonly inheritedMs: (leftMs: number, ttlMs: number) => number;
}

export const soundRules: DiscoveryRules = {
  isCurrent: (leftMs) => leftMs > 0,
  leaseStartMs: (answeredMs) => answeredMs,
  inheritedMs: (leftMs) => leftMs,
};
