/** What the programs of this family expose. */
import type { AccountsView } from '../../protocols/transactions/bank/accounts.ts';
import type { CommitmentView } from '../../protocols/transactions/commitment/view.ts';
import type { HoldingsView } from '../../protocols/transactions/order/holdings.ts';
import { exposing, select } from '../../sim/check/index.ts';

/** A coordinator, participant or client of atomic commitment. */
export const committer = exposing<CommitmentView>('ballots');
export const ballotsOf = select(committer, ({ ballots }) => ballots);
export const moneyGained = select(exposing<AccountsView>('gained'), ({ gained }) => gained);
/** A service that has a part in orders. */
export const orderService = exposing<HoldingsView>('service', 'held');
