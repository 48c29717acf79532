/** What the programs of this family expose. */
import type { AccountsView, CommitmentView, HoldingsView } from '../../protocols/transactions/index.ts';
import { exposing, select } from '../../sim/check/index.ts';

/** A coordinator, participant or client of atomic commitment. */
export const committer = exposing<CommitmentView>('ballots');
export const ballotsOf = select(committer, ({ ballots }) => ballots);
export const moneyGained = select(exposing<AccountsView>('gained'), ({ gained }) => gained);
/** A service that has a part in orders. */
export const orderService = exposing<HoldingsView>('service', 'held');
