/**
 * Vector clocks: a happened before b if and only if the timestamp of a is less. Mattern, *Virtual Time and Global
 * States of Distributed Systems*, 1989, §4-5; Fidge, *Timestamps in Message-Passing Systems That Preserve the Partial
 * Ordering*, 1988.
 */

import { count, record } from '../building-blocks/shape.ts';
import type { HostId } from '../host.ts';
import type { LogicalClock } from './logical-clock.ts';

/** For each server, how many of its events are known. Servers that are missing count as 0. */
export type VectorTimestamp = Readonly<Record<HostId, number>>;

/**
 * Every timestamp is made durable before it is used. Bounds cannot be reserved in advance as for other clocks, because
 * they would not contain what the server learned from others; after a restart, its events would wrongly appear concurrent
 * with those.
 */
export const vectorClock: LogicalClock<VectorTimestamp> = {
  name: 'vector',
  timestamp: record(count),
  initial: {},
  next: (last, { host }) => ({ ...last, [host]: (last[host] ?? 0) + 1 }),
  received: (last, sent, { host }) => ({ ...supremum(last, sent), [host]: (last[host] ?? 0) + 1 }),
  isLess: (left, right) => isAtMost(left, right) && !isAtMost(right, left),
  accepts: () => true,
  bound: (timestamp) => timestamp,
  isCovered: isAtMost,
  resumed: (bound) => bound ?? {},
};

/** The maximum for each server. */
export function supremum(left: VectorTimestamp, right: VectorTimestamp): VectorTimestamp {
  const maximum: Record<HostId, number> = { ...left };
  for (const host of Object.keys(right)) maximum[host] = Math.max(maximum[host] ?? 0, right[host]!);
  return maximum;
}

function isAtMost(left: VectorTimestamp, right: VectorTimestamp): boolean {
  return Object.keys(left).every((host) => left[host]! <= (right[host] ?? 0));
}
