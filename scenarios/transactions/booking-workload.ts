import { bookingClients } from '../../protocols/transactions/main.ts';
import { elementsOf, type Ledger } from '../general/promises.ts';
import { createWorkload, deadline, nothing, percentage, repeatedly } from '../general/workload.ts';

const ledger: Ledger = {
  effectsOf: ({ f, value }) =>
    f === 'book'
      ? (value as [string, number][]).map(([key, item]) => ({ key, name: String(item), amount: 1 }))
      : [],
  totalsOf: elementsOf('booked'),
  isDirty: true,
};

export const book = createWorkload({
  name: 'book',
  about: 'bookings of one item at each service, in a random order',
  needs: bookingClients,
  calls: ['book', 'booked'],
  options: {
    reads: percentage(10, 'operations that read which items a service has given away.'),
    stopAfter: deadline(
      11000,
      'No booking starts after this time, so that all have ended when the run ends.',
    ),
  },
  isTimed: true,
  operations: ['book', 'booked'],
  ledger,
  checks: ['saga-order', 'sagas-end', 'promises-kept', 'progress'],
  async readBack({ ask }, { client }) {
    for (const key of client.services) await ask({ f: 'booked', key });
  },
  handlers: ({ client, operate }) => ({
    booked: ({ f, key = '' }) => operate({ f, key }, async () => ({ value: await client.booked(key) })),
    book: ({ f, value }) =>
      operate({ f, value }, () => client.book(value as [string, number][]).then(nothing)),
  }),
  run: repeatedly(({ client: { services, items }, host: { random }, options }) => {
    const first = random.below(services.length, 'first service');
    if (random.below(100, 'read') < options.reads) return { f: 'booked', key: services[first]! };
    const value = services.map((_, at) => [
      services[(first + at) % services.length]!,
      random.below(items, 'item'),
    ]);
    return { f: 'book', value };
  }),
});
