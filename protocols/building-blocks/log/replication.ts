/**
 * Decisions of log replication (Ongaro & Ousterhout, *In Search of an Understandable Consensus Algorithm*, extended version,
 * 2014, §5.3 and §5.4).
 */
import type { Entry } from './entry.ts';
import type { Log } from './log.ts';

/** Entries, and the position in the leader's log after which they follow. */
export interface Stretch {
  readonly prevIndex: number;
  readonly prevTerm: number;
  readonly entries: readonly Entry[];
}

/** Where a follower's log differs from the leader's; 0 and 0 if it does not. */
export interface Conflict {
  readonly conflictTerm: number;
  readonly conflictIndex: number;
}

export const noConflict: Conflict = { conflictTerm: 0, conflictIndex: 0 };

/**
 * The part of a stretch that lies after the start of a follower's log. Entries before it have been compacted, so they are
 * committed and equal to the leader's.
 */
export function afterStart(log: Log, stretch: Stretch): Stretch {
  const skipped = log.firstIndex - 1 - stretch.prevIndex;
  if (skipped <= 0) return stretch;
  const prevIndex = log.firstIndex - 1;
  return { prevIndex, prevTerm: log.termAt(prevIndex), entries: stretch.entries.slice(skipped) };
}

/**
 * Why a follower's log does not contain the entry before the new ones, or null if it does. The conflict is the term that it
 * has there and the first index of that term; or, if the log is too short, term 0 and the index after its end.
 */
export function conflictAt(log: Log, prevIndex: number, prevTerm: number): Conflict | null {
  if (prevIndex > log.lastIndex) return { conflictTerm: 0, conflictIndex: log.lastIndex + 1 };
  const term = log.termAt(prevIndex);
  if (term === prevTerm) return null;
  return { conflictTerm: term, conflictIndex: log.firstIndexFrom(term) };
}

/**
 * The last index that a follower keeps when it receives `entries` after `prevIndex`. Only an entry that conflicts with a new
 * one is removed, with all that follow it: the message may be older than others that have arrived.
 */
export function keptTo(log: Log, prevIndex: number, entries: readonly Entry[]): number {
  let index = prevIndex;
  for (const entry of entries) {
    index++;
    if (index > log.lastIndex) break;
    if (log.termAt(index) !== entry.term) return index - 1;
  }
  return log.lastIndex;
}

/**
 * The next index that a leader sends after a conflict: the one after its own last entry of the conflicting term, or, if it
 * has none, the first index of that term in the follower's log. Each conflict thus skips a whole term.
 */
export function backUpTo(log: Log, { conflictTerm, conflictIndex }: Conflict): number {
  if (conflictTerm > 0) {
    const next = log.firstIndexFrom(conflictTerm + 1);
    if (log.termAt(next - 1) === conflictTerm) return next;
  }
  return conflictIndex;
}

/**
 * The leader's new commit index, given the largest index that a quorum stores. Only entries of the leader's own term are
 * committed by counting replicas; earlier ones are committed with them (§5.4.2, figure 8).
 */
export function committedIndex(
  commitIndex: number,
  replicated: number,
  log: Pick<Log, 'termAt'>,
  term: number,
): number {
  return replicated > commitIndex && log.termAt(replicated) === term ? replicated : commitIndex;
}

/**
 * A follower's new commit index: the leader's, but at most `lastNew`, the last entry that the message has shown to be equal
 * to the leader's (§5.3, figure 2). `_lastIndex` is the end of the follower's log.
 */
export function followerCommit(leaderCommit: number, lastNew: number, _lastIndex: number): number {
  return Math.min(leaderCommit, lastNew);
}
