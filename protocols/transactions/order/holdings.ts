import { viewKind } from '../../building-blocks/view-kind.ts';
import { Refused } from '../../host.ts';
import { identityOf, type Order, type Services } from './order.ts';

/** What a service exposes besides its steps or votes. */
export interface HoldingsView {
  readonly service: keyof Services;
  /** By saga or transaction: the orders for which the service has done its part. */
  readonly held: ReadonlyMap<string, Order>;
  /** Likewise: the orders that lock what they need, so that others have to wait. */
  readonly locking: ReadonlySet<string>;
  /**
   * Units in stock, or money of customers: the initial total, what is left including reservations, in total and in each
   * account, and what one unit of an order uses up.
   */
  readonly account?: {
    readonly opening: number;
    readonly left: number;
    readonly each: readonly number[];
    readonly perUnit: number;
  };
}

export const holdingsView = viewKind<HoldingsView>('holdings');

/** Accounts from which orders are paid, in units or money. */
interface Budget {
  /** The number of the account that an order uses. */
  readonly accountOf: (order: Order) => number;
  readonly accounts: number;
  /** The initial balance of each account. */
  readonly opening: number;
  /** What one unit of an order uses up. */
  readonly perUnit: number;
  /** Why an order is refused if the balance does not suffice. */
  readonly shortage: string;
}

interface Saved {
  readonly held: readonly (readonly [id: string, order: Order])[];
  readonly reserved: readonly (readonly [id: string, reservation: Reservation])[];
  readonly left: readonly number[];
}

interface Reservation {
  readonly order: Order;
  /** Null if it does not expire. */
  readonly untilMs: number | null;
}

export interface HoldingsRules {
  /** Whether an order may be added to these. Default: always. */
  readonly admits?: (order: Order, others: Iterable<Order>) => boolean;
  readonly budget?: Budget;
  /** Whether a reservation locks the whole account, as in a database, instead of the amount that it needs. */
  readonly isExclusive?: boolean;
}

/** The orders of one service: each is reserved, and then taken or released. Ids are those of sagas or transactions. */
export class Holdings {
  readonly #service: keyof Services;
  readonly #rules: HoldingsRules;
  readonly #held = new Map<string, Order>();
  readonly #reserved = new Map<string, Reservation>();
  readonly #locking = new Set<string>();
  /** What is left in each account, without what is reserved. */
  readonly #left: number[];

  constructor(service: keyof Services, rules: HoldingsRules = {}) {
    this.#service = service;
    this.#rules = rules;
    const { accounts, opening } = rules.budget ?? { accounts: 0, opening: 0 };
    this.#left = new Array<number>(accounts).fill(opening);
  }

  /** @throws Refused the order is invalid or a duplicate, or not enough is left */
  check(order: Order): void {
    const { admits, budget, isExclusive } = this.#rules;
    if (order.quantity === 0) throw new Refused('the quantity is 0');
    if (admits?.(order, this.#orders()) === false) {
      throw new Refused(`there is an order ${identityOf(order)}`);
    }
    if (budget === undefined) return;
    const account = budget.accountOf(order);
    const left = this.#left[account];
    if (left === undefined) throw new Refused(`there is no account ${account}`);
    if (left < order.quantity * budget.perUnit) throw new Refused(budget.shortage);
    if (!isExclusive) return;
    for (const { order: other } of this.#reserved.values()) {
      if (budget.accountOf(other) === account) throw new Refused(`account ${account} is locked`);
    }
  }

  /** @throws Refused as `check` */
  reserve(id: string, order: Order, untilMs: number | null = null): void {
    this.check(order);
    this.#add(order, -1);
    this.#reserved.set(id, { order, untilMs });
    if (this.#rules.isExclusive) this.#locking.add(id);
  }

  /**
   * Makes a reservation final. One that has expired is made again.
   * @throws Refused as `check`
   */
  take(id: string, order: Order): void {
    if (!this.#reserved.has(id)) this.reserve(id, order);
    this.#reserved.delete(id);
    this.#locking.delete(id);
    this.#held.set(id, order);
  }

  /** Undoes what the service has done for an order, if anything. */
  release(id: string): void {
    const order = this.#held.get(id) ?? this.#reserved.get(id)?.order;
    if (order === undefined) return;
    this.#add(order, 1);
    this.#held.delete(id);
    this.#reserved.delete(id);
    this.#locking.delete(id);
  }

  /** What is left in an account, including what is reserved. */
  leftIn(account: number): number {
    const { budget } = this.#rules;
    let left = this.#left[account] ?? 0;
    if (budget === undefined) return left;
    for (const { order } of this.#reserved.values()) {
      if (budget.accountOf(order) === account) left += order.quantity * budget.perUnit;
    }
    return left;
  }

  /** When the next reservation expires, or null. */
  get dueMs(): number | null {
    let dueMs: number | null = null;
    for (const { untilMs } of this.#reserved.values()) {
      if (untilMs !== null && (dueMs === null || untilMs < dueMs)) dueMs = untilMs;
    }
    return dueMs;
  }

  /** Releases the reservations that have expired. */
  expire(atMs: number): void {
    for (const [id, { untilMs }] of this.#reserved) if (untilMs !== null && untilMs <= atMs) this.release(id);
  }

  /** The identities of the orders that are reserved or taken. */
  identities(): string[] {
    return [...this.#orders()].map(identityOf);
  }

  save(): Saved {
    return { held: [...this.#held], reserved: [...this.#reserved], left: this.#left };
  }

  load({ held, reserved, left }: Saved): void {
    for (const [id, order] of held) this.#held.set(id, order);
    for (const [id, reservation] of reserved) {
      this.#reserved.set(id, reservation);
      if (this.#rules.isExclusive) this.#locking.add(id);
    }
    this.#left.splice(0, left.length, ...left);
  }

  view(): HoldingsView {
    const view = holdingsView.mark({ service: this.#service, held: this.#held, locking: this.#locking });
    const { budget } = this.#rules;
    if (budget === undefined) return view;
    const { accounts, opening, perUnit } = budget;
    const each = this.#left.map((_, account) => this.leftIn(account));
    const left = each.reduce((sum, amount) => sum + amount, 0);
    return { ...view, account: { opening: accounts * opening, left, each, perUnit } };
  }

  *#orders(): Iterable<Order> {
    yield* this.#held.values();
    for (const { order } of this.#reserved.values()) yield order;
  }

  #add(order: Order, sign: 1 | -1): void {
    const { budget } = this.#rules;
    if (budget !== undefined) this.#left[budget.accountOf(order)]! += sign * order.quantity * budget.perUnit;
  }
}
