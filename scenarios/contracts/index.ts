/** The checks of the contracts in `protocols/contracts`. They read nothing but facts and what clients saw, so they suit any protocol. */
import {
  type Contract,
  cacheContract,
  commitContract,
  eventLogContract,
  lockContract,
  logContract,
  sagaContract,
  storeContract,
  transactionContract,
} from '../../protocols/contracts/index.ts';
import { cacheChecks } from './cache.ts';
import { commitChecks } from './commit.ts';
import { eventLogChecks } from './event-log.ts';
import { events } from './events-workload.ts';
import { lockChecks } from './lock.ts';
import { logChecks } from './log.ts';
import { sagaChecks } from './saga.ts';
import { storeChecks } from './store.ts';
import { transactionChecks } from './transactions.ts';
import { txn } from './txn-workload.ts';

export const contracts: readonly Contract<unknown>[] = [
  lockContract,
  storeContract,
  logContract,
  commitContract,
  sagaContract,
  cacheContract,
  transactionContract,
  eventLogContract,
];

/** The workloads of the other contracts are with the built-in protocols that they were made for. */
export const workloads = [txn, events];

export const checks = [
  ...lockChecks,
  ...storeChecks,
  ...logChecks,
  ...commitChecks,
  ...sagaChecks,
  ...cacheChecks,
  ...transactionChecks,
  ...eventLogChecks,
];
