/** The rules of a logical clock, as pure functions on its timestamps. */

import type { Shape } from '../building-blocks/shape.ts';
import type { HostId, Message } from '../host.ts';

/** The wall clock of a server at the time of an event. */
export interface Reading {
  readonly host: HostId;
  /** Whole microseconds since 1970. */
  readonly physicalUs: number;
}

export interface LogicalClock<Timestamp extends Message> {
  readonly name: string;
  /** What a timestamp looks like when another server sends it. */
  readonly timestamp: Shape<Timestamp>;
  /** The state before the first event. */
  readonly initial: Timestamp;
  /** The timestamp of a local event, or of sending a message. */
  next(last: Timestamp, now: Reading): Timestamp;
  /** The timestamp of receiving a message with timestamp `sent`. */
  received(last: Timestamp, sent: Timestamp, now: Reading): Timestamp;
  /** The order for which the clock gives its guarantees. */
  isLess(left: Timestamp, right: Timestamp): boolean;
  /** Whether a received timestamp is plausible. Other messages are ignored. */
  accepts(sent: Timestamp, now: Reading): boolean;
  /** The limit to make durable before `timestamp` is used. It may cover later timestamps as well, to save writes. */
  bound(timestamp: Timestamp, now: Reading): Timestamp;
  isCovered(timestamp: Timestamp, bound: Timestamp): boolean;
  /** Where to continue after a restart: no timestamp covered by `bound` may be used again. Null at the first boot. */
  resumed(bound: Timestamp | null): Timestamp;
}
