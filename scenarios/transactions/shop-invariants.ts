/** Invariants about the events and the storefront of a shop. */
import type { EventView } from '../../protocols/events/index.ts';
import {
  type HoldingsView,
  identityOf,
  type Order,
  type StorefrontView,
} from '../../protocols/transactions/index.ts';
import { type FinalInvariant, failed, inconclusive, passed } from '../../sim/check/index.ts';
import type { Check } from '../../sim/index.ts';

const topic = 'order.created';

const announced: FinalInvariant = {
  name: 'order-events',
  about: 'Finally, every order has been announced by exactly one event, and no other order has.',
  kind: 'finally',
  start() {
    let orders: ReadonlyMap<string, Order> | undefined;
    /** By host of the event log, because some are behind. */
    const logs = new Map<string, EventView['partitions']>();
    let [desk, lastUs] = ['', 0];
    return {
      observe({ host, state, atUs }) {
        lastUs = atUs;
        const { service, held: created } = (state ?? {}) as Partial<HoldingsView>;
        if (service === 'orders') [desk, orders] = [host, created];
        const { partitions } = ((state as { machine?: Partial<EventView> } | undefined)?.machine ??
          {}) as Partial<EventView>;
        if (partitions !== undefined) logs.set(host, partitions);
      },
      judge() {
        const events = [...logs.values()].map((partitions) =>
          [...partitions].flatMap(([name, partition]) =>
            name.startsWith(topic) ? (partition.events as readonly Order[]) : [],
          ),
        );
        const latest = events.sort((left, right) => right.length - left.length)[0] ?? [];
        if (orders === undefined || orders.size + latest.length === 0)
          return inconclusive('nothing was ordered');
        const counts = new Map([...orders.values()].map((order) => [identityOf(order), 0]));
        for (const event of latest) {
          const id = identityOf(event);
          counts.set(id, (counts.get(id) ?? -1) + 1);
        }
        for (const [id, count] of counts) {
          if (count === 1) continue;
          const what = count === 0 ? 'never' : count < 0 ? 'but does not exist' : `${count} times`;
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
};

const current: FinalInvariant = {
  name: 'stock-shown',
  about: 'Finally, the storefront shows the stock of the inventory.',
  kind: 'finally',
  start() {
    let shown: { readonly host: string; readonly view: StorefrontView } | undefined;
    let stock: readonly number[] | undefined;
    let lastUs = 0;
    return {
      observe({ host, state, atUs }) {
        lastUs = atUs;
        const { service, account, cached } = (state ?? {}) as Partial<HoldingsView & StorefrontView>;
        if (service === 'inventory') stock = account?.each;
        if (cached !== undefined) shown = { host, view: state as StorefrontView };
      },
      judge() {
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
};

export const shopChecks: readonly Check[] = [announced, current];
