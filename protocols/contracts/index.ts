/**
 * `skerry/contracts` has a contract for each family of protocols. A contract says what the client offers and what the machines report.
 * In return, it brings the family's workload, checks and faults.
 *
 * A protocol reports with `Host.report`, and an ordinary program with `report`. Outside a simulation, neither does anything.
 *
 * @module skerry/contracts
 */
export { type CacheFact, type CachingClient, type Contents, cacheContract } from './cache.ts';
export { type BankClient, type CommitFact, commitContract } from './commit.ts';
export type { Contract } from './contract.ts';
export {
  type EventLogClient,
  type EventLogFact,
  eventLogContract,
  type LogConsumer,
  type LoggedEvent,
} from './event-log.ts';
export { type HeldLock, type Lease, type LeaseClient, type LockFact, lockContract } from './lock.ts';
export { type LogFact, type LogState, logContract } from './log.ts';
export { report } from './report.ts';
export { type BookingClient, type SagaFact, sagaContract } from './saga.ts';
export { type StoreClient, type StoreFact, storeContract } from './store.ts';
export {
  type Isolation,
  type Transaction,
  type TransactionalClient,
  type TransactionFact,
  type TransactionStep,
  transactionContract,
} from './transactions.ts';
