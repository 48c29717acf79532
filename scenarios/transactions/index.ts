import {
  order as orders,
  saga,
  shop,
  threePhaseCommit,
  tryConfirmCancel,
  twoPhaseCommit,
} from '../../protocols/transactions/main.ts';
import {
  orderInTwoPhases,
  orderNaively,
  orderWithReservations,
} from '../../protocols/transactions/order/alternatives.ts';
import { book } from './booking-workload.ts';
import { commitmentChecks } from './commit-invariants.ts';
import { knownBadCommits, knownBadOrders, knownBadSagas } from './known-bad.ts';
import { orderChecks } from './order-invariants.ts';
import { order } from './order-workload.ts';
import { reservationChecks } from './reservation-invariants.ts';
import { shopChecks } from './shop-invariants.ts';
import { transfer } from './transfer-workload.ts';

export const protocols = [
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

export const workloads = [transfer, book, order];

export const checks = [...commitmentChecks, ...reservationChecks, ...orderChecks, ...shopChecks];
