/** The four services that take part in an order, as services of a saga and as participants of a transaction. */
import { flag, object, optional, type Shape } from '../../building-blocks/shape.ts';
import type { ParticipantState } from '../commitment/state.ts';
import type { ServiceState } from '../saga/state.ts';
import { Holdings, type HoldingsRules } from './holdings.ts';
import type { OrderOptions, ShopOptions } from './options.ts';
import { identityOf, type Order, orderShape, type Services } from './order.ts';

/** The decisions that prevent duplicate orders; tests and known-bad protocols replace them. */
export interface OrderRules {
  readonly admits: typeof admits;
}

/**
 * Whether a new order may be created besides these. An order with the same identity is refused, and its saga
 * compensated.
 */
export function admits(order: Order, orders: Iterable<Order>): boolean {
  for (const other of orders) if (identityOf(other) === identityOf(order)) return false;
  return true;
}

/** The rules of each service. */
export const rulesOf = (options: ShopOptions, { admits }: OrderRules) =>
  ({
    inventory: {
      budget: {
        accountOf: ({ product }) => product,
        accounts: options.products,
        opening: options.stock,
        perUnit: 1,
        shortage: 'insufficient stock',
      },
    },
    payments: {
      budget: {
        accountOf: ({ customer }) => customer,
        accounts: options.customers,
        opening: options.openingBalance,
        perUnit: options.price,
        shortage: 'insufficient funds',
      },
    },
    orders: { admits },
    // Sends a message for each order when its record is written. A crash may lose the message, but never repeats it.
    notifications: {},
  }) satisfies Record<keyof Services, HoldingsRules>;

const storageOf = (holdings: Holdings) => ({
  read: () => holdings.identities(),
  save: () => holdings.save(),
  load: (saved: ReturnType<Holdings['save']>) => holdings.load(saved),
  view: () => holdings.view(),
});

/** Steps take what an order needs, and compensations give it back. */
export function stepsAt(holdings: Holdings): ServiceState {
  return {
    request: orderShape as Shape<unknown>,
    act: (order, { saga }) => holdings.take(saga, order as Order),
    compensate: (_, { saga }) => holdings.release(saga),
    query: (order) => holdings.check(order as Order),
    ...storageOf(holdings),
  } as ServiceState;
}

const inventoryRequest = object({ order: orderShape, isPaid: optional(flag) });

/** Reserves units for an order, for a limited time, and takes them once it is paid. */
export function inventory(options: OrderOptions, rules: OrderRules): ServiceState {
  const holdings = new Holdings('inventory', rulesOf(options, rules).inventory);
  let nowMs = 0;
  return {
    request: inventoryRequest as Shape<unknown>,
    act(request, { saga }) {
      const { order, isPaid } = request as { order: Order; isPaid?: boolean };
      if (isPaid) holdings.take(saga, order);
      else holdings.reserve(saga, order, nowMs + options.reservationTtl);
    },
    compensate: (_, { saga }) => holdings.release(saga),
    query: (request) => ({ left: holdings.leftIn((request as { order: Order }).order.product) }),
    time: {
      get dueMs() {
        return holdings.dueMs;
      },
      pass(atMs) {
        nowMs = atMs;
        holdings.expire(atMs);
      },
    },
    ...storageOf(holdings),
  } as ServiceState;
}

/** A service that takes part in transactions. */
export function participantAt(holdings: Holdings): ParticipantState {
  return {
    request: orderShape as Shape<unknown>,
    prepare: (order, transaction) => holdings.reserve(transaction, order as Order),
    commit: (order, transaction) => holdings.take(transaction, order as Order),
    abort: (_, transaction) => holdings.release(transaction),
    ...storageOf(holdings),
  } as ParticipantState;
}
