/** Invariants about sagas. */
import type { ServiceView } from '../../protocols/transactions/booking/items.ts';
import { exposing, type Sagas, sagaOrder, sagasEnd, select } from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';

const planOf = (saga: string) => saga.slice(saga.lastIndexOf('/') + 1).split(':');

const sagas: Sagas = {
  effects: select(exposing<ServiceView>('effects', 'effectsBefore'), (view) => ({
    latest: view.effects,
    before: view.effectsBefore,
  })),
  // The name of a saga ends with the number of its steps, and which of them start together with the one before: /4:3.
  steps: (saga) => Number(planOf(saga)[0]),
  stage(saga, step) {
    const parallel = planOf(saga)[1]?.split(',').map(Number) ?? [];
    return step - parallel.filter((other) => other <= step).length;
  },
};

const order = sagaOrder(
  'saga-order',
  'Steps and compensations take effect at most once, and only executed steps are compensated, in reverse order.',
  sagas,
);

const ends = sagasEnd(
  'sagas-end',
  'By the end of the run, either all steps of a saga are done, or all that were done are compensated.',
  sagas,
);

export const sagaChecks: readonly Check[] = [order, ends];
