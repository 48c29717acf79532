import { count, flag, nothing, object, text } from '../../building-blocks/shape.ts';

/** An order in the `shipping` protocol. Its id serves as an idempotency key. */
export type Order = {
  readonly id: number;
  /** Whether the order's address exists. If it does not, the depot cannot ship the order. */
  readonly hasAddress: boolean;
};

/** An order, and the event that it was announced by. */
export type Shipment = { readonly partition: string; readonly offset: number; readonly order: Order };

export type ShippingWire = {
  place(request: Order): null;
  /** The ids of all orders. */
  orders(request: null): { readonly ids: readonly number[] };
  /** False if the order cannot be shipped. */
  ship(request: Shipment): { readonly isShipped: boolean };
};

const order = object({ id: count, hasAddress: flag });

export const shippingShapes = {
  place: order,
  orders: nothing,
  ship: object({ partition: text, offset: count, order }),
};
