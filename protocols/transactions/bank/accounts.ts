import { list, number, object, text } from '../../building-blocks/shape.ts';
import { viewKind } from '../../building-blocks/view-kind.ts';
import { commitContract } from '../../contracts/commit.ts';
import { type Host, type HostId, Refused } from '../../host.ts';
import type { ParticipantState } from '../commitment/state.ts';

/** Adds an amount, which may be negative, to the balance of one account. */
export type Change = { readonly account: string; readonly amount: number };

interface Saved {
  readonly balances: readonly (readonly [account: string, balance: number])[];
  readonly reserved: readonly (readonly [account: string, amount: number])[];
}

/** The names of a participant's accounts. */
export const accountsOf = (participant: HostId, count: number): string[] =>
  Array.from({ length: count }, (_, index) => `${participant}/${index + 1}`);

/** What a participant with accounts exposes. */
export interface AccountsView {
  /** The sum of all balances minus the sum of all opening balances. */
  readonly gained: number;
  /** The sum of all withdrawals that are prepared. */
  readonly reserved: number;
}

export const accountsView = viewKind<AccountsView>('accounts');

/**
 * Accounts whose balances never become negative. Transactions never wait for an account, which prevents deadlocks: either
 * a transaction locks the accounts that it changes, or it only reserves the amounts (escrow: O'Neil, *The Escrow
 * Transactional Method*, TODS 1986).
 */
export class Accounts implements ParticipantState<readonly Change[], Saved> {
  readonly request = list(object({ account: text, amount: number }));
  readonly #isExclusive: boolean;
  #balances: Map<string, number>;
  /** By account: the sum of the prepared withdrawals. Accounts without prepared changes are missing. */
  #reserved = new Map<string, number>();
  #gained = 0;

  /** @param isExclusive whether transactions lock accounts */
  constructor(accounts: readonly string[], openingBalance: number, isExclusive = true) {
    this.#balances = new Map(accounts.map((account) => [account, openingBalance]));
    this.#isExclusive = isExclusive;
  }

  balance(account: string): number | undefined {
    return this.#balances.get(account);
  }

  /** A client may learn of a commit before the participant does, so a locked account has no known balance. */
  read(account: string): number {
    const balance = this.balance(account);
    if (balance === undefined) throw new Refused(`there is no account ${JSON.stringify(account)}`);
    if (this.#isExclusive && this.#reserved.has(account)) throw new Refused(`account ${account} is in use`);
    return balance;
  }

  prepare(changes: readonly Change[]): void {
    const after = new Map<string, number>();
    for (const { account, amount } of changes) {
      const balance = after.get(account) ?? this.#available(account);
      if (balance === undefined) throw new Refused(`there is no account ${JSON.stringify(account)}`);
      if (this.#isExclusive && this.#reserved.has(account)) throw new Refused(`account ${account} is in use`);
      after.set(account, balance + amount);
    }
    for (const [account, balance] of after) {
      if (balance < 0) throw new Refused(`there is not enough money in account ${account}`);
    }
    for (const { account, amount } of changes) {
      this.#reserved.set(account, (this.#reserved.get(account) ?? 0) + withdrawn(amount));
    }
  }

  commit(changes: readonly Change[]): void {
    for (const { account, amount } of changes) {
      this.#balances.set(account, this.#balances.get(account)! + amount);
      this.#gained += amount;
    }
    this.abort(changes);
  }

  abort(changes: readonly Change[]): void {
    for (const { account, amount } of changes) {
      const left = (this.#reserved.get(account) ?? 0) - withdrawn(amount);
      if (left === 0) this.#reserved.delete(account);
      else this.#reserved.set(account, left);
    }
  }

  save(): Saved {
    return { balances: [...this.#balances], reserved: [...this.#reserved] };
  }

  load({ balances, reserved }: Saved): void {
    for (const [account, balance] of balances) this.#gained += balance - this.#balances.get(account)!;
    this.#balances = new Map(balances);
    this.#reserved = new Map(reserved);
  }

  report(host: Pick<Host, 'report'>): void {
    host.report(commitContract, () => ({ type: 'gained', amount: this.#gained }));
  }

  view(): AccountsView {
    return accountsView.mark({
      gained: this.#gained,
      reserved: [...this.#reserved.values()].reduce((a, b) => a + b, 0),
    });
  }

  /** The balance if all prepared withdrawals are committed, and no deposits. */
  #available(account: string): number | undefined {
    const balance = this.#balances.get(account);
    return balance === undefined ? undefined : balance - (this.#reserved.get(account) ?? 0);
  }
}

const withdrawn = (amount: number): number => Math.max(-amount, 0);
