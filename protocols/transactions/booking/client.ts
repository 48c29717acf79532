import { clientKind } from '../../clients.ts';
import type { Host, HostId } from '../../host.ts';
import { read } from '../client.ts';
import { sagaClient } from '../saga/client.ts';
import type { SagaWire, Step } from '../saga/messages.ts';
import type { SagaOptions } from '../saga/options.ts';

/** Services that each have a number of items to book, numbered from 0. */
export interface BookingClient {
  readonly services: readonly HostId[];
  /** The number of items of each service. */
  readonly items: number;
  /**
   * Books one item at each of the given services, in this order. Rejects with `Refused` if no booking remains in the
   * end, and with any other error if the outcome is unknown.
   */
  book(steps: readonly (readonly [service: HostId, item: number])[]): Promise<void>;
  /** The items that a service has given away, also to bookings that have not ended yet. */
  booked(service: HostId): Promise<readonly number[]>;
}

/** Clients of the bookings of `saga`, for `world.use` and workloads. `BookingClient` has their methods and errors. */
export const bookingClients = clientKind<BookingClient>('bookings');

export function bookingClient(
  host: Host<SagaWire>,
  servers: readonly HostId[],
  options: SagaOptions & { readonly items: number },
): BookingClient {
  const { services, run } = sagaClient(host, servers, options);
  return {
    services,
    items: options.items,
    booked: async (service) => (await read(host, service, '', options)) as readonly number[],
    async book(bookings) {
      const names = bookings.map((_, at) => `booking ${at + 1}`);
      const stepOf = ([service, item]: readonly [HostId, number], at: number): Step => ({
        name: names[at]!,
        service,
        request: at === 0 ? { item } : { item, after: names[at - 1]! },
      });
      await run(bookings.map(stepOf));
    },
  };
}
