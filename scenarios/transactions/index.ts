/** Transactions over several machines. */
import type { Protocol } from '../../protocols/protocol.ts';
import {
  orderInTwoPhases,
  orderNaively,
  order as orders,
  orderWithReservations,
  saga,
  shop,
  threePhaseCommit,
  tryConfirmCancel,
  twoPhaseCommit,
} from '../../protocols/transactions/index.ts';
import type { Check, Workload } from '../../sim/index.ts';
import { book } from './booking-workload.ts';
import { commitmentChecks } from './commit-invariants.ts';
import { knownBadCommits } from './commit-known-bad.ts';
import { orderChecks } from './order-invariants.ts';
import { knownBadOrders } from './order-known-bad.ts';
import { order } from './order-workload.ts';
import { reservationChecks } from './reservation-invariants.ts';
import { sagaChecks } from './saga-invariants.ts';
import { knownBadSagas } from './saga-known-bad.ts';
import { shopChecks } from './shop-invariants.ts';
import { transfer } from './transfer-workload.ts';

export const protocols: readonly Protocol[] = [
  twoPhaseCommit,
  threePhaseCommit,
  tryConfirmCancel,
  ...knownBadCommits,
  saga,
  ...knownBadSagas,
  orders,
  orderInTwoPhases,
  orderWithReservations,
  orderNaively,
  shop,
  ...knownBadOrders,
];

export const workloads: readonly Workload[] = [transfer, book, order];

export const checks: readonly Check[] = [
  ...commitmentChecks,
  ...reservationChecks,
  ...sagaChecks,
  ...orderChecks,
  ...shopChecks,
];
