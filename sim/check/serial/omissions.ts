/** What a comparison with serial runs has left out. A pass says nothing about these parts, so reports list them. */
import type { FieldPath } from './fields.ts';

export interface Omission {
  /**
   * Of fields whose values were different:
   * - `id`: they are ids, which only had to correspond one to one.
   * - `time`, `token`: the values look like times, or like tokens and hashes.
   * - `unstable`: the field also differs between serial runs of the same operations.
   * - `order`: only the order of a list was different.
   * - `page`: only one element at the end of a list that is cut off at a limit was different.
   *
   * Of whole answers:
   * - `overlap`: a read overlapped a write, and the consistency is `relaxed`.
   * - `background`: a read came while work in the background may have been under way.
   * - `stale`: the scenario allows a read to be stale, and there was a write within that time.
   * - `partial`: an operation may have seen a write that was done in part, as the scenario allows.
   * - `timing`: an answer depends on the exact time, and from there on the serial run took another course.
   * - `refusal`: an operation was turned down under contention, after a fault, or by a rate limit.
   * - `error`: the system broke down over an operation after a fault, or on a network that loses packets.
   * - `rejected`: a read that has worked before is always rejected in the end, as it is when a login has expired.
   * - `unexplained`: an answer was wrong, but no part of the run has failed by itself. The run is inconclusive.
   * - `retry`: a repeated operation only had to succeed.
   * - `unread`: the final state has more reads than are performed.
   *
   * Of anything:
   * - `ignored`: the scenario says so. The path is the one that it gives.
   * - `unrecorded`: operations do not contain this part of an answer. The path is its name.
   */
  readonly reason:
    | 'id'
    | 'time'
    | 'token'
    | 'unstable'
    | 'order'
    | 'page'
    | 'overlap'
    | 'background'
    | 'stale'
    | 'partial'
    | 'timing'
    | 'refusal'
    | 'error'
    | 'rejected'
    | 'unexplained'
    | 'retry'
    | 'unread'
    | 'ignored'
    | 'unrecorded';
  readonly path: FieldPath;
}

export const distinctOmissions = (all: readonly Omission[]): Omission[] => [
  ...new Map(all.map(({ reason, path }) => [JSON.stringify([reason, path]), { reason, path }])).values(),
];
