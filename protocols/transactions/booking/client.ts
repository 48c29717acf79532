import type { BookingClient } from '../../contracts/saga.ts';
import type { Host, HostId } from '../../host.ts';
import { read } from '../client.ts';
import { sagaClient } from '../saga/client.ts';
import type { SagaWire, Step } from '../saga/messages.ts';
import type { SagaOptions } from '../saga/options.ts';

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
