import { bookingClients } from '../../protocols/transactions/main.ts';
import { createWorkload, deadline, nothing, repeatedly } from '../general/workload.ts';

export const book = createWorkload({
  name: 'book',
  about: 'bookings of one item at each service, in a random order',
  needs: bookingClients,
  options: {
    stopAfter: deadline(
      11000,
      'No booking starts after this time, so that all have ended when the run ends.',
    ),
  },
  operations: ['book'],
  checks: ['saga-order', 'sagas-end', 'progress'],
  handlers: ({ client, operate }) => ({
    book: ({ f, value }) =>
      operate({ f, value }, () => client.book(value as [string, number][]).then(nothing)),
  }),
  run: repeatedly(({ client: { services, items }, host: { random } }) => {
    const first = random.below(services.length, 'first service');
    const value = services.map((_, at) => [
      services[(first + at) % services.length]!,
      random.below(items, 'item'),
    ]);
    return { f: 'book', value };
  }),
});
