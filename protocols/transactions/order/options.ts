import { duration, integer, type OptionsOf, type OptionTable } from '../../options.ts';
import { type SagaOptions, sagaOptions } from '../saga/options.ts';

/** What all shops have, whatever protocol executes their orders. */
export const shopOptions = {
  products: integer(4, 'Number of products.'),
  stock: integer(100, 'Initial stock of each product.', { min: 0 }),
  price: integer(5, 'Price of a unit of any product.', { min: 0 }),
  customers: integer(6, 'Number of customers.'),
  openingBalance: integer(2000, 'Initial balance of each customer.', { min: 0 }),
  lockTimeout: duration(200, 'Time after which a client gives up on locking an order.'),
} as const satisfies OptionTable;

export type ShopOptions = OptionsOf<typeof shopOptions>;

export const orderOptions = {
  ...shopOptions,
  reservationTtl: duration(
    3000,
    'Time after which reserved units that have not been paid are available again.',
  ),
  compensationAttempts: { ...sagaOptions.compensationAttempts, default: 5 },
} as const satisfies OptionTable;

export type OrderOptions = OptionsOf<typeof orderOptions> & SagaOptions;
