/**
 * Atomic commitment (Bernstein, Hadzilacos & Goodman, *Concurrency Control and Recovery*, 1987, §7.3: AC1 to AC5).
 */

import type { ShownState } from '../evidence.ts';
import { show, showUs } from '../plain.ts';
import { shownByStates } from '../verdict.ts';
import { alwaysOver, hasAny, type Invariant } from './invariant.ts';
import type { Selector } from './selector.ts';

/** What a process says about one transaction. */
export interface Ballot {
  readonly transaction: string;
  /** Who must vote yes. Some process must show this at the latest when it decides. */
  readonly participants?: readonly string[];
  /** The vote of this process. */
  readonly vote?: 'yes' | 'no';
  /** The name under which it votes. Default: that of its machine. */
  readonly participant?: string | undefined;
  /** The decision of this process, once it has reached one. */
  readonly decision?: 'commit' | 'abort';
}

interface Vote {
  readonly host: string;
  readonly vote: 'yes' | 'no';
  readonly atUs: number;
}

interface Decision {
  readonly host: string;
  readonly decision: 'commit' | 'abort';
  readonly atUs: number;
}

/** What all machines have said about one transaction. */
interface Transaction {
  participants: readonly string[] | undefined;
  readonly votes: Map<string, Vote>;
  readonly decisions: Map<string, Decision>;
}

/**
 * - AC1: all processes that reach a decision reach the same one.
 * - AC2: no process reverses its decision, not even after a restart, or its vote before there is a decision.
 * - AC3: commit requires a yes vote of every participant. A vote counts once it has been reported, even if it is
 *   forgotten.
 *
 * AC4, that a transaction without failures commits, is not judged. AC5, that every process decides eventually, is
 * `pendingAtMost` over the transactions in doubt.
 */
export function atomicCommitment(
  name: string,
  about: string,
  ballots: Selector<Iterable<Ballot>>,
): Invariant {
  const reads = (state: unknown) => hasAny(ballots(state));
  return alwaysOver(name, about, reads, () => {
    const transactions = new Map<string, Transaction>();
    return ({ host, state, atUs }) => {
      if (state === undefined) return undefined;
      for (const ballot of ballots(state) ?? []) {
        const id = ballot.transaction;
        let transaction = transactions.get(id);
        if (transaction === undefined) {
          transaction = { participants: undefined, votes: new Map(), decisions: new Map() };
          transactions.set(id, transaction);
        }
        const { votes, decisions } = transaction;
        transaction.participants ??= ballot.participants?.slice();
        const { participant = host } = ballot;
        const voted = votes.get(participant);
        // A participant that has forgotten a finished transaction may well refuse a late copy of its request.
        if (ballot.vote !== undefined && voted?.vote !== ballot.vote && decisions.size === 0) {
          const vote: Vote = { host, vote: ballot.vote, atUs };
          if (voted !== undefined) return reversal(id, voted, vote);
          votes.set(participant, vote);
        }
        if (ballot.decision === undefined || decisions.get(host)?.decision === ballot.decision) continue;
        const decision: Decision = { host, decision: ballot.decision, atUs };
        const conflict = conflictOf(transaction, decision);
        decisions.set(host, decision);
        if (conflict === undefined) continue;
        const { words, others, silent = [] } = conflict;
        const states = [...others, decision].map(({ atUs: sinceUs, ...shows }): ShownState => {
          return { host: shows.host, sinceUs, shows };
        });
        return {
          message: `in transaction ${show(id)}, ${words}`,
          ...shownByStates(states, { hosts: silent, ids: [id] }),
        };
      }
      return undefined;
    };
  });
}

function reversal(id: string, before: Vote, after: Vote) {
  const { host, vote, atUs } = after;
  const words = `${host} voted ${vote} at ${showUs(atUs)}, having voted ${before.vote} at ${showUs(before.atUs)}`;
  const states = [before, after].map((cast) => ({ host, sinceUs: cast.atUs, shows: { vote: cast.vote } }));
  return { message: `in transaction ${show(id)}, ${words}`, ...shownByStates(states, { ids: [id] }) };
}

interface Conflict {
  readonly words: string;
  /** The votes and decisions that the decision contradicts. */
  readonly others: readonly (Vote | Decision)[];
  /** Participants that have not voted. */
  readonly silent?: readonly string[];
}

function conflictOf(
  { participants, votes, decisions }: Transaction,
  { host, decision, atUs }: Decision,
): Conflict | undefined {
  const decided = `${host} decided to ${decision} at ${showUs(atUs)}`;
  const previous = decisions.get(host);
  if (previous !== undefined) {
    const words = `${decided}, having decided to ${previous.decision} at ${showUs(previous.atUs)}`;
    return { words, others: [previous] };
  }
  const other = [...decisions.values()].find((entry) => entry.decision !== decision);
  if (other !== undefined) {
    const words = `${decided}, but ${other.host} had decided to ${other.decision} at ${showUs(other.atUs)}`;
    return { words, others: [other] };
  }
  if (decision === 'abort') return undefined;
  const no = [...votes.values()].find(({ vote }) => vote === 'no');
  if (no !== undefined) {
    const words = `${decided}, although ${no.host} had voted no at ${showUs(no.atUs)}`;
    return { words, others: [no] };
  }
  const silent = participants?.find((participant) => !votes.has(participant));
  if (silent === undefined) return undefined;
  return { words: `${decided}, although ${silent} had not voted`, others: [], silent: [silent] };
}
