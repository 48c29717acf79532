/** Invariants about transactions that wait for each other. */

import { databaseView } from '../../protocols/locks/database/server.ts';
import { defineInvariant, defineSometimes, shownByStates, where } from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { madeFor } from '../general/made-for.ts';

const database = databaseView.of;

const noDeadlock = defineInvariant(
  'no-deadlock',
  'No transactions wait for each other.',
  where(database, ({ waitingFor }) => waitingFor.size > 0),
  () =>
    ({ host, state, atUs }) => {
      const { waitingFor } = state;
      for (const first of waitingFor.keys()) {
        const chain = [first];
        for (let next = waitingFor.get(first); next !== undefined; next = waitingFor.get(next)) {
          if (!chain.includes(next)) {
            chain.push(next);
            continue;
          }
          const cycle = chain.slice(chain.indexOf(next));
          const message = `at ${host}, transactions wait for each other: ${[...cycle, next].join(' → ')}`;
          const shown = { host, sinceUs: atUs, shows: { waiting: cycle } };
          return { message, ...shownByStates([shown], { ids: cycle }) };
        }
      }
      return undefined;
    },
);

/** Without this, a run says nothing about deadlocks. */
const deadlockEnded = defineSometimes(
  'deadlock-ended',
  'A transaction is rolled back to end a deadlock.',
  database,
  ({ state }) => state.deadlocks > 0,
);

export const deadlockChecks: readonly Check[] = madeFor(['locks/database'], noDeadlock, deadlockEnded);
