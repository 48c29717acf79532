/**
 * `skerry/protocols/transactions` provides two-phase commit, three-phase commit, Try-Confirm/Cancel and sagas, which you can use
 * with your own participants and steps. It also includes an order workflow that spans several services.
 *
 * @example
 * import { bankClients, bookingClients, order, saga, shop, shopClients } from 'skerry/protocols/transactions';
 * import { threePhaseCommit, tryConfirmCancel, twoPhaseCommit } from 'skerry/protocols/transactions';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * test('a transfer between two accounts', () =>
 *   simulate({ scenario: { protocol: twoPhaseCommit }, faults: [] }, (sim) =>
 *     sim.use(bankClients, ({ accounts: [from, to], transfer }) => transfer(from!, to!, 5)),
 *   ));
 * test('a transfer that does not wait for a coordinator', () =>
 *   simulate({ scenario: { protocol: threePhaseCommit }, faults: [] }, (sim) =>
 *     sim.use(bankClients, ({ accounts: [from, to], transfer }) => transfer(from!, to!, 5)),
 *   ));
 * test('a transfer with reservations that expire', () =>
 *   simulate({ scenario: { protocol: tryConfirmCancel }, faults: [] }, (sim) =>
 *     sim.use(bankClients, ({ accounts: [from, to], transfer }) => transfer(from!, to!, 5)),
 *   ));
 * test('a journey of two bookings', () =>
 *   simulate({ scenario: { protocol: saga }, faults: [] }, (sim) =>
 *     sim.use(bookingClients, ({ services: [train, hotel], book }) => book([[train!, 0], [hotel!, 0]])),
 *   ));
 * test('an order', () =>
 *   simulate({ scenario: { protocol: order }, faults: [] }, (sim) =>
 *     sim.use(shopClients, (client) => client.place({ customer: 0, number: 1, product: 0, quantity: 1 })),
 *   ));
 * test('an order that is announced by an event', () =>
 *   simulate({ scenario: { protocol: shop }, faults: [] }, (sim) =>
 *     sim.use(shopClients, (client) => client.place({ customer: 0, number: 1, product: 0, quantity: 1 })),
 *   ));
 *
 * @module skerry/protocols/transactions
 */

export { type BankClient, bankClients } from '../contracts/commit.ts';
export { type BookingClient, bookingClients } from '../contracts/saga.ts';
export { threePhaseCommit, tryConfirmCancel, twoPhaseCommit } from './bank/index.ts';
export { saga } from './booking/index.ts';
export { type TransactionClient, transactionClients } from './commitment/client.ts';
export type { Requests } from './commitment/messages.ts';
export type { ParticipantRole, TransactionsDefinition } from './commitment/protocol.ts';
export type { ParticipantState } from './commitment/state.ts';
export { createThreePhaseCommit } from './commitment/three-phase.ts';
export { createTryConfirmCancel } from './commitment/try-confirm.ts';
export { createTwoPhaseCommit } from './commitment/two-phase.ts';
export { type ShopClient, shopClients } from './order/client.ts';
export { shop } from './order/complete.ts';
export type { Order } from './order/order.ts';
export { order } from './order/saga.ts';
export { type SagaClient, sagaClients } from './saga/client.ts';
export type { Results, Step } from './saga/messages.ts';
export type { SagaView } from './saga/orchestrator.ts';
export { createSaga, type SagasDefinition, type ServiceRole } from './saga/protocol.ts';
export type { ServiceState, StepContext } from './saga/state.ts';
