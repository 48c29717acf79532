import type { RetryOptions } from '../../building-blocks/calls.ts';
import { clientKind } from '../../clients.ts';
import { type Host, type HostId, Refused } from '../../host.ts';
import { singleServerLock } from '../../locks/index.ts';
import type { LockClients } from '../../locks/lock.ts';
import { defaultsOf } from '../../options.ts';
import { read } from '../client.ts';
import type { ShopOptions } from './options.ts';
import { identityOf, type Order, type Services } from './order.ts';

/**
 * A client for a shop. Methods reject with `Refused` if the operation had no effect. After any other error, the outcome is
 * unknown. A programming error, such as a `TypeError`, fails the run.
 */
export interface ShopClient {
  /** Number of customers, who are numbered from 0. */
  readonly customers: number;
  /** Number of products, which are numbered from 0. */
  readonly products: number;
  /** How many units there are of each product at the start, and how many each customer can pay for. */
  readonly units: { readonly perProduct: number; readonly perCustomer: number };
  /**
   * Places an order.
   *
   * @throws Refused if the order was not placed, for example because one with the same customer and number already exists or is
   *   being placed.
   */
  place(order: Order): Promise<void>;
  /** Resolves with all orders as `customer/number` strings, including orders that are still being placed. */
  orders(): Promise<readonly string[]>;
  /**
   * Resolves with the number of units of a product, which may be slightly out of date. This method exists only for shops with a
   * storefront.
   */
  stock?(product: number): Promise<number>;
  /** Retries all parked orders, and resolves with how many there were. This is intended for operators. */
  mend(): Promise<number>;
}

/** The client kind for the `order` and `shop` protocols. Use it with `sim.use` or in a workload to get a `ShopClient`. */
export const shopClients = clientKind<ShopClient>('shop');

/** The prefixes of the machines that every shop has. */
export const prefixes = {
  inventory: 'inventory',
  payments: 'payments',
  orders: 'desk',
  notifications: 'messenger',
} as const satisfies Services;

const lockPrefix = 'lock';

type LockTimes = ShopOptions & { readonly requestTimeout: number };

const lockOptionsOf = ({ requestTimeout, lockTimeout }: LockTimes) => ({
  ...defaultsOf(singleServerLock.options),
  ttl: requestTimeout,
  ttlMax: requestTimeout,
  callTimeout: lockTimeout,
});

/** The machine of the lock. */
export const lockRole = {
  prefix: lockPrefix,
  count: 1,
  program: (options: LockTimes) => singleServerLock.roles.node.program(lockOptionsOf(options)),
};

/** The first machine of each service. */
export const servicesAmong = (servers: readonly HostId[]): Services => {
  const first = (prefix: string) => servers.find((id) => id.replace(/\d+$/, '') === prefix)!;
  return {
    inventory: first(prefixes.inventory),
    payments: first(prefixes.payments),
    orders: first(prefixes.orders),
    notifications: first(prefixes.notifications),
  };
};

/** A client of a shop, given how to execute an order. */
export function shopClient(
  host: Host<never>,
  servers: readonly HostId[],
  options: LockTimes & RetryOptions,
  { execute, mend = async () => 0 }: { execute(order: Order): Promise<unknown>; mend?(): Promise<number> },
): ShopClient {
  const nodes = servers.filter((id) => id.replace(/\d+$/, '') === lockPrefix);
  const { locks }: LockClients = singleServerLock.clients.lock(host, nodes, lockOptionsOf(options));
  return {
    customers: options.customers,
    products: options.products,
    units: { perProduct: options.stock, perCustomer: Math.floor(options.openingBalance / options.price) },
    async place(order) {
      // The lock only saves concurrent clients from doing and undoing the same work, for example after a double click. It may
      // expire early, so the service that creates orders checks for duplicates itself (Kleppmann, How to do distributed
      // locking, 2016).
      const lock = await locks.tryAcquire(`order ${identityOf(order)}`);
      if (lock === null)
        throw new Refused('another client is placing this order, or the lock service is down');
      try {
        await execute(order);
      } finally {
        // If the release fails, the lock expires.
        await locks.release(lock).catch(() => {});
      }
    },
    orders: async () => (await read(host, servicesAmong(servers).orders, '', options)) as readonly string[],
    mend,
  };
}
