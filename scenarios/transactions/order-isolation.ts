/** How much the orders of a shop get in each other's way. */

import { flag } from '../../protocols/options.ts';
import type { HoldingsView } from '../../protocols/transactions/order/holdings.ts';
import { holdingsView } from '../../protocols/transactions/order/holdings.ts';
import { failed, inconclusive, passed, shownByStates, type Violation } from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';

/** Inventory, payments, orders and notifications. */
const serviceCount = 4;

const lockingService = holdingsView.of;

interface Sight {
  /** The services that show the order. */
  readonly shownBy: Set<string>;
  /** The services that make others wait until the order is decided. */
  readonly lockedBy: Set<string>;
  /** Since when the order is half done for others; null if it is not. */
  halfSinceUs: number | null;
}

function halfDone(order: string, { shownBy }: Sight, atUs: number): Violation {
  const hosts = [...shownBy];
  const message = `order ${JSON.stringify(order)} can be seen at ${hosts.join(', ')}, while another service neither has it nor makes readers wait for it`;
  const states = hosts.map((host) => ({ host, sinceUs: atUs, shows: { order } }));
  return { check: 'order-isolation', message, atUs, ...shownByStates(states, { ids: [order] }) };
}

/**
 * No order is half done for others. Also measures for how long orders lock data that others need (`locked ms`), and for how long others see them half done (`half
 * done ms`). Machines that are down count with what they showed last.
 */
export const orderIsolation: Check = {
  name: 'order-isolation',
  about: 'Nobody can see an order half done. Also measures for how long orders lock data.',
  kind: 'finally',
  options: {
    onlyMeasure: flag(false, 'Accepts orders that are half done, and measures for how long they are.'),
  },
  start({ onlyMeasure }) {
    let violation: Violation | undefined;
    const sights = new Map<string, Sight>();
    const sizes = new Map<string, string>();
    let [lockedUs, halfUs, lastUs] = [0, 0, 0];
    /** How many orders lock something, at all services together. */
    let locks = 0;

    function update(host: string, { held, locking }: HoldingsView, atUs: number): void {
      for (const id of [...held.keys(), ...locking]) {
        if (!sights.has(id)) sights.set(id, { shownBy: new Set(), lockedBy: new Set(), halfSinceUs: null });
      }
      locks = 0;
      for (const [id, sight] of sights) {
        if (held.has(id)) sight.shownBy.add(host);
        else sight.shownBy.delete(host);
        if (locking.has(id)) sight.lockedBy.add(host);
        else sight.lockedBy.delete(host);
        const { shownBy, lockedBy, halfSinceUs } = sight;
        locks += lockedBy.size;
        const isHalfDone = shownBy.size > 0 && shownBy.size + lockedBy.size < serviceCount;
        if (isHalfDone && !onlyMeasure) violation ??= halfDone(id, sight, atUs);
        if (isHalfDone) sight.halfSinceUs ??= atUs;
        else if (halfSinceUs !== null) {
          halfUs += atUs - halfSinceUs;
          sight.halfSinceUs = null;
        }
      }
    }

    return {
      observe({ host, state, atUs }) {
        lockedUs += locks * (atUs - lastUs);
        lastUs = atUs;
        const holdings = lockingService(state);
        if (holdings === undefined) return;
        const size = `${holdings.held.size} ${holdings.locking.size}`;
        if (sizes.get(host) === size) return;
        sizes.set(host, size);
        update(host, holdings, atUs);
      },
      judge: () =>
        violation ? failed(violation) : sights.size > 0 ? passed : inconclusive('nothing was ordered'),
      figures() {
        for (const sight of sights.values()) {
          if (sight.halfSinceUs !== null) halfUs += lastUs - sight.halfSinceUs;
          sight.halfSinceUs = null;
        }
        return { 'locked ms': lockedUs / 1000, 'half done ms': halfUs / 1000 };
      },
    };
  },
};
