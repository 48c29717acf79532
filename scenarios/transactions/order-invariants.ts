/** Invariants about orders. */

import type { Order } from '../../protocols/transactions/main.ts';
import type { HoldingsView } from '../../protocols/transactions/order/holdings.ts';
import { identityOf } from '../../protocols/transactions/order/order.ts';
import { orchestratorView } from '../../protocols/transactions/saga/orchestrator.ts';
import {
  atTheEnd,
  defineInvariant,
  defineSometimes,
  failed,
  inconclusive,
  passed,
  shownByStates,
  type Verdict,
  where,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { madeFor } from '../general/made-for.ts';
import { onceQuiet } from '../general/once-quiet.ts';
import { orderIsolation } from './order-isolation.ts';
import { committedInPart, orderService } from './selectors.ts';

const orchestrator = orchestratorView.of;

const needed = ['inventory', 'payments', 'orders', 'notifications'] as const;

const whole = atTheEnd(
  'orders-whole',
  'By the end of the run, every order is complete at all services, gone from all of them, or reported as parked.',
  () => {
    // Machines that are down keep their last state on disk.
    const parts = new Map<HoldingsView['service'], ReadonlyMap<string, Order>>();
    const parkedAt = new Map<string, readonly string[]>();
    /** Transactions that were committed only in part, and reported. */
    const inPart = new Set<string>();

    return {
      observe({ host, state }) {
        const holdings = orderService(state);
        if (holdings !== undefined) parts.set(holdings.service, holdings.held);
        const parked = orchestrator(state)?.parked;
        if (parked !== undefined) parkedAt.set(host, parked);
        for (const transaction of committedInPart(state) ?? []) inPart.add(transaction);
      },
      judge: (lastUs) => wholeVerdict(parts, new Set([...[...parkedAt.values()].flat(), ...inPart]), lastUs),
    };
  },
);

function wholeVerdict(
  parts: ReadonlyMap<HoldingsView['service'], ReadonlyMap<string, Order>>,
  parked: ReadonlySet<string>,
  atUs: number,
): Verdict {
  const sagas = new Set(needed.flatMap((service) => [...(parts.get(service)?.keys() ?? [])]));
  if (sagas.size === 0) return inconclusive('nothing was ordered');
  for (const saga of sagas) {
    const lacking = needed.filter((service) => parts.get(service)?.has(saga) !== true);
    if (lacking.length === 0 || parked.has(saga)) continue;
    const having = needed.filter((service) => !lacking.includes(service));
    const message =
      `saga ${JSON.stringify(saga)} is half done in the end and not reported: ` +
      `${having.join(', ')} did their part, ${lacking.join(', ')} did not`;
    return failed({
      check: 'orders-whole',
      message,
      about: { ids: [saga] },
      atUs,
    });
  }
  return passed;
}

const once = defineInvariant(
  'no-double-order',
  'No order exists twice, and no customer is notified twice.',
  where(orderService, ({ service }) => service === 'orders' || service === 'notifications'),
  () =>
    ({ host, state: holdings }) => {
      const sagas = new Map<string, string>();
      for (const [saga, order] of holdings.held) {
        const identity = identityOf(order);
        const other = sagas.get(identity);
        sagas.set(identity, saga);
        if (other === undefined) continue;
        const message = `${host} has order ${identity} twice: of sagas ${other} and ${saga}`;
        return { message, about: { hosts: [host], ids: [other, saga] } };
      }
      return undefined;
    },
);

const conserved = defineInvariant(
  'stock-and-money-conserved',
  'Stock and money that are left, plus those that orders took, equal the initial amounts.',
  orderService,
  () =>
    ({ host, state: holdings, atUs }) => {
      if (holdings.account === undefined) return undefined;
      const { opening, left, perUnit } = holdings.account;
      let taken = 0;
      for (const { quantity } of holdings.held.values()) taken += quantity * perUnit;
      if (left + taken === opening) return undefined;
      const message = `at ${host} ${left} is left and orders took ${taken}, but there was ${opening}`;
      return { message, ...shownByStates([{ host, sinceUs: atUs, shows: { opening, left, taken } }]) };
    },
  ({ account }) => account !== undefined,
);

const parked = defineSometimes(
  'order-parked',
  'An order that could not be undone is reported.',
  orchestrator,
  ({ state }) => state.parked.length > 0,
);

export const orderChecks: readonly Check[] = [
  ...madeFor(
    [
      'transactions/order',
      'transactions/order-2pc',
      'transactions/order-tcc',
      'transactions/order-naive',
      'transactions/shop',
    ],
    onceQuiet(whole),
    once,
    conserved,
    orderIsolation,
  ),
  ...madeFor(['transactions/order', 'transactions/saga', 'transactions/shop'], parked),
];
