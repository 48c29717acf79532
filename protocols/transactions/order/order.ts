import { count, object, type Shape } from '../../building-blocks/shape.ts';
import type { HostId } from '../../host.ts';
import type { Step } from '../saga/messages.ts';

/** An order is identified by its customer and number. */
export type Order = {
  readonly customer: number;
  readonly number: number;
  readonly product: number;
  readonly quantity: number;
};

export const orderShape: Shape<Order> = object({
  customer: count,
  number: count,
  product: count,
  quantity: count,
});

/** The idempotency key of an order. */
export const identityOf = ({ customer, number }: Order): string => `${customer}/${number}`;

export interface Services {
  readonly inventory: HostId;
  readonly payments: HostId;
  readonly orders: HostId;
  readonly notifications: HostId;
}

/**
 * Validate, reserve, pay, take, create, notify. The reservation may expire before the order is paid, and the units may then be
 * gone. A message cannot be unsent, so it comes last, when nothing else can fail, and is retried until it succeeds.
 */
export function stepsOf(order: Order, services: Services): Step[] {
  return [
    { name: 'validate', service: services.orders, request: order, kind: 'query' },
    { name: 'reserve', service: services.inventory, request: { order } },
    { name: 'pay', service: services.payments, request: order },
    { name: 'take', service: services.inventory, request: { order, isPaid: true } },
    { name: 'create', service: services.orders, request: order },
    { name: 'notify', service: services.notifications, request: order, kind: 'retriable' },
  ];
}
