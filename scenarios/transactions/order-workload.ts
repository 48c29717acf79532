import { integer } from '../../protocols/options.ts';
import { type Order, type ShopClient, shopClients } from '../../protocols/transactions/main.ts';
import { identityOf } from '../../protocols/transactions/order/order.ts';
import type { History } from '../../sim/check/index.ts';
import { defineWorkload } from '../../sim/engine/scenario/catalogue/workload.ts';
import { elementsOf, type Ledger, withLedger } from '../general/promises-kept.ts';
import { asking, concurrency, deadline, nothing, percentage } from '../general/workload.ts';

function orderOf(value: unknown): Order {
  const [customer, number, product, quantity] = value as [number, number, number, number];
  return { customer, number, product, quantity };
}

const ledger: Ledger = {
  effectsOf: ({ f, value }) => (f === 'place' ? [{ name: identityOf(orderOf(value)), amount: 1 }] : []),
  totalsOf: elementsOf('orders'),
  isDirty: true,
};

/** An order of one unit, for the product and the customer that have the most left. Undefined if either may have run out. */
function affordableOrder(
  history: History,
  { customers, products, units }: Pick<ShopClient, 'customers' | 'products' | 'units'>,
  number: number,
): number[] | undefined {
  const budgets = new Array<number>(customers).fill(units.perCustomer);
  const stocks = new Array<number>(products).fill(units.perProduct);
  for (const { f, type, value } of history) {
    if (f !== 'place' || type === 'fail') continue;
    const { customer, product, quantity } = orderOf(value);
    budgets[customer]! -= quantity;
    stocks[product]! -= quantity;
  }
  const [budget, stock] = [Math.max(...budgets), Math.max(...stocks)];
  return budget > 0 && stock > 0 ? [budgets.indexOf(budget), number, stocks.indexOf(stock), 1] : undefined;
}

export const order = withLedger(
  ledger,
  defineWorkload({
    name: 'order',
    about: 'orders of a few units, some of which are placed twice',
    needs: shopClients,
    uses: () => ['customers', 'products', 'units', 'place', 'orders'],
    calls: ['place', 'orders', 'mend'],
    options: {
      numbers: integer(
        60,
        'How many different order numbers each customer uses. With fewer numbers, more orders are placed twice.',
      ),
      quantity: integer(3, 'The maximum number of units in one order.'),
      mends: percentage(10, 'operations that retry parked orders.'),
      looks: percentage(0, 'operations that look at the stock of a product, in shops with a storefront.'),
      reads: percentage(10, 'operations that read which orders there are.'),
      stopAfter: deadline(
        11000,
        'No order is placed after this time, so that all have ended when the run ends.',
      ),
      concurrency,
    },
    isTimed: true,
    mayRunDry: true,
    operations: ['place', 'orders', 'look', 'mend'],
    checks: [
      'saga-order',
      'orders-whole',
      'no-double-order',
      'stock-and-money-conserved',
      'promises-kept',
      'progress',
    ],
    view: ({ client: { customers, products, units } }) => ({ customers, products, units }),
    readBack: asking('orders'),
    // One order involves all services. It can only be demanded while a product and a customer are certain to have a unit left.
    probedKeys: (history, { view }) => (affordableOrder(history, view, 0) ? ['all services'] : []),
    async probe({ attempt, history }, _, { view, fresh }) {
      const value = affordableOrder(history, view, fresh());
      // A parked order keeps its units until it is mended.
      await attempt({ f: 'mend' });
      return value === undefined || attempt({ f: 'place', value });
    },
    handlers: ({ client: shop, operate }) => ({
      place: ({ f, value }) => operate({ f, value }, () => shop.place(orderOf(value)).then(nothing)),
      orders: ({ f }) => operate({ f }, async () => ({ value: await shop.orders() })),
      look: ({ f, value }) => {
        const { stock } = shop;
        if (stock === undefined) throw new TypeError('this shop has no storefront');
        return operate({ f, value }, async () => ({ value: await stock(Number(value)) }));
      },
      mend: ({ f }) => operate({ f }, async () => ({ value: await shop.mend() })),
    }),
    async generate(ask, { view: { customers, products }, random, options, think, elapsedMs }) {
      for (;;) {
        await think();
        const isOver = elapsedMs() >= options.stopAfter;
        if (isOver && options.mends === 0) return;
        if (isOver || random.below(100, 'operation') >= 100 - options.mends) {
          await ask({ f: 'mend' });
        } else if (random.below(100, 'read') < options.reads) {
          await ask({ f: 'orders' });
        } else if (options.looks > 0 && random.below(100, 'look') < options.looks) {
          await ask({ f: 'look', value: random.below(products, 'product') });
        } else {
          const value = [
            random.below(customers, 'customer'),
            random.below(options.numbers, 'number'),
            random.below(products, 'product'),
            1 + random.below(options.quantity, 'quantity'),
          ];
          await ask({ f: 'place', value });
        }
      }
    },
  }),
);
