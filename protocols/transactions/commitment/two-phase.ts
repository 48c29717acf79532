import type { Clients } from '../../clients.ts';
import type { OptionTable } from '../../options.ts';
import { createTransactions, type TransactionsDefinition } from './protocol.ts';
import type { Rules } from './rules.ts';

const guarantee =
  'Atomic commitment (AC1 to AC5), provided that disks keep synced data. Transactions block while the coordinator is ' +
  'down and all reachable participants are in doubt. Gray, Notes on Data Base Operating Systems, 1978; Bernstein, ' +
  'Hadzilacos & Goodman, Concurrency Control and Recovery, 1987, §7.4; presumed abort: Mohan, Lindsay & Obermarck, ' +
  'Transaction Management in R*, 1986, §3.2.';

/**
 * Creates a two-phase commit protocol with your own participants.
 *
 * @example
 * import { type ParticipantState, transactionClients, createTwoPhaseCommit } from 'skerry/protocols/transactions';
 * import { Refused, shape } from 'skerry/host';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * class Rooms implements ParticipantState<{ room: number }, number[]> {
 *   request = shape.object({ room: shape.count });
 *   #booked = new Set<number>();
 *   prepare({ room }: { room: number }) {
 *     if (this.#booked.has(room)) throw new Refused(`room ${room} is booked`);
 *     this.#booked.add(room);
 *   }
 *   commit() {}
 *   abort({ room }: { room: number }) {
 *     this.#booked.delete(room);
 *   }
 *   save = () => [...this.#booked];
 *   load(booked: number[]) {
 *     this.#booked = new Set(booked);
 *   }
 * }
 *
 * const tour = createTwoPhaseCommit({
 *   name: 'tour',
 *   about: 'A room in each city, or none.',
 *   participants: { rome: { state: () => new Rooms() }, paris: { state: () => new Rooms() } },
 * });
 * test('both rooms are booked', () =>
 *   simulate({ scenario: { protocol: tour }, checks: ['atomic-commitment'], faults: [] }, (sim) =>
 *     sim.use(transactionClients, ({ execute }) => execute({ rome1: { room: 7 }, paris1: { room: 3 } })),
 *   ));
 *
 * @param replaced Protocol rules to override, for use in tests and known-bad protocols.
 */
export const createTwoPhaseCommit = <Table extends OptionTable, Name extends string, Kinds extends Clients>(
  definition: TransactionsDefinition<Table, Name, Kinds>,
  replaced: Partial<Rules> = {},
) => createTransactions(definition, guarantee, replaced);
