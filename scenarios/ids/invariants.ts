/** Invariants about leased worker numbers. */

import { allocatorView } from '../../protocols/ids/allocator.ts';
import { leasedIdView } from '../../protocols/ids/leased-worker.ts';
import {
  alwaysOver,
  defineSometimes,
  linearizable,
  modelNamed,
  mutualExclusion,
  shownByStates,
  uniqueIds,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { madeFor } from '../general/made-for.ts';

const workerIn = leasedIdView.of;
const allocatorIn = allocatorView.of;

const exclusive = mutualExclusion(
  'worker-number-exclusive',
  'No two workers have valid leases for the same number at the same time.',
  (state, atUs) => {
    const lease = workerIn(state);
    if (lease === undefined || lease.number === null) return undefined;
    return [{ resource: `number ${lease.number}`, untilUs: atUs + Math.floor(lease.remainingMs * 1000) }];
  },
);

/** Otherwise the next worker with this number may use the same times. */
const boundKept = alwaysOver(
  'bound-kept',
  "The allocator never forgets the latest timestamp that a worker's ids may use.",
  (state) => allocatorIn(state) !== undefined,
  () => {
    /** The latest bound that a worker has received, by number. */
    const granted = new Map<number, { readonly host: string; readonly bound: number }>();
    return ({ host, state, atUs }) => {
      const { number, bound = -1 } = workerIn(state) ?? {};
      if (number !== undefined && number !== null && bound > (granted.get(number)?.bound ?? -1)) {
        granted.set(number, { host, bound });
      }
      const boundOf = allocatorIn(state)?.boundOf;
      if (boundOf === undefined) return undefined;
      for (const [number, { host: worker, bound }] of granted) {
        const known = boundOf(number) ?? -1;
        if (known >= bound) continue;
        const message = `${worker} may use times up to ${bound} with number ${number}, and ${host} only knows of ${known}`;
        const states = [{ host, sinceUs: atUs, shows: { number, known, bound } }];
        return { message, ...shownByStates(states, { hosts: [worker] }) };
      }
      return undefined;
    };
  },
);

const passedOn = defineSometimes(
  'worker-number-passed-on',
  'A number is assigned to another worker.',
  allocatorView.of,
  ({ state }) => state.reassigned > 0,
);

const neverTwice: Check = {
  name: 'unique-ids',
  about: 'No identifier is generated twice.',
  kind: 'history',
  fits: ({ operations = ['generate'] }) => operations.every((f) => f === 'generate'),
  judge: ({ history }) => uniqueIds(history),
};

const rising: Check = {
  name: 'rising-ids',
  about: 'Every id is greater than all that were generated before.',
  kind: 'history',
  fits: ({ operations = ['generate'] }) => operations.every((f) => f === 'generate'),
  judge({ history }) {
    const numbers = history.map((operation) =>
      operation.type === 'ok' ? { ...operation, output: Number(operation.output) } : operation,
    );
    return linearizable(numbers, modelNamed('rising-ids'));
  },
};

export const idChecks: readonly Check[] = [
  neverTwice,
  rising,
  ...madeFor(['ids/leased'], exclusive, boundKept, passedOn),
];
