/** Stores orders, and announces each by an event. */

import { Journal } from '../../building-blocks/journal.ts';
import { decodeJson, encodeJson } from '../../building-blocks/json.ts';
import { recovering } from '../../building-blocks/recovering.ts';
import { viewKind } from '../../building-blocks/view-kind.ts';
import type { Host } from '../../host.ts';
import type { EventClient } from '../client.ts';
import { Outbox } from '../outbox.ts';
import { type Order, type ShippingWire, shippingShapes } from './messages.ts';
import type { ShippingRules } from './rules.ts';

/** The topic of the events that announce orders. */
export const topic = 'orders';

interface OrderRecord {
  readonly order: Order;
  /** The number of its event. */
  readonly number: number;
}

export interface ShopView {
  readonly role: 'shop';
  /** The durable orders, by id. */
  readonly orders: ReadonlyMap<number, Order>;
  readonly unannounced: number;
}

export const shopView = viewKind<ShopView>('shop');

export function shop(host: Host<ShippingWire>, events: EventClient, rules: ShippingRules): Promise<void> {
  host.accept(shippingShapes);
  return recovering(host, () => Shop.open(host, events, rules), {
    place: async (self, order) => {
      await self.place(order);
      return null;
    },
    orders: (self) => ({ ids: self.ids }),
  });
}

class Shop {
  readonly #host: Pick<Host, 'log'>;
  readonly #journal: Journal;
  readonly #outbox: Outbox;
  readonly #events: EventClient;
  readonly #known = new Set<number>();
  readonly #orders = new Map<number, Order>();

  private constructor(host: Host<ShippingWire>, events: EventClient, journal: Journal, outbox: Outbox) {
    this.#host = host;
    this.#events = events;
    this.#journal = journal;
    this.#outbox = outbox;
    host.expose(() => shopView.mark({ role: 'shop', orders: this.#orders, unannounced: outbox.pending }));
  }

  static async open(host: Host<ShippingWire>, events: EventClient, rules: ShippingRules): Promise<Shop> {
    const outbox = await Outbox.open(host, events);
    const { journal, records } = await Journal.open(host.disk, 'orders');
    const shop = new Shop(host, events, journal, outbox);
    for (const bytes of records) {
      const { order, number } = decodeJson<OrderRecord>(bytes);
      shop.#known.add(order.id);
      shop.#orders.set(order.id, order);
      if (rules.remembersEvents) shop.#announce(order, number);
    }
    outbox.release(outbox.next - 1);
    return shop;
  }

  /** Of the durable orders. */
  get ids(): number[] {
    return [...this.#orders.keys()];
  }

  /** Resolves when the order is durable. Placing it again changes nothing. */
  async place(order: Order): Promise<void> {
    if (!this.#known.has(order.id)) {
      this.#known.add(order.id);
      this.#host.log('order stored', { order: String(order.id) });
      const record: OrderRecord = { order, number: this.#outbox.next };
      this.#announce(order, record.number);
      this.#journal.append(encodeJson(record));
    }
    // Later orders may not be durable yet.
    const last = this.#outbox.next - 1;
    await this.#journal.sync();
    this.#orders.set(order.id, order);
    this.#outbox.release(last);
  }

  #announce(order: Order, number: number): void {
    this.#outbox.add(number, [this.#events.partitionOf(topic, String(order.id)), order]);
  }
}
