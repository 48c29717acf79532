/** Invariants about the events and the storefront of a shop. */

import type { EventView } from '../../protocols/events/machine.ts';
import { eventView } from '../../protocols/events/machine.ts';
import type { Order } from '../../protocols/transactions/main.ts';
import { identityOf } from '../../protocols/transactions/order/order.ts';
import type { StorefrontView } from '../../protocols/transactions/order/storefront.ts';
import { storefrontView } from '../../protocols/transactions/order/storefront.ts';
import { orchestratorView } from '../../protocols/transactions/saga/orchestrator.ts';
import {
  atTheEnd,
  type FinalInvariant,
  failed,
  inconclusive,
  passed,
  select,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { stateMachine } from '../building-blocks/log-servers.ts';
import { madeFor } from '../general/made-for.ts';
import { onceQuiet } from '../general/once-quiet.ts';
import { orderService } from './selectors.ts';

const topic = 'order.created';

const eventLog = select(stateMachine, eventView.of);
const storefront = storefrontView.of;

const announced: FinalInvariant = atTheEnd(
  'order-events',
  'By the end of the run, every order that is not parked has been announced by exactly one event, and no other order has.',
  () => {
    let orders: ReadonlyMap<string, Order> | undefined;
    /** By machine of the event log, because some are behind. */
    const logs = new Map<string, EventView['partitions']>();
    const parkedAt = new Map<string, readonly string[]>();
    let desk = '';
    return {
      observe({ host, state }) {
        const { service, held: created } = orderService(state) ?? {};
        if (service === 'orders') [desk, orders] = [host, created];
        const partitions = eventLog(state)?.partitions;
        if (partitions !== undefined) logs.set(host, partitions);
        const parked = orchestratorView.of(state)?.parked;
        if (parked !== undefined) parkedAt.set(host, parked);
      },
      judge(lastUs) {
        const events = [...logs.values()].map((partitions) =>
          [...partitions].flatMap(([name, partition]) =>
            name.startsWith(`${topic}/`) ? (partition.events as readonly Order[]) : [],
          ),
        );
        const latest = events.sort((left, right) => right.length - left.length)[0] ?? [];
        if (orders === undefined || orders.size + latest.length === 0)
          return inconclusive('nothing was ordered');
        // The order of a parked saga has failed and waits to be undone, so it must not be announced.
        const parked = new Set([...parkedAt.values()].flat());
        const due = new Set(
          [...orders].flatMap(([saga, order]) => (parked.has(saga) ? [] : identityOf(order))),
        );
        const counts = new Map([...due].map((id) => [id, 0]));
        for (const id of latest.map(identityOf)) counts.set(id, (counts.get(id) ?? 0) + 1);
        for (const [id, count] of counts) {
          if (due.has(id) && count === 1) continue;
          const what = due.has(id) ? `${count} times` : 'but is parked or does not exist';
          const message = `order ${id} was announced ${what}`;
          return failed({
            check: 'order-events',
            message,
            about: { hosts: [desk], ids: [id] },
            atUs: lastUs,
          });
        }
        return passed;
      },
    };
  },
);

const current = atTheEnd(
  'stock-shown',
  'By the end of the run, the storefront shows the stock of the inventory.',
  () => {
    let shown: { readonly host: string; readonly view: StorefrontView } | undefined;
    let stock: readonly number[] | undefined;
    return {
      observe({ host, state }) {
        const { service, account } = orderService(state) ?? {};
        if (service === 'inventory') stock = account?.each;
        const view = storefront(state);
        if (view !== undefined) shown = { host, view };
      },
      judge(lastUs) {
        if (shown === undefined || stock === undefined) return inconclusive('there is no storefront');
        const { host, view } = shown;
        for (const [product, { left, untilMs }] of view.cached) {
          if (untilMs <= view.nowMs || left === stock[product]) continue;
          const message = `${host} shows ${left} units of product ${product}, but there are ${stock[product]}`;
          return failed({ check: 'stock-shown', message, about: { hosts: [host] }, atUs: lastUs });
        }
        return passed;
      },
    };
  },
);

export const shopChecks: readonly Check[] = madeFor(
  ['transactions/shop'],
  onceQuiet(announced),
  onceQuiet(current),
);
