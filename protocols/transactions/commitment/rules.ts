/**
 * The decisions on which atomic commitment depends. Only `paperRules` ship; tests and known-bad protocols replace one
 * of them (`twoPhaseCommitWith({ … })`).
 */
import type { CompactedJournal } from '../../building-blocks/compacted-journal.ts';
import type { HostId } from '../../host.ts';
import type { Decision, Outcome, Stage, Vote } from './messages.ts';
import type { CoordinatorRecord, Prepared } from './records.ts';

type Log = Pick<CompactedJournal, 'sync'>;

export interface Rules {
  /** Resolves when the `prepared` record is durable. Only then may a participant vote yes (Mohan et al. §2.1). */
  readonly forcePrepared: (journal: Log) => Promise<void>;
  /** Resolves when the `commit` record is durable. Only then may the decision be sent (Mohan et al. §2.1). */
  readonly forceCommit: (journal: Log) => Promise<void>;
  readonly decisionOf: typeof decisionOf;
  readonly inquiryAnswer: typeof inquiryAnswer;
  readonly whomToAsk: typeof whomToAsk;
  /**
   * What the client gets as an answer after a commit, and when. A logged decision is final, even if some participants have
   * not heard of it yet.
   */
  readonly report: (delivery: Delivery) => Promise<Outcome>;
  /**
   * Whether a compaction may drop a record that a later incarnation needs. Never: an unacknowledged commit would then
   * be presumed to have aborted (Mohan et al. §3.2).
   */
  readonly mayForget: (record: CoordinatorRecord) => boolean;
  /** Whether the coordinator announces a commit to all participants before it decides (three-phase commit). */
  readonly announces: boolean;
  readonly isInCharge: typeof isInCharge;
  readonly onCancel: typeof onCancel;
}

/** The delivery of a commit to its participants. */
export interface Delivery {
  /** Whether all have acknowledged it at the first attempt. */
  readonly acknowledged: Promise<boolean>;
  /** The outcome, once all have acknowledged it. */
  readonly ended: Promise<Outcome>;
}

/** Commit if all participants voted yes (AC3); abort if one voted no, or did not vote in time. */
export function decisionOf(
  participants: readonly HostId[],
  votes: ReadonlyMap<HostId, Vote['vote']>,
): Decision {
  return participants.every((participant) => votes.get(participant) === 'yes') ? 'commit' : 'abort';
}

/** What a coordinator knows about a transaction. It is `voting` until the commit record is durable. */
export type Status = 'voting' | 'committed' | 'unknown';

/**
 * What a coordinator answers a participant in doubt. *Presumed abort*: a transaction without information has aborted,
 * so that aborts need no record (Mohan et al. §3.2).
 */
export function inquiryAnswer(status: Status): Decision | null {
  if (status === 'voting') return null;
  return status === 'committed' ? 'commit' : 'abort';
}

/**
 * Whom a participant in doubt asks: the coordinator, and the other participants. One of them may know the decision,
 * or may not have voted yet and can therefore decide to abort (*cooperative termination*, Bernstein, Hadzilacos &
 * Goodman §7.4).
 */
export function whomToAsk({ coordinator, participants }: Prepared, self: HostId): readonly HostId[] {
  return [coordinator, ...participants.filter((participant) => participant !== self)];
}

/**
 * Whether a participant in doubt has to end the transaction. In two-phase commit, none may: one that has crashed may know
 * that it was committed.
 */
function isInCharge(_prepared: Prepared, _self: HostId, _stages: ReadonlyMap<HostId, Stage>): boolean {
  return false;
}

/**
 * How a participant handles the cancellation of a request that it has not reserved. There is nothing to undo, but the request
 * may still arrive, and must then be refused.
 */
function onCancel(): 'remember' | 'undo' | 'ignore' {
  return 'remember';
}

export const paperRules: Rules = {
  forcePrepared: (journal) => journal.sync(),
  forceCommit: (journal) => journal.sync(),
  decisionOf,
  inquiryAnswer,
  whomToAsk,
  report: async () => ({ decision: 'commit' }),
  mayForget: () => false,
  announces: false,
  isInCharge,
  onCancel,
};
