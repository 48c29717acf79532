/**
 * Lamport clocks: if a happened before b, the timestamp of a is less. The converse does not hold. Lamport, *Time,
 * Clocks, and the Ordering of Events in a Distributed System*, CACM 21(7), 1978, pp. 559-560.
 */

import { count } from '../building-blocks/shape.ts';
import type { HostId } from '../host.ts';
import type { LogicalClock } from './logical-clock.ts';

/** @param reserve how many timestamps one write to disk covers; a restart skips up to as many */
export function lamportClock({ reserve }: { readonly reserve: number }): LogicalClock<number> {
  return {
    name: 'lamport',
    timestamp: count,
    initial: 0,
    next: (last) => last + 1,
    received: (last, sent) => Math.max(last, sent) + 1,
    isLess: (left, right) => left < right,
    accepts: () => true,
    bound: (timestamp) => timestamp + reserve,
    isCovered: (timestamp, bound) => timestamp <= bound,
    resumed: (bound) => bound ?? 0,
  };
}

export interface LamportEvent {
  readonly timestamp: number;
  readonly host: HostId;
}

/** The total order ⇒ of p. 561: by timestamp, then by server. */
export function precedes(left: LamportEvent, right: LamportEvent): boolean {
  return left.timestamp < right.timestamp || (left.timestamp === right.timestamp && left.host < right.host);
}
