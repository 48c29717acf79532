/** Sagas (Garcia-Molina & Salem, SIGMOD 1987, §2). */
import { count, type Field, factTable, string } from '../building-blocks/fact.ts';
import { count as index, integer, list, nullable } from '../building-blocks/shape.ts';
import { clientKind } from '../clients.ts';
import type { HostId } from '../host.ts';
import { type Contract, clientsOf } from './contract.ts';

/** A client for booking items from several services. Each service's items are numbered from 0. */
export interface BookingClient {
  readonly services: readonly HostId[];
  /** The number of items that each service has. */
  readonly items: number;
  /**
   * Books one item at each of the given services, in this order. Rejects with `Refused` if no booking remains in the
   * end, and with any other error if the outcome is unknown.
   */
  book(steps: readonly (readonly [service: HostId, item: number])[]): Promise<void>;
  /** Resolves with the items that are booked at a service, including those held by unfinished bookings. */
  booked(service: HostId): Promise<readonly number[]>;
}

/** The client kind for bookings. Use it with `sim.use` or in a workload to get a `BookingClient`. */
export const bookingClients = clientKind<BookingClient>('bookings');

/**
 * What orchestrators and services report. Steps count from 1.
 *
 * A service reports each effect once, when it is durable, and not when it merely answers a repeated request. After a restart it reports
 * the effects that it has recovered, because a crash may have come between storing an effect and reporting it.
 */
export type SagaFact =
  /**
   * A saga is about to run. `stages` has a number for each step: those with equal numbers may run in any order, and those with `null`
   * have no effect to report. Default: 1, 2, 3 …
   */
  | {
      readonly type: 'begun';
      readonly saga: string;
      readonly steps: number;
      readonly stages?: readonly (number | null)[];
    }
  /** A step has taken effect. */
  | { readonly type: 'done'; readonly saga: string; readonly step: number }
  /** The effect of a step has been undone. A service that only makes a note to refuse the step later has nothing to report. */
  | { readonly type: 'compensated'; readonly saga: string; readonly step: number };

const step: Field = ['number', integer(1)];

/**
 * The contract of sagas. Clients book one item at each of several services.
 *
 * @example
 * import { sagaContract } from 'skerry/contracts';
 * import type { Host } from 'skerry/host';
 *
 * export const onBooked = (host: Host, saga: string, step: number) => host.report(sagaContract, { type: 'done', saga, step });
 */
export const sagaContract: Contract<BookingClient, SagaFact> = {
  ...factTable<SagaFact>('saga', 'sagaContract', {
    begun: {
      about: 'Whoever runs a saga reports it before the first step.',
      fields: { saga: string, steps: count, 'stages?': ['(number | null)[]', list(nullable(index))] },
      example: "saga: 's7', steps: 3",
    },
    done: {
      about:
        'A service reports it once the effect of a step is durable, and again if it recovers it after a restart.',
      fields: { saga: string, step },
      example: "saga: 's7', step: 1",
    },
    compensated: {
      about:
        'A service reports it once it has durably undone a step, and again if it recovers that after a restart.',
      fields: { saga: string, step },
      example: "saga: 's7', step: 1",
    },
  }),
  about: 'All steps take effect in order, or those that have are compensated in reverse order.',
  workload: 'book',
  clients: clientsOf(bookingClients.name),
};
