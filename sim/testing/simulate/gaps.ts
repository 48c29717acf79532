/** What a test that has passed was probably meant to cover, but has not. Each text follows the name of the test. */
import type { Scenario } from '../../engine/index.ts';
import { crashesIn, type TestRun } from './search.ts';

type Runs = readonly TestRun<unknown>[];

/**
 * Guesses from its source whether a function only looks up a value, as `() => map.get(key)` and `() => node.leader` do. At run time, its
 * `undefined` cannot be told from that of an assertion that has passed.
 */
export const seemsToLookUp = (task: () => unknown): boolean =>
  /^(async\s*)?\(\)\s*=>\s*(await\s+)?[\w$.?[\]'"]+(\.(find\w*|get\w*|at)\(.*\))?$/s.test(String(task));

/** Further runs do not take these texts back, so a property, which cannot tell its last run, can warn of them at once. */
export function lastingGapTexts(runs: Runs): string[] {
  const [crash] = crashesIn(runs);
  const survivor = runs.find(({ usage }) => usage?.survivor !== undefined)?.usage?.survivor;
  return [
    ...(crash === undefined
      ? []
      : [
          `has not checked the runs that ended at a crash (${crash.message}): catch the error Crashed where the test makes that call`,
        ]),
    ...(survivor === undefined
      ? []
      : [
          `reused the same object after ${survivor} crashed, so any state in it survived: create it inside the closure`,
        ]),
    ...(runs.some(({ usage }) => usage?.hasAcceptedLookup)
      ? ['got undefined in sim.eventually, which counts as success: to wait for a value, add !== undefined']
      : []),
  ];
}

/** @param hasDefaultFaults whether the test leaves the choice of faults to skerry */
export function gapTexts({ nemesis }: Scenario, hasDefaultFaults: boolean, runs: Runs): string[] {
  const hasNetworkFaults = nemesis?.faults.some(({ kind }) => kind === 'partition' || kind === 'packet');
  const isOffline = hasNetworkFaults === true && runs.every(({ outcome }) => outcome.messages.sent === 0);
  const isNeverRestored =
    hasDefaultFaults &&
    runs.some(({ usage }) => usage?.hasStored) &&
    runs.every(({ outcome: { faults } }) => !faults.kill && !faults.restart);
  return [
    ...lastingGapTexts(runs),
    ...(isOffline
      ? [
          "has sent no message that a fault could hit, since the test's own calls bypass the network: put the caller on a machine, or leave partition and packet out of faults",
        ]
      : []),
    ...(isNeverRestored
      ? ["stores data, but no machine has crashed, since 'kill' is not among the default faults"]
      : []),
  ];
}
