/**
 * `skerry/protocols/transactions` provides two-phase commit, three-phase commit, Try-Confirm/Cancel and sagas, which you can use
 * with your own participants and steps. It also includes an order workflow that spans several services.
 *
 * @example
 * import { bankClients, bookingClients, order, saga, shop, shopClients } from 'skerry/protocols/transactions';
 * import { threePhaseCommit, tryConfirmCancel, twoPhaseCommit } from 'skerry/protocols/transactions';
 * import { simulate } from 'skerry/vitest';
 *
 * simulate('a transfer between two accounts', { protocol: twoPhaseCommit }, (world) =>
 *   world.use(bankClients, ({ accounts: [from, to], transfer }) => transfer(from!, to!, 5)),
 * );
 * simulate('a transfer that does not wait for a coordinator', { protocol: threePhaseCommit }, (world) =>
 *   world.use(bankClients, ({ accounts: [from, to], transfer }) => transfer(from!, to!, 5)),
 * );
 * simulate('a transfer with reservations that expire', { protocol: tryConfirmCancel }, (world) =>
 *   world.use(bankClients, ({ accounts: [from, to], transfer }) => transfer(from!, to!, 5)),
 * );
 * simulate('a journey of two bookings', { protocol: saga }, (world) =>
 *   world.use(bookingClients, ({ services: [train, hotel], book }) => book([[train!, 0], [hotel!, 0]])),
 * );
 * simulate('an order', { protocol: order }, (world) =>
 *   world.use(shopClients, (client) => client.place({ customer: 0, number: 1, product: 0, quantity: 1 })),
 * );
 * simulate('an order that is announced by an event', { protocol: shop }, (world) =>
 *   world.use(shopClients, (client) => client.place({ customer: 0, number: 1, product: 0, quantity: 1 })),
 * );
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
