/** Invariants about transactions that wait for each other. */
import type { DatabaseView } from '../../protocols/locks/index.ts';
import { type Invariant, shownByStates, sometimes } from '../../sim/check/index.ts';
import type { Check } from '../../sim/index.ts';

const viewOf = (state: unknown): DatabaseView | undefined =>
  (state as Partial<DatabaseView> | undefined)?.role === 'database' ? (state as DatabaseView) : undefined;

const noDeadlock: Invariant = {
  name: 'no-deadlock',
  about: 'No transactions wait for each other.',
  kind: 'always',
  reads: (state) => (viewOf(state)?.waitingFor.size ?? 0) > 0,
  start: () => ({
    observe({ host, up, state, atUs }) {
      const waitingFor = (up ? viewOf(state) : undefined)?.waitingFor;
      for (const first of waitingFor?.keys() ?? []) {
        const chain = [first];
        for (let next = waitingFor!.get(first); next !== undefined; next = waitingFor!.get(next)) {
          if (!chain.includes(next)) {
            chain.push(next);
            continue;
          }
          const cycle = chain.slice(chain.indexOf(next));
          const message = `at ${host}, transactions wait for each other: ${[...cycle, next].join(' → ')}`;
          const shown = { host, sinceUs: atUs, shows: { waiting: cycle } };
          return { check: noDeadlock.name, message, atUs, ...shownByStates([shown], { ids: cycle }) };
        }
      }
      return undefined;
    },
  }),
};

/** Without this, a run says nothing about deadlocks. */
const deadlockEnded = sometimes(
  'deadlock-ended',
  'A transaction is rolled back to end a deadlock.',
  ({ up, state }) => up && (viewOf(state)?.deadlocks ?? 0) > 0,
);

export const deadlockChecks: readonly Check[] = [noDeadlock, deadlockEnded];
