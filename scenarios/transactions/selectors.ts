/** What the programs of this family expose. */

import { type CommitFact, commitContract } from '../../protocols/contracts/index.ts';
import { accountsView } from '../../protocols/transactions/bank/accounts.ts';
import { commitmentView } from '../../protocols/transactions/commitment/view.ts';
import { holdingsView } from '../../protocols/transactions/order/holdings.ts';
import { select } from '../../sim/check/index.ts';
import { reading } from '../contracts/reading.ts';

/** A coordinator or participant of atomic commitment. */
export const committer = commitmentView.of;
export const committedInPart = select(committer, (view) => view.committedInPart);

/** The facts of a turn, together with what the machine exposes after it. */
export const turnsOfCommitters = reading({
  kinds: Object.values(commitContract.facts),
  start:
    () =>
    (reports, { state: exposed }) => ({ facts: reports.map(({ fact }) => fact as CommitFact), exposed }),
});

export const moneyGained = select(accountsView.of, ({ gained }) => gained);
/** A service that has a part in orders. */
export const orderService = holdingsView.of;
