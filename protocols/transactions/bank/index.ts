/** Transfers between accounts on different machines, with each of the commit protocols. */
import type { HostId } from '../../host.ts';
import type { OptionsOf } from '../../options.ts';
import type { Rules } from '../commitment/rules.ts';
import { createThreePhaseCommit } from '../commitment/three-phase.ts';
import { createTryConfirmCancel } from '../commitment/try-confirm.ts';
import { createTwoPhaseCommit } from '../commitment/two-phase.ts';
import { Accounts, accountsOf } from './accounts.ts';
import { bankClient } from './client.ts';
import { accountOptions } from './options.ts';

const bankWhere = (isExclusive: boolean) => ({
  about: 'Transfers between accounts on different machines, each executed completely or not at all.',
  participants: {
    participant: {
      prefix: 'p',
      count: 3,
      state: ({ accounts, openingBalance }: OptionsOf<typeof accountOptions>, id: HostId) =>
        new Accounts(accountsOf(id, accounts), openingBalance, isExclusive),
    },
  },
  options: accountOptions,
  clients: { bank: bankClient },
});

/** Each with some rules replaced, for tests and known-bad protocols. */
export const twoPhaseCommitWith = (replaced: Partial<Rules>) =>
  createTwoPhaseCommit({ ...bankWhere(true), name: 'transactions/two-phase-commit' }, replaced);
const threePhaseCommitWith = (replaced: Partial<Rules>) =>
  createThreePhaseCommit({ ...bankWhere(true), name: 'transactions/three-phase-commit' }, replaced);
export const tryConfirmCancelWith = (replaced: Partial<Rules>) =>
  createTryConfirmCancel({ ...bankWhere(false), name: 'transactions/tcc' }, replaced);

export const twoPhaseCommit = twoPhaseCommitWith({});
export const threePhaseCommit = threePhaseCommitWith({});
export const tryConfirmCancel = tryConfirmCancelWith({});
