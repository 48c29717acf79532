import { bookingClients } from '../../protocols/transactions/main.ts';
import type { Operation } from '../../sim/check/index.ts';
import { defineWorkload } from '../../sim/engine/scenario/catalogue/workload.ts';
import { elementsOf, type Ledger, withLedger } from '../general/promises-kept.ts';
import { concurrency, deadline, nothing, percentage, repeatedly } from '../general/workload.ts';

type Step = [service: string, item: number];

const stepsOf = ({ value }: Operation) => value as Step[];

const ledger: Ledger = {
  effectsOf: ({ f, value }) =>
    f === 'book' ? (value as Step[]).map(([key, item]) => ({ key, name: String(item), amount: 1 })) : [],
  totalsOf: elementsOf('booked'),
  isDirty: true,
  // Several bookings may ask for an item. One of them must be complete, and not refused.
  halfDoneIn(reads, history) {
    const isBooked = ([service, item]: Step) => (reads.get(service)!.output as number[]).includes(item);
    const bookings = history.filter(({ f }) => f === 'book');
    const complete = bookings.filter(
      (booking) => booking.type !== 'fail' && stepsOf(booking).every(isBooked),
    );
    const explained = new Set(complete.flatMap(stepsOf).map(String));
    for (const booking of bookings.toReversed()) {
      const left = stepsOf(booking).find((step) => isBooked(step) && !explained.has(String(step)));
      if (left === undefined) continue;
      const [service, item] = left;
      const message = `item ${item} is still booked at ${service}, but every booking that asked for it was refused or is incomplete`;
      return { message, operations: [booking, ...stepsOf(booking).map(([key]) => reads.get(key)!)] };
    }
    return undefined;
  },
};

export const book = withLedger(
  ledger,
  defineWorkload({
    name: 'book',
    about: 'bookings of one item at each service, in a random order',
    needs: bookingClients,
    calls: ['book', 'booked'],
    uses: () => ['services', 'items', 'book', 'booked'],
    options: {
      reads: percentage(10, 'operations that read which items a service has given away.'),
      stopAfter: deadline(
        11000,
        'No booking starts after this time, so that all have ended when the run ends.',
      ),
      concurrency,
    },
    isTimed: true,
    mayRunDry: true,
    operations: ['book', 'booked'],
    checks: ['saga-order', 'sagas-end', 'promises-kept', 'all-or-nothing', 'progress'],
    view: ({ client: { services, items } }) => ({ services, items }),
    async readBack({ ask }, { view }) {
      for (const key of view.services) await ask({ f: 'booked', key });
    },
    // One booking involves all services. It can only be demanded while each of them has an item left.
    probedKeys: () => ['all services'],
    async probe({ attempt }, _, { view: { services, items }, fresh, earlier, isMeasuring, lacks }) {
      const steps: Step[] = [];
      const turn = fresh();
      for (const service of services) {
        const reply = await attempt({ f: 'booked', key: service });
        if (reply === undefined) return false;
        const booked = new Set(reply.value as number[]);
        const free = Array.from(
          { length: Math.min(items, booked.size + 1) },
          (_, at) => (turn + at) % items,
        ).find((item) => !booked.has(item));
        if (free === undefined) return true;
        steps.push([service, free]);
      }
      if (!(await attempt({ f: 'book', value: steps }))) return false;
      const asked = [...earlier.filter(({ f }) => f === 'book').flatMap(stepsOf), ...steps];
      for (const [service, item] of isMeasuring ? [] : steps) {
        const booked = (await attempt({ f: 'booked', key: service }))?.value as number[] | undefined;
        if (booked === undefined) return false;
        if (!asked.some(([at, each]) => at === service && booked.includes(each)))
          return lacks(`a booking of item ${item} succeeded, but ${service} did not list it`);
      }
      return true;
    },
    handlers: ({ client, operate }) => ({
      booked: ({ f, key = '' }) => operate({ f, key }, async () => ({ value: await client.booked(key) })),
      book: ({ f, value }) => operate({ f, value }, () => client.book(value as Step[]).then(nothing)),
    }),
    generate: repeatedly(({ view: { services, items }, random, options, choose }) => {
      const first = random.below(services.length, 'first service');
      if (choose({ read: options.reads, write: 100 - options.reads }, 'read') === 'read')
        return { f: 'booked', key: services[first]! };
      const value = services.map((_, at) => [
        services[(first + at) % services.length]!,
        random.below(items, 'item'),
      ]);
      return { f: 'book', value };
    }),
  }),
);
