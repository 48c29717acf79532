import type { Shape } from '../../building-blocks/shape.ts';
import type { Outbox } from '../../events/outbox.ts';
import type { Message } from '../../host.ts';
import type { ServiceState } from '../saga/state.ts';
import { type Order, orderShape } from './order.ts';

/** The topic of the events that announce orders. */
export const createdTopic = 'order.created';

interface Announcement {
  readonly number: number;
  readonly order: Order;
}

/**
 * Announces the orders of sagas by events. The step that does it is in the log of the orchestrator, and the event in the log of this
 * service before it is published: a crash can neither lose an event nor announce an order that was cancelled.
 *
 * @param partitionOf the partition for the events of an order
 */
export function announcements(outbox: Outbox, partitionOf: (order: Order) => string): ServiceState {
  /** Those that may not have been published. */
  let latest: readonly Announcement[] = [];
  let next = 1;
  const add = (announcement: Announcement) => {
    const { number, order } = announcement;
    latest = [...latest, announcement];
    next = number + 1;
    outbox.add(number, [partitionOf(order), order]);
  };
  return {
    request: orderShape as Shape<unknown>,
    act: (order) => add({ number: next, order: order as Order }),
    compensate() {
      throw new TypeError('an event cannot be taken back');
    },
    onSync() {
      const last = next - 1;
      return () => outbox.release(last);
    },
    save(): Message {
      const published = outbox.next - outbox.pending;
      latest = latest.filter(({ number }) => number >= published);
      return { next, latest: latest.map(({ number, order }) => ({ number, order })) };
    },
    load(saved) {
      const { next: following, latest: unpublished } = saved as { next: number; latest: Announcement[] };
      for (const announcement of unpublished) add(announcement);
      next = following;
    },
    view: () => ({ unannounced: outbox.pending }),
  };
}
