/** The decisions of replication and failover. */
import { majority, type QuorumSizes } from '../../building-blocks/quorum.ts';

/** A position in the history of changes. Each epoch has one primary, which puts its changes in order. */
export type Position = {
  readonly epoch: number;
  /** Number of changes so far. */
  readonly offset: number;
};

/** Whether a server at position `left` has more than a server at `right`. */
export const isAhead = (left: Position, right: Position): boolean =>
  left.epoch > right.epoch || (left.epoch === right.epoch && left.offset > right.offset);

/**
 * Whether a primary may report a change that is durable on `copies` of `size` servers, itself included. It needs a
 * majority, so that every later majority includes a server with the change (Oki and Liskov, *Viewstamped Replication*,
 * PODC 1988).
 */
export const isAcknowledged = (copies: number, size: number): boolean => copies >= majority(size);

/** The quorums of `size` servers: a promotion is a write, and a change that is reported is a read; they must overlap. */
export function quorumsOf(isEnough: typeof isAcknowledged, size: number): QuorumSizes {
  let copies = 1;
  while (copies < size && !isEnough(copies, size)) copies += 1;
  return { replicas: size, read: copies, write: majority(size) };
}

/** A server that has stopped accepting changes from earlier primaries. */
export interface Candidate extends Position {
  readonly id: string;
  /** The last epoch in which the server was to become primary; 0 if there was none. */
  readonly triedIn: number;
}

/**
 * Which server to promote; null if no majority has stopped. The chosen server has every change that a majority has stored.
 * Among such servers, the one whose last turn is longest ago comes first: a server that was tried recently may be unable
 * to reach the others, or to write, and would otherwise be tried forever. Then the most advanced one wins.
 */
export function nextPrimary(stopped: readonly Candidate[], size: number): string | null {
  const isSafe = (position: Position) =>
    stopped.filter((other) => !isAhead(other, position)).length >= majority(size);
  const isBetter = (left: Candidate, right: Candidate) =>
    left.triedIn < right.triedIn || (left.triedIn === right.triedIn && isAhead(left, right));
  const [first, ...others] = stopped.filter(isSafe);
  if (first === undefined) return null;
  return others.reduce((best, candidate) => (isBetter(candidate, best) ? candidate : best), first).id;
}

/**
 * Whether a primary steps down: for `downAfterMs` no majority has followed it, or has stored its changes. A primary
 * that stayed although it can do nothing would prevent a failover (Redis stops accepting writes,
 * `min-replicas-to-write` and `min-replicas-max-lag`; a Raft leader steps down, Ongaro's thesis §6.2).
 */
export const mustStepDown = (nowMs: number, confirmedMs: number, downAfterMs: number): boolean =>
  nowMs - confirmedMs >= downAfterMs;
