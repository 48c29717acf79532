/**
 * Hybrid logical clocks: Lamport's guarantee, with timestamps close to physical time. Kulkarni, Demirbas, Madappa, Avva
 * & Leone, *Logical Physical Clocks and Consistent Snapshots in Globally Distributed Databases*, OPODIS 2014, figure 5.
 *
 * Two additions make them safe to run (the paper's §6): messages from too far in the future are ignored, and after a
 * restart the clock continues above every timestamp that may have been used, even if the wall clock has gone back.
 */
import { count, object } from '../building-blocks/shape.ts';
import type { LogicalClock, Reading } from './logical-clock.ts';

export type HybridTimestamp = {
  /** *l* in the paper: the latest physical time known, in whole microseconds since 1970. */
  readonly physicalUs: number;
  /** *c* in the paper: counts events with the same *l*. */
  readonly logical: number;
};

export interface HybridOptions {
  /** How many milliseconds a message may be ahead of the receiver's wall clock. */
  readonly aheadMax: number;
  /** How many milliseconds of timestamps one write to disk covers. */
  readonly reserve: number;
}

/** How many values of c a write covers while l is ahead of the wall clock. */
const reservedLogical = 1000;

export function hybridClock({ aheadMax, reserve }: HybridOptions): LogicalClock<HybridTimestamp> {
  return {
    name: 'hybrid',
    timestamp: object({ physicalUs: count, logical: count }),
    initial: { physicalUs: 0, logical: 0 },
    next: nextHybrid,
    received: receivedHybrid,
    isLess: isLessHybrid,
    accepts: (sent, now) => sent.physicalUs - now.physicalUs <= aheadMax * 1000,
    // While the clock is ahead, reserve no more time: each restart in a row would put it further ahead.
    bound: ({ physicalUs, logical }, now) =>
      physicalUs > now.physicalUs
        ? { physicalUs, logical: logical + reservedLogical }
        : { physicalUs: physicalUs + Math.round(reserve * 1000), logical: 0 },
    isCovered: (timestamp, bound) => !isLessHybrid(bound, timestamp),
    resumed: (bound) => bound ?? { physicalUs: 0, logical: 0 },
  };
}

/** Figure 5, send or local event. */
export function nextHybrid(last: HybridTimestamp, now: Reading): HybridTimestamp {
  const physicalUs = Math.max(last.physicalUs, now.physicalUs);
  return { physicalUs, logical: physicalUs === last.physicalUs ? last.logical + 1 : 0 };
}

/** Figure 5, receive event. */
export function receivedHybrid(last: HybridTimestamp, sent: HybridTimestamp, now: Reading): HybridTimestamp {
  const physicalUs = Math.max(last.physicalUs, sent.physicalUs, now.physicalUs);
  const isOwn = physicalUs === last.physicalUs;
  const isTheirs = physicalUs === sent.physicalUs;
  if (isOwn && isTheirs) return { physicalUs, logical: Math.max(last.logical, sent.logical) + 1 };
  if (isOwn) return { physicalUs, logical: last.logical + 1 };
  if (isTheirs) return { physicalUs, logical: sent.logical + 1 };
  return { physicalUs, logical: 0 };
}

export function isLessHybrid(left: HybridTimestamp, right: HybridTimestamp): boolean {
  return (
    left.physicalUs < right.physicalUs ||
    (left.physicalUs === right.physicalUs && left.logical < right.logical)
  );
}
