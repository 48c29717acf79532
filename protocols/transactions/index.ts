/** Transactions across several machines. */

export type { AccountsView } from './bank/accounts.ts';
export { type BankClient, bankClients } from './bank/client.ts';
export {
  threePhaseCommit,
  tryConfirmCancel,
  tryConfirmCancelWith,
  twoPhaseCommit,
  twoPhaseCommitWith,
} from './bank/index.ts';
export { type BookingClient, bookingClients } from './booking/client.ts';
export { saga, sagaWith } from './booking/index.ts';
export type { ServiceView } from './booking/items.ts';
export type { Rules as CommitRules } from './commitment/rules.ts';
export type { CommitmentView } from './commitment/view.ts';
export { orderInTwoPhases, orderNaively, orderWithReservations } from './order/alternatives.ts';
export { type ShopClient, shopClients } from './order/client.ts';
export { shop } from './order/complete.ts';
export type { HoldingsView } from './order/holdings.ts';
export { identityOf, type Order, stepsOf } from './order/order.ts';
export { order, ordersWith } from './order/saga.ts';
export { admits } from './order/services.ts';
export type { StorefrontView } from './order/storefront.ts';
export type { OrchestratorView } from './saga/orchestrator.ts';
