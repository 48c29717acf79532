/** Quorums that share a member: majorities, and others that are large enough. */

/**
 * The quorums that a machine uses: how many of the replicas answer a read, and how many store a write. A machine that exposes
 * them as `quorums` can be checked by `quorums-intersect`.
 */
export interface QuorumSizes {
  readonly replicas: number;
  readonly read: number;
  readonly write: number;
}

/** The smallest number of members that is more than half of `size`. */
export function majority(size: number): number {
  return (size >>> 1) + 1;
}

/**
 * The largest value that a majority has reached; a member with a value of 5 has also reached 4. Returns 0 if there are no
 * members.
 */
export function reachedByMajority(values: readonly number[]): number {
  // Clusters are small, and counting is faster than sorting.
  let largest: number | undefined;
  for (const value of values) {
    if (largest !== undefined && value <= largest) continue;
    let count = 0;
    for (const other of values) if (other >= value) count++;
    if (count >= majority(values.length)) largest = value;
  }
  return largest ?? 0;
}
