/** Customers of a shop that ships its orders. */

import { orderClients } from '../../protocols/events/main.ts';
import { defineWorkload } from '../../sim/engine/scenario/catalogue/workload.ts';
import { elementsOf, type Ledger, withLedger } from '../general/promises-kept.ts';
import { asking, deadline, nothing, percentage, repeatedly } from '../general/workload.ts';

const ledger: Ledger = {
  effectsOf: ({ f, value }) => (f === 'place' ? [{ name: String((value as [number])[0]), amount: 1 }] : []),
  totalsOf: elementsOf('orders'),
};

export const shippedOrders = withLedger(
  ledger,
  defineWorkload({
    name: 'shipped-orders',
    about: 'orders that must be shipped, some of them to addresses that do not exist',
    needs: orderClients,
    calls: ['place', 'orders'],
    options: {
      undeliverable: percentage(5, 'orders that cannot be shipped.'),
      reads: percentage(10, 'operations that read which orders there are.'),
      stopAfter: deadline(
        10_000,
        'No order is placed after this time, so that all have been shipped when the run ends.',
      ),
    },
    isTimed: true,
    operations: ['place', 'orders'],
    checks: ['orders-announced', 'orders-shipped-once', 'promises-kept', 'progress'],
    readBack: asking('orders'),
    handlers: ({ client, operate }) => ({
      orders: ({ f }) => operate({ f }, async () => ({ value: await client.orders() })),
      place: (question) => {
        const [id, hasAddress] = question.value as [number, boolean];
        return operate(question, () => client.place({ id, hasAddress }).then(nothing));
      },
    }),
    generate: repeatedly(({ random, options, fresh }) => {
      if (random.below(100, 'read') < options.reads) return { f: 'orders' };
      const hasAddress = random.below(100, 'address') >= options.undeliverable;
      return { f: 'place', value: [fresh(), hasAddress] };
    }),
  }),
);
