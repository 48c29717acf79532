/** What sagas guarantee. */
import { sagaContract } from '../../protocols/contracts/index.ts';
import { sagaOrder, sagasEnd } from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { sagaNearMisses } from './near-misses/saga.ts';
import { exoneratedBy, factsOf, fromFacts } from './reading.ts';
import { atRest, pendingWork } from './settling.ts';

const sagas = factsOf([sagaContract], sagaNearMisses);
const { begun, done, compensated } = sagaContract.facts;

const order = sagaOrder(
  'saga-order',
  'Steps take effect in order and at most once, and only those that have are compensated, once and in reverse order.',
  sagas.state,
);

const ends = sagasEnd(
  'sagas-end',
  'In the end, either all steps of a saga are done, or all that were done are compensated.',
  sagas.state,
);

export const sagaChecks: readonly Check[] = [
  fromFacts(order, sagas, [begun, done]),
  exoneratedBy(compensated, fromFacts(atRest(ends, pendingWork), sagas, [begun, done])),
];
