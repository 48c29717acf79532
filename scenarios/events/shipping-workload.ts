/** Customers of a shop that ships its orders. */
import { orderClients } from '../../protocols/events/main.ts';
import { elementsOf, type Ledger } from '../general/promises.ts';
import { asking, createWorkload, deadline, nothing, percentage, repeatedly } from '../general/workload.ts';

const ledger: Ledger = {
  effectsOf: ({ f, value }) => (f === 'place' ? [{ name: String((value as [number])[0]), amount: 1 }] : []),
  totalsOf: elementsOf('orders'),
};

export const shippedOrders = createWorkload({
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
  ledger,
  checks: ['orders-announced', 'orders-shipped-once', 'promises-kept', 'progress'],
  readBack: asking('orders'),
  handlers: ({ client, operate }) => ({
    orders: ({ f }) => operate({ f }, async () => ({ value: await client.orders() })),
    place: (question) => {
      const [id, hasAddress] = question.value as [number, boolean];
      return operate(question, () => client.place({ id, hasAddress }).then(nothing));
    },
  }),
  run: repeatedly(({ host, options, fresh }) => {
    if (host.random.below(100, 'read') < options.reads) return { f: 'orders' };
    const hasAddress = host.random.below(100, 'address') >= options.undeliverable;
    return { f: 'place', value: [fresh(), hasAddress] };
  }),
});
