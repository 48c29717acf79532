/** Resolutions that keep a single version and choose it by its stamp. */
import { count, number, object, type Shape, scalar, text } from '../../building-blocks/shape.ts';
import { compareStamps, type Resolution, type Seen, type Stamp, type StampedState } from './resolution.ts';

const stamp = object({ time: number, writer: text, count });

const byStamp = (wins: (left: Stamp, right: Stamp) => boolean): Resolution<StampedState> => ({
  state: object({ stamp, value: scalar }),
  needsTime: true,
  // Always in this order of properties, so that equal states have equal JSON.
  written: ({ time, writer, count }, value) => ({ stamp: { time, writer, count }, value }),
  merge: (left, right) => (wins(right.stamp, left.stamp) ? right : left),
  found: ({ stamp, value }) => ({ values: value === null ? [] : [value], context: {}, stamp }),
  seen: stamp as Shape<Seen>,
  includes: (state, seen) => !wins(seen as Stamp, state.stamp),
  isTombstone: ({ value }) => value === null,
  timeOf: ({ stamp }) => stamp.time,
});

/**
 * The write with the greatest stamp wins (Thomas, *A Majority Consensus Approach to Concurrency Control*, TODS 1979,
 * §4: Thomas's write rule). With wall-clock times, as in Cassandra, a write through a server whose clock is behind may
 * be lost even though it was acknowledged last.
 */
export const lastWriteWins: Resolution = byStamp((left, right) => compareStamps(left, right) > 0);

/** The write with the smallest stamp wins. Later writes and deletions are acknowledged but have no effect. */
export const firstWriteWins: Resolution = {
  ...byStamp((left, right) => compareStamps(left, right) < 0),
  // If only some replicas forgot a first deletion, it would win against values written afterwards.
  isTombstone: () => false,
};
