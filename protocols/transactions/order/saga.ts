import { withReplaced } from '../../building-blocks/replaced-rules.ts';
import type { Host, HostId } from '../../host.ts';
import type { Protocol } from '../../protocol.ts';
import { shopGuarantees } from '../guarantees.ts';
import { orchestratorPrefix, sagaClient } from '../saga/client.ts';
import type { SagaWire, Step } from '../saga/messages.ts';
import { createSaga } from '../saga/protocol.ts';
import { lockRole, prefixes, type ShopClient, servicesAmong, shopClient } from './client.ts';
import { Holdings } from './holdings.ts';
import { type OrderOptions, orderOptions } from './options.ts';
import { type Order, stepsOf } from './order.ts';
import { admits, inventory, type OrderRules, rulesOf, stepsAt } from './services.ts';

/** @param more steps after the usual ones, which cannot be undone */
export function sagaShop(
  host: Host<never>,
  servers: readonly HostId[],
  options: OrderOptions,
  more: (order: Order) => readonly Step[] = () => [],
): ShopClient {
  const sagaHost = host as unknown as Host<SagaWire>;
  const sagas = sagaClient(sagaHost, servers, options);
  const orchestrators = servers.filter((id) => id.replace(/\d+$/, '') === orchestratorPrefix);
  return shopClient(host, servers, options, {
    execute: (order) => sagas.run([...stepsOf(order, servicesAmong(servers)), ...more(order)]),
    async mend() {
      let count = 0;
      const timeoutMs = options.attemptTimeout;
      const mendAt = async (orchestrator: HostId) => {
        const { sagas } = await sagaHost.call(orchestrator, 'parked', null, { timeoutMs });
        for (const saga of sagas) {
          await sagaHost.call(orchestrator, 'unpark', { saga }, { timeoutMs });
          count += 1;
        }
      };
      // All orchestrators get their turn, even if one is down.
      const results = await Promise.allSettled(orchestrators.map(mendAt));
      for (const result of results) if (result.status === 'rejected') throw result.reason;
      return count;
    },
  });
}

/** Orders with some rules replaced, for tests and known-bad protocols. */
export function ordersWith(replaced: Partial<OrderRules>) {
  const rules = withReplaced<OrderRules>({ admits }, replaced);
  const service = (name: 'payments' | 'orders' | 'notifications') => ({
    prefix: prefixes[name],
    state: (options: OrderOptions) => stepsAt(new Holdings(name, rulesOf(options, rules)[name])),
  });
  const sagas = createSaga({
    name: 'transactions/order',
    about:
      'Orders across separate services (validate, reserve, pay, take, create, notify), executed as sagas.',
    orchestrators: 2,
    services: {
      inventory: {
        prefix: prefixes.inventory,
        state: (options: OrderOptions) => inventory(options, rules),
      },
      payments: service('payments'),
      orders: service('orders'),
      notifications: service('notifications'),
    },
    options: orderOptions,
    clients: {
      shop: (host: Host<never>, servers: readonly HostId[], options: OrderOptions) =>
        sagaShop(host, servers, options),
    },
  });
  return {
    ...sagas,
    guarantee:
      'In the end, an order is reserved, paid and created; or nothing of it remains; or it is parked and reported ' +
      'because a step could not be undone. No two orders have the same customer and number. Units are not reserved for ' +
      'longer than reservationTtl. At most one message is sent per order; it is only missing if its machine crashes ' +
      'while sending it. These guarantees assume that disks keep synced data. Others may see an order half done. ' +
      'Garcia-Molina & Salem, Sagas, SIGMOD 1987; Mehrotra et al., A Transaction Model for Multidatabase Systems, ' +
      'ICDCS 1992 (steps that cannot be undone).',
    guarantees: shopGuarantees.sagas,
    roles: { ...sagas.roles, lock: lockRole },
  } satisfies Protocol;
}

/**
 * `transactions/order` executes orders as sagas across separate services. Each order is eventually completed, fully undone, or
 * parked and reported because a step could not be undone. Other clients may see a partially completed order.
 *
 * Source: Garcia-Molina & Salem, *Sagas*, SIGMOD 1987.
 */
export const order = ordersWith({});
