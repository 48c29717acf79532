import type { LogView } from '../../building-blocks/compacted-journal.ts';
import type { HostId } from '../../host.ts';
import type { Decision, Vote } from './messages.ts';

/** What a machine knows about a transaction. */
export interface BallotView {
  readonly transaction: string;
  readonly participants?: readonly HostId[];
  readonly vote?: Vote['vote'];
  readonly decision?: Decision;
  /** Which participants have not executed their part of a commit, and why: their reservations had expired. */
  readonly failure?: string;
}

/** What coordinators, participants and clients expose. */
export interface CommitmentView {
  readonly role: 'coordinator' | 'participant' | 'client';
  /** The latest votes and decisions of this machine. Votes appear before they are sent, decisions once they are final. */
  readonly ballots: readonly BallotView[];
  /** Participants: the transactions for which it voted yes and does not know the outcome. */
  readonly inDoubt?: readonly string[];
  /** Participants: the transactions that were in doubt when this machine last restarted. */
  readonly recovered?: readonly string[];
  /** Participants: whether it still knows a transaction for which it has voted, or knows that it is finished. */
  readonly recalls?: (transaction: string) => boolean;
  /** Coordinators and participants. */
  readonly log?: LogView;
}

/** More than can be added in a single turn, so that observers miss none. */
const ballotsMax = 32;

export class Ballots {
  #latest: readonly BallotView[] = [];

  /** A new list after each change. */
  get latest(): readonly BallotView[] {
    return this.#latest;
  }

  /** Adds to what is known about a transaction. */
  show(ballot: BallotView): void {
    const known = this.#latest.find(({ transaction }) => transaction === ballot.transaction);
    const others = this.#latest.filter((entry) => entry !== known);
    this.#latest = [...others, { ...known, ...ballot }].slice(-ballotsMax);
  }
}
