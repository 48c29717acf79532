/** Invariants about orders, the events that announce them, and their shipment. */

import type { DeadLetter } from '../../protocols/events/consume.ts';
import type { EventView } from '../../protocols/events/machine.ts';
import { eventView } from '../../protocols/events/machine.ts';
import type { Order } from '../../protocols/events/main.ts';
import { depotView } from '../../protocols/events/shipping/depot.ts';
import { shopView, topic } from '../../protocols/events/shipping/shop.ts';
import {
  atTheEnd,
  defineSometimes,
  either,
  type FinalInvariant,
  failed,
  inconclusive,
  type Observation,
  passed,
  select,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { stateMachine } from '../building-blocks/log-servers.ts';
import { madeFor } from '../general/made-for.ts';
import { onceQuiet } from '../general/once-quiet.ts';

const shopIn = shopView.of;
const depotIn = depotView.of;
const eventLogIn = select(stateMachine, eventView.of);
const anyServer = either(either(shopIn, depotIn), eventLogIn);

/** What is left of a run at its end. */
class Ending {
  readonly hosts: string[] = [];
  /** When each order was first seen in the shop. */
  readonly sinceUs = new Map<number, number>();
  orders: ReadonlyMap<number, Order> = new Map();
  shipped: ReadonlyMap<number, number> = new Map();
  log: EventView | undefined;

  observe({ host, state, atUs }: Observation): void {
    if (anyServer(state) !== undefined && !this.hosts.includes(host)) this.hosts.push(host);
    const shop = shopIn(state);
    if (shop !== undefined) {
      this.orders = shop.orders;
      if (this.orders.size > this.sinceUs.size) {
        for (const id of this.orders.keys()) if (!this.sinceUs.has(id)) this.sinceUs.set(id, atUs);
      }
    }
    this.shipped = depotIn(state)?.shipped ?? this.shipped;
    // Servers may be behind, but never contain anything else.
    const log = eventLogIn(state);
    if (log !== undefined && log !== this.log && sizeOf(log) >= sizeOf(this.log)) this.log = log;
  }

  /** The orders that have an event, each as often as it occurs. */
  get announced(): number[] {
    return this.#eventsOf(topic).map((order) => (order as Order).id);
  }

  /** The orders whose event could not be handled. */
  get dead(): number[] {
    return this.#eventsOf(`${topic}.dead`).map((letter) => ((letter as DeadLetter).event as Order).id);
  }

  #eventsOf(name: string): unknown[] {
    return [...(this.log?.partitions ?? [])].flatMap(([partition, { events }]): readonly unknown[] =>
      partition.startsWith(`${name}/`) ? events : [],
    );
  }
}

function sizeOf(view: EventView | undefined): number {
  let size = 0;
  for (const { events } of view?.partitions.values() ?? []) size += events.length;
  return size;
}

const countsOf = (ids: readonly number[]): ReadonlyMap<number, number> => {
  const counts = new Map<number, number>();
  for (const id of ids) counts.set(id, (counts.get(id) ?? 0) + 1);
  return counts;
};

/** `no event`, `1 event`, `2 events`. */
const counted = (count: number, noun: string): string =>
  `${count === 0 ? 'no' : count} ${noun}${count > 1 ? 's' : ''}`;

function aboutOrders(
  name: string,
  about: string,
  /** The first order that is wrong, and what is. */
  problemIn: (ending: Ending) => readonly [order: number, problem: string] | undefined,
): FinalInvariant {
  return atTheEnd(name, about, () => {
    const ending = new Ending();
    return {
      observe: (observation) => ending.observe(observation),
      judge() {
        if (ending.orders.size === 0) return inconclusive('nothing was ordered');
        const [order, problem] = problemIn(ending) ?? [];
        if (order === undefined) return passed;
        const sinceUs = ending.sinceUs.get(order);
        const about = {
          hosts: ending.hosts,
          ids: [String(order)],
          ...(sinceUs !== undefined && { sinceUs: [sinceUs] }),
        };
        return failed({ check: name, message: `order ${order} ${problem}`, about });
      },
    };
  });
}

const announced = aboutOrders(
  'orders-announced',
  'By the end of the run, the event log contains one event for each order, and no others.',
  (ending) => {
    const counts = countsOf(ending.announced);
    for (const id of new Set([...ending.orders.keys(), ...counts.keys()])) {
      const count = counts.get(id) ?? 0;
      if (!ending.orders.has(id)) return [id, `has ${counted(count, 'event')}, but is not in the shop`];
      if (count !== 1) return [id, `is in the shop, but has ${counted(count, 'event')}`];
    }
    return undefined;
  },
);

const shipped = aboutOrders(
  'orders-shipped-once',
  'By the end of the run, each order that was announced has been shipped once, or is a dead letter.',
  (ending) => {
    const dead = new Set(ending.dead);
    for (const id of ending.announced) {
      const count = ending.shipped.get(id) ?? 0;
      const isDead = dead.has(id);
      if (count === (isDead ? 0 : 1)) continue;
      return [id, `has an event${isDead ? ' and is a dead letter' : ''}, but ${counted(count, 'shipment')}`];
    }
    return undefined;
  },
);

const deadLetter = defineSometimes(
  'dead-letter',
  'An event that cannot be handled is set aside.',
  eventLogIn,
  ({ state }) => {
    for (const name of state.partitions.keys()) if (name.startsWith(`${topic}.dead/`)) return true;
    return false;
  },
);

export const shippingChecks: readonly Check[] = madeFor(
  ['events/shipping'],
  onceQuiet(announced),
  onceQuiet(shipped),
  deadLetter,
);
