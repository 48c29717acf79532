/**
 * Session guarantees for reads at any server (Terry et al., *Session Guarantees for Weakly Consistent Replicated Data*, PDIS
 * 1994, §5). Where the paper needs version vectors, an index is enough here, since there is only one log. The client remembers
 * the greatest index that it has written or read, which gives it read-your-writes and monotonic reads.
 */

/** How a session learned of an index. */
export type Access = 'read' | 'write';

/** The token of a session after a write at `index`, or after a read from a server that had applied the log up to there. */
export function tokenAfter(token: number, index: number, _access: Access): number {
  return Math.max(token, index);
}
