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

export interface CommitmentOptions {
  /** Nothing fails and every message arrives in time, so that AC4 can be judged too. Default: false. */
  readonly isFailureFree?: boolean;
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
 * - AC4: if there are no failures and all vote yes, the decision is to commit. Judged only if `isFailureFree` is set.
 *
 * AC5, that every process decides eventually, is `pendingAtMost` over the transactions in doubt.
 */
export function atomicCommitment(
  name: string,
  about: string,
  ballots: Selector<Iterable<Ballot>>,
  { isFailureFree = false }: CommitmentOptions = {},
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
        const conflict = conflictOf(transaction, decision, isFailureFree);
        decisions.set(host, decision);
        if (conflict === undefined) continue;
        const { rule, words, others, silent = [] } = conflict;
        const states = [...others, decision].map(({ atUs: sinceUs, ...shows }): ShownState => {
          return { host: shows.host, sinceUs, shows };
        });
        return {
          message: `transaction ${show(id)}: ${words} (${rule})`,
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
  return { message: `transaction ${show(id)}: ${words} (AC2)`, ...shownByStates(states, { ids: [id] }) };
}

interface Conflict {
  readonly rule: 'AC1' | 'AC2' | 'AC3' | 'AC4';
  readonly words: string;
  /** The votes and decisions that the decision contradicts. */
  readonly others: readonly (Vote | Decision)[];
  /** Participants that have not voted. */
  readonly silent?: readonly string[];
}

function conflictOf(
  { participants, votes, decisions }: Transaction,
  { host, decision, atUs }: Decision,
  isFailureFree: boolean,
): Conflict | undefined {
  const decided = `${host} decided to ${decision} at ${showUs(atUs)}`;
  const previous = decisions.get(host);
  if (previous !== undefined) {
    const words = `${decided}, having decided to ${previous.decision} at ${showUs(previous.atUs)}`;
    return { rule: 'AC2', words, others: [previous] };
  }
  const other = [...decisions.values()].find((entry) => entry.decision !== decision);
  if (other !== undefined) {
    const words = `${decided}, but ${other.host} had decided to ${other.decision} at ${showUs(other.atUs)}`;
    return { rule: 'AC1', words, others: [other] };
  }
  const no = [...votes.values()].find(({ vote }) => vote === 'no');
  const silent = participants?.find((participant) => !votes.has(participant));
  if (decision === 'commit') {
    if (no !== undefined) {
      const words = `${decided}, although ${no.host} had voted no at ${showUs(no.atUs)}`;
      return { rule: 'AC3', words, others: [no] };
    }
    if (silent === undefined) return undefined;
    return {
      rule: 'AC3',
      words: `${decided}, although ${silent} had not voted`,
      others: [],
      silent: [silent],
    };
  }
  if (!isFailureFree || no !== undefined || participants === undefined || silent !== undefined)
    return undefined;
  const words = `${decided}, although nothing failed and all participants had voted yes`;
  return { rule: 'AC4', words, others: [...votes.values()] };
}
