/** The checks of the contracts in `protocols/contracts`. They read nothing but facts, so they suit any protocol that reports those. */
import {
  type Contract,
  cacheContract,
  commitContract,
  lockContract,
  logContract,
  sagaContract,
  storeContract,
} from '../../protocols/contracts/index.ts';
import { cacheChecks } from './cache.ts';
import { commitChecks } from './commit.ts';
import { lockChecks } from './lock.ts';
import { logChecks } from './log.ts';
import { sagaChecks } from './saga.ts';
import { storeChecks } from './store.ts';

export const contracts: readonly Contract<unknown>[] = [
  lockContract,
  storeContract,
  logContract,
  commitContract,
  sagaContract,
  cacheContract,
];

export const checks = [
  ...lockChecks,
  ...storeChecks,
  ...logChecks,
  ...commitChecks,
  ...sagaChecks,
  ...cacheChecks,
];
