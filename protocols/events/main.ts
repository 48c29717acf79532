/**
 * `skerry/protocols/events` provides an event log with consumer groups, and helpers for using it safely.
 *
 * @example
 * import { eventClients, eventLog } from 'skerry/protocols/events';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * test('an event reaches its consumer', () =>
 *   simulate({ scenario: { protocol: eventLog }, faults: [] }, (sim) =>
 *     sim.use(eventClients, async (events) => {
 *       await events.send(events.partitionOf('orders', 'anna'), { product: 7 });
 *       const consumer = events.consumer('orders', 'shipping');
 *       await consumer.join();
 *       for (const [partition, offset, event] of await consumer.poll()) console.log(partition, offset, event);
 *     }),
 *   ));
 *
 * @example
 * import type { Host } from 'skerry/host';
 * import { type Addressed, type EventClient, Outbox } from 'skerry/protocols/events';
 *
 * interface Payment {
 *   readonly amount: number;
 *   // The event, and its number in the outbox.
 *   readonly event: Addressed;
 *   readonly number: number;
 * }
 *
 * // An outbox publishes each payment once it is durable, which is when `save` resolves.
 * export async function payments(
 *   host: Host,
 *   events: EventClient,
 *   saved: readonly Payment[],
 *   save: (payment: Payment) => Promise<void>,
 * ) {
 *   const outbox = await Outbox.open(host, events);
 *   for (const { number, event } of saved) outbox.add(number, event);
 *   outbox.release(outbox.next - 1);
 *   return async (amount: number) => {
 *     const payment: Payment = { amount, event: ['payments/0', { amount }], number: outbox.next };
 *     outbox.add(payment.number, payment.event);
 *     await save(payment);
 *     outbox.release(payment.number);
 *   };
 * }
 *
 * @example
 * import type { Host } from 'skerry/host';
 * import { consume, type EventClient } from 'skerry/protocols/events';
 *
 * export const receipts = (host: Host, events: EventClient, print: (event: unknown) => Promise<boolean>) =>
 *   consume(host.clock, events, {
 *     topic: 'payments',
 *     group: 'receipts',
 *     attempts: 3,
 *     idleMs: 20,
 *     handle: ([_partition, _offset, event]) => print(event),
 *   });
 *
 * @example
 * import { orderClients, shipping } from 'skerry/protocols/events';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * test('an order is placed', () =>
 *   simulate({ scenario: { protocol: shipping }, faults: [] }, (sim) =>
 *     sim.use(orderClients, (shop) => shop.place({ id: 7, hasAddress: true })),
 *   ));
 *
 * @module skerry/protocols/events
 */

export { type Consumer, type EventClient, eventClients } from './client.ts';
export { type Consumption, consume, type DeadLetter } from './consume.ts';
export { eventLog } from './log.ts';
export type { Addressed, Received, Source } from './machine.ts';
export { Outbox } from './outbox.ts';
export { type OrderClient, orderClients, shipping } from './shipping/index.ts';
export type { Order } from './shipping/messages.ts';
