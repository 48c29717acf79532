/** Decisions about votes (§5.2, §5.4.1; thesis §4.2.3, §9.6). */

import type { LogEnd } from '../building-blocks/log/log.ts';
import type { HostId } from '../host.ts';
import type { VoteRequest } from './messages.ts';

/** What a server has promised: not to take part in an earlier term, and not to vote for anyone else in this one. */
export interface Vote {
  readonly term: number;
  readonly votedFor: HostId | null;
}

export const noVote: Vote = { term: 0, votedFor: null };

/** What the reply to a request for a vote depends on. */
export interface Voter extends Vote {
  readonly log: LogEnd;
  /** Whether it leads, or has heard from a leader within the minimum election timeout. */
  readonly hasLeader: boolean;
}

/** A log with a later last term is more up-to-date; if the last terms are equal, the longer log is (§5.4.1). */
export function isUpToDate(candidate: LogEnd, voter: LogEnd): boolean {
  if (candidate.lastTerm !== voter.lastTerm) return candidate.lastTerm > voter.lastTerm;
  return candidate.lastIndex >= voter.lastIndex;
}

/** What the voter promises from now on, and whether the candidate gets its vote. */
export interface VoteDecision extends Vote {
  readonly granted: boolean;
}

/**
 * Decides on a request for a vote or a pre-vote. A pre-vote changes no promise. A voter that has a leader keeps its term and
 * its vote, so that a server which was cut off or removed cannot depose a working leader.
 */
export function decideVote(voter: Voter, candidate: HostId, request: VoteRequest): VoteDecision {
  const { term, votedFor: before } = voter;
  if (request.term < term || voter.hasLeader) return { term, votedFor: before, granted: false };
  const votedFor = request.term > term ? null : before;
  const granted = (votedFor === null || votedFor === candidate) && isUpToDate(request, voter.log);
  if (request.preVote) return { term, votedFor: before, granted };
  return { term: request.term, votedFor: granted ? candidate : votedFor, granted };
}
