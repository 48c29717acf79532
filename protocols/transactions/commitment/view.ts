import type { LogView } from '../../building-blocks/compacted-journal.ts';
import { viewKind } from '../../building-blocks/view-kind.ts';
import { commitContract } from '../../contracts/commit.ts';
import type { Host } from '../../host.ts';
import type { Decision, Vote } from './messages.ts';

/** What a machine knows about a transaction. */
interface BallotView {
  readonly transaction: string;
  readonly vote?: Vote['vote'];
  readonly decision?: Decision;
}

/** What coordinators and participants expose. */
export interface CommitmentView {
  readonly role: 'coordinator' | 'participant';
  /** The latest votes and decisions of this machine, for reports to draw. */
  readonly ballots: readonly BallotView[];
  /** Participants: the transactions for which it voted yes and does not know the outcome. */
  readonly inDoubt?: readonly string[];
  /** Coordinators: the transactions that some participants have not executed, because their reservations had expired. */
  readonly committedInPart?: readonly string[];
  /** Participants: whether it still knows a transaction for which it has voted, or knows that it is finished. */
  readonly recalls?: (transaction: string) => boolean;
  readonly log: LogView;
}

export const commitmentView = viewKind<CommitmentView>('commitment');

const ballotsMax = 8;

/** Reports the votes and decisions of a machine, and keeps the latest ones for its view. */
export class Ballots {
  latest: readonly BallotView[] = [];
  readonly #host: Pick<Host, 'id' | 'report'>;

  constructor(host: Pick<Host, 'id' | 'report'>) {
    this.#host = host;
  }

  /** To be called before the vote is sent. */
  voted(transaction: string, vote: Vote['vote']): void {
    this.#host.report(commitContract, { type: 'voted', transaction, vote, participant: this.#host.id });
    this.#keep({ transaction, vote });
  }

  /** To be called once the decision is final. */
  decided(transaction: string, decision: Decision): void {
    this.#host.report(commitContract, { type: 'decided', transaction, decision });
    this.#keep({ transaction, decision });
  }

  #keep(ballot: BallotView): void {
    const known = this.latest.find(({ transaction }) => transaction === ballot.transaction);
    this.latest = [...this.latest.filter((entry) => entry !== known), { ...known, ...ballot }].slice(
      -ballotsMax,
    );
  }
}
