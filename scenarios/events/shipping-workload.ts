/** Customers of a shop that ships its orders. */
import { orderClients } from '../../protocols/events/main.ts';
import { createWorkload, deadline, nothing, percentage, repeatedly } from '../general/workload.ts';

export const shippedOrders = createWorkload({
  name: 'shipped-orders',
  about: 'orders that must be shipped, some of them to addresses that do not exist',
  needs: orderClients,
  options: {
    undeliverable: percentage(5, 'orders that cannot be shipped.'),
    stopAfter: deadline(
      10_000,
      'No order is placed after this time, so that all have been shipped when the run ends.',
    ),
  },
  operations: ['place'],
  checks: ['orders-announced', 'orders-shipped-once', 'progress'],
  handlers: ({ client, operate }) => ({
    place: (question) => {
      const [id, hasAddress] = question.value as [number, boolean];
      return operate(question, () => client.place({ id, hasAddress }).then(nothing));
    },
  }),
  run: repeatedly(({ host, options, fresh }) => {
    const hasAddress = host.random.below(100, 'address') >= options.undeliverable;
    return { f: 'place', value: [fresh(), hasAddress] };
  }),
});
