import { count, object } from '../../building-blocks/shape.ts';
import { viewKind } from '../../building-blocks/view-kind.ts';
import type { EventClient } from '../../events/client.ts';
import { consume } from '../../events/consume.ts';
import { type Host, type HostId, Refused } from '../../host.ts';
import type { SagaWire } from '../saga/messages.ts';
import { createdTopic } from './announcements.ts';
import type { Order } from './order.ts';

export type StorefrontWire = {
  /** How many units of a product there are. */
  stock(ask: { product: number }): { left: number };
} & Pick<SagaWire, 'query'>;

export interface StorefrontOptions {
  /** Milliseconds for which a number is served at most. */
  readonly cacheTtl: number;
  readonly stepTimeout: number;
}

export interface StorefrontView {
  /** The cached number of units, by product. */
  readonly cached: ReadonlyMap<number, { readonly left: number; readonly untilMs: number }>;
  readonly nowMs: number;
}

export const storefrontView = viewKind<StorefrontView>('storefront');

/**
 * Shows how many units of each product there are, from a cache. The event that announces an order invalidates its product. The
 * time to live bounds how old a number can be if an event is late, or an order was cancelled.
 */
export function storefront(
  host: Host<StorefrontWire>,
  inventory: HostId,
  events: EventClient,
  { cacheTtl, stepTimeout: timeoutMs }: StorefrontOptions,
): Promise<never> {
  const { clock } = host;
  const cached = new Map<number, { left: number; untilMs: number }>();
  /** By product: how often it has been invalidated. */
  const invalidations = new Map<number, number>();
  host.accept({ stock: object({ product: count }) });
  host.on('stock', async ({ product }) => {
    const known = cached.get(product);
    if (known !== undefined && clock.elapsed() < known.untilMs) return { left: known.left };
    const before = invalidations.get(product);
    const untilMs = clock.elapsed() + cacheTtl;
    const order: Order = { customer: 0, number: 0, product, quantity: 1 };
    const answer = await host.call(
      inventory,
      'query',
      { saga: '', request: { order }, results: {} },
      { timeoutMs },
    );
    if (answer.status === 'refused') throw new Refused(answer.reason);
    const { left } = answer.result as { left: number };
    // Otherwise the number may be older than the order that has been announced in the meantime (Nishtala et al., NSDI 2013, §3.2.1).
    if (invalidations.get(product) === before) cached.set(product, { left, untilMs });
    return { left };
  });
  host.expose(() => storefrontView.mark({ cached, nowMs: clock.elapsed() }));
  return consume(clock, events, {
    topic: createdTopic,
    group: host.id,
    attempts: 1,
    idleMs: 20,
    async handle([, , event]) {
      const { product } = event as Order;
      invalidations.set(product, (invalidations.get(product) ?? 0) + 1);
      cached.delete(product);
      return true;
    },
  });
}
