/** What the programs of this family expose. */
import { type CommitFact, commitContract } from '../../protocols/contracts/index.ts';
import type { AccountsView } from '../../protocols/transactions/bank/accounts.ts';
import type { CommitmentView } from '../../protocols/transactions/commitment/view.ts';
import type { HoldingsView } from '../../protocols/transactions/order/holdings.ts';
import { exposing, select } from '../../sim/check/index.ts';
import { reading } from '../contracts/reading.ts';

/** A coordinator or participant of atomic commitment. */
export const committer = exposing<CommitmentView>('ballots');
export const committedInPart = select(committer, (view) => view.committedInPart);

/** The facts of a turn, together with what the machine exposes after it. */
export const turnsOfCommitters = reading({
  kinds: Object.values(commitContract.facts),
  start:
    () =>
    (reports, { state: exposed }) => ({ facts: reports.map(({ fact }) => fact as CommitFact), exposed }),
});

export const moneyGained = select(exposing<AccountsView>('gained'), ({ gained }) => gained);
/** A service that has a part in orders. */
export const orderService = exposing<HoldingsView>('service', 'held');
