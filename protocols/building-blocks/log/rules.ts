/** Decisions on which the safety of every replicated log depends, as a value: tests replace them to show what they prevent. */
import type { CompactedJournal } from '../compacted-journal.ts';
import { freshness } from './sessions.ts';
import type { SavedState } from './state.ts';

/**
 * The index that a read must see, or null while it is unknown: a new leader does not know which entries are committed until
 * one of its own term is (thesis §6.4, step 1).
 */
export function readIndex(commitIndex: number, commitTerm: number, term: number): number | null {
  return commitTerm === term ? commitIndex : null;
}

/** Whether a quorum has replied to this round of messages, or to a later one. */
function leadershipConfirmed(confirmedRound: number, round: number): boolean {
  return confirmedRound >= round;
}

export interface ReadRules {
  /** The index that a read must see (thesis §6.4). */
  readonly readIndex: typeof readIndex;
  /** Whether a read may rely on this server being the leader (thesis §6.4). */
  readonly leadershipConfirmed: typeof leadershipConfirmed;
}

export interface LogRules extends ReadRules {
  /** Resolves when the log is durable; from then on its entries count as stored on this server. */
  readonly persistEntries: (journal: Pick<CompactedJournal, 'sync'>) => Promise<void>;
  /** Whether a session must execute a command (thesis §6.3). */
  readonly freshness: typeof freshness;
  /** What a snapshot contains of the state. */
  readonly stateInSnapshot: (state: SavedState) => SavedState;
}

export const logRules: LogRules = {
  persistEntries: (journal) => journal.sync(),
  freshness,
  stateInSnapshot: (state) => state,
  readIndex,
  leadershipConfirmed,
};
