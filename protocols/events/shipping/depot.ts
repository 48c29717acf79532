/** Ships orders. An event that is repeated has no further effect. */

import { Journal } from '../../building-blocks/journal.ts';
import { decodeJson, encodeJson } from '../../building-blocks/json.ts';
import { recovering } from '../../building-blocks/recovering.ts';
import { viewKind } from '../../building-blocks/view-kind.ts';
import type { Host } from '../../host.ts';
import { type Shipment, type ShippingWire, shippingShapes } from './messages.ts';
import type { ShippingRules } from './rules.ts';

export interface DepotView {
  readonly role: 'depot';
  /** How often each order was shipped. */
  readonly shipped: ReadonlyMap<number, number>;
}

export const depotView = viewKind<DepotView>('depot');

export function depot(host: Host<ShippingWire>, rules: ShippingRules): Promise<void> {
  host.accept(shippingShapes);
  return recovering(host, () => Depot.open(host, rules), {
    ship: async (self, shipment) => ({ isShipped: await self.ship(shipment) }),
  });
}

class Depot {
  readonly #host: Pick<Host, 'log'>;
  readonly #rules: ShippingRules;
  readonly #journal: Journal;
  /** By partition: the offset of the last event that had an effect. */
  readonly #last = new Map<string, number>();
  readonly #shipped = new Map<number, number>();

  private constructor(host: Host<ShippingWire>, rules: ShippingRules, journal: Journal) {
    this.#host = host;
    this.#rules = rules;
    this.#journal = journal;
    host.expose(() => depotView.mark({ role: 'depot', shipped: this.#shipped }));
  }

  static async open(host: Host<ShippingWire>, rules: ShippingRules): Promise<Depot> {
    const { journal, records } = await Journal.open(host.disk, 'shipments');
    const depot = new Depot(host, rules, journal);
    for (const record of records) depot.#apply(decodeJson<Shipment>(record));
    return depot;
  }

  /** Resolves to true when the shipment is durable, or to false if there is no such address. */
  async ship(shipment: Shipment): Promise<boolean> {
    const { partition, offset, order } = shipment;
    if (!this.#rules.isHandled(this.#last.get(partition), offset)) {
      if (!order.hasAddress) return false;
      this.#apply(shipment);
      this.#host.log('order shipped', { order: String(order.id) });
      // One record has both the effect and the offset, so that a crash cannot separate them.
      this.#journal.append(encodeJson(shipment));
    }
    await this.#journal.sync();
    return true;
  }

  #apply({ partition, offset, order }: Shipment): void {
    this.#last.set(partition, offset);
    this.#shipped.set(order.id, (this.#shipped.get(order.id) ?? 0) + 1);
  }
}
