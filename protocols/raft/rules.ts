/**
 * The decisions on which Raft's safety and progress depend, as a value. `paperRules` follows the papers, and is what ships;
 * tests replace single rules to show what they prevent (`raftWith({ … })`).
 */
import type { AtomicFile } from '../building-blocks/atomic-file.ts';
import { writeJson } from '../building-blocks/durable-value.ts';
import { isQuorum, mayChange, reachedByQuorum } from '../building-blocks/log/configuration.ts';
import { leaseMs } from '../building-blocks/log/lease.ts';
import type { Log, LogEnd } from '../building-blocks/log/log.ts';
import type { Replica } from '../building-blocks/log/replica.ts';
import { committedIndex, followerCommit, keptTo } from '../building-blocks/log/replication.ts';
import { type LogRules, logRules } from '../building-blocks/log/rules.ts';
import { clusterTime } from './cluster-time.ts';
import { decideVote, type Vote } from './election.ts';
import type { RaftOptions } from './options.ts';

export interface Rules extends LogRules {
  /** Whether a candidate asks if it could win before it starts a term (thesis §9.6). */
  readonly asksFirst: (options: RaftOptions) => boolean;
  /** How a server answers a request for its vote (§5.2, §5.4.1). */
  readonly decideVote: typeof decideVote;
  /** Resolves when term and vote are durable; replies that depend on them wait for it (figure 2). */
  readonly persistVote: (file: AtomicFile, vote: Vote) => Promise<void>;
  /** The last entry that a quorum stores, learners not included (thesis §4.2.1). */
  readonly storedByQuorum: typeof reachedByQuorum;
  /** What a leader may commit (§5.4.2). */
  readonly committedIndex: typeof committedIndex;
  /** What a follower may take for committed (figure 2). */
  readonly followerCommit: typeof followerCommit;
  /** How much of its log a follower keeps when it receives new entries (figure 2). */
  readonly keptTo: typeof keptTo;
  /** Whether the leader of `term` considers the reply to a request of `requestTerm`. */
  readonly countsReply: (requestTerm: number, term: number) => boolean;
  /** Whether a leader keeps leading if only these servers reply (thesis §6.2). */
  readonly staysLeader: typeof isQuorum;
  /** Whether a leader may change the configuration now (thesis §4.1, and the correction of 2015). */
  readonly mayChange: typeof mayChange;
  /** Whether the log no longer has the entries that a follower needs next (thesis §5). */
  readonly needsSnapshot: (log: Log, nextIndex: number) => boolean;
  /** Whether a follower replaces its log and state by a snapshot (§7, figure 13). */
  readonly supersedes: typeof supersedes;
  /** For how long a leader may answer reads alone (thesis §6.4.1). */
  readonly leaseMs: typeof leaseMs;
  /** From when on a follower's state is current, if it asked the leader and got the reply at these times. */
  readonly currentSince: (askedMs: number, answeredMs: number) => number;
  /** The time that a leader writes into the log (thesis §6.3). */
  readonly clusterTime: typeof clusterTime;
}

/**
 * Whether a snapshot has something that a follower lacks. An old one must not undo what has been committed since; and if the
 * log contains the last entry of the snapshot, it contains all of them, and the entries that follow must stay.
 */
export function supersedes(
  { lastIndex, lastTerm }: LogEnd,
  { commitIndex, log }: Pick<Replica, 'commitIndex' | 'log'>,
): boolean {
  return lastIndex > commitIndex && log.termAt(lastIndex) !== lastTerm;
}

export const paperRules: Rules = {
  ...logRules,
  asksFirst: ({ preVote }) => preVote,
  decideVote,
  persistVote: writeJson,
  storedByQuorum: reachedByQuorum,
  committedIndex,
  followerCommit,
  keptTo,
  countsReply: (requestTerm, term) => requestTerm === term,
  staysLeader: isQuorum,
  mayChange,
  needsSnapshot: ({ firstIndex }, nextIndex) => nextIndex < firstIndex,
  supersedes,
  leaseMs,
  currentSince: (askedMs) => askedMs,
  clusterTime,
};
