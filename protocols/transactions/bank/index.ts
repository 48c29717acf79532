/** Transfers between accounts on different machines, with each of the commit protocols. */
import type { HostId } from '../../host.ts';
import type { OptionsOf } from '../../options.ts';
import type { Rules } from '../commitment/rules.ts';
import { createThreePhaseCommit } from '../commitment/three-phase.ts';
import { createTryConfirmCancel } from '../commitment/try-confirm.ts';
import { createTwoPhaseCommit } from '../commitment/two-phase.ts';
import { bankGuarantees } from '../guarantees.ts';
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
  createTwoPhaseCommit(
    { ...bankWhere(true), name: 'transactions/two-phase-commit', guarantees: bankGuarantees.twoPhases },
    replaced,
  );
export const tryConfirmCancelWith = (replaced: Partial<Rules>) =>
  createTryConfirmCancel(
    { ...bankWhere(false), name: 'transactions/tcc', guarantees: bankGuarantees.reservations },
    replaced,
  );

/**
 * `transactions/two-phase-commit` implements transfers between accounts on different machines, with presumed abort. They are
 * atomic as long as disks keep synced data, and block while the coordinator is down and all reachable participants are in doubt.
 *
 * Source: Bernstein, Hadzilacos & Goodman, *Concurrency Control and Recovery in Database Systems*, 1987, §7.4.
 */
export const twoPhaseCommit = twoPhaseCommitWith({});
/**
 * `transactions/three-phase-commit` implements transfers between accounts, which participants can finish without the
 * coordinator. Transfers are atomic only if crashes are the sole kind of failure. During a partition, some participants may
 * commit while others abort.
 *
 * Source: Skeen, *Nonblocking Commit Protocols*, SIGMOD 1981; Bernstein, Hadzilacos & Goodman, *Concurrency Control and Recovery
 * in Database Systems*, 1987, §7.5.
 */
export const threePhaseCommit = createThreePhaseCommit({
  ...bankWhere(true),
  name: 'transactions/three-phase-commit',
  guarantees: bankGuarantees.threePhases,
});
/**
 * `transactions/tcc` implements transfers between accounts using reservations that expire. Eventually, either all participants
 * confirm or all cancel. The exception is an expired reservation that cannot be made again, in which case the transfer is
 * reported.
 *
 * Source: Pardon & Pautasso, *Atomic Distributed Transactions: a RESTful Design*, WS-REST 2014.
 */
export const tryConfirmCancel = tryConfirmCancelWith({});
