/** What a test that has passed was probably meant to cover, but has not. Each text follows the name of the test. */
import type { Scenario } from '../../engine/index.ts';
import { crashesIn, type TestRun } from './search.ts';

type Runs = readonly TestRun<unknown>[];

/**
 * Guesses from its source whether a function returns a value and asserts nothing, as `() => map.get(key)` does. At run time, its
 * `undefined` cannot be told from that of an assertion that has passed.
 */
export function seemsToLookUp(task: () => unknown): boolean {
  const source = String(task);
  return (
    /^(async\s*)?\(\)\s*=>\s*[^\s{]|\breturn\s+[^\s;}]/.test(source) && !/expect|assert|should/i.test(source)
  );
}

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
          `has lost no memory in the crashes of ${survivor}, whose closure returns the same object each time: create it inside the closure`,
        ]),
    ...(runs.some(({ usage }) => usage?.hasAcceptedLookup)
      ? [
          'has passed sim.eventually with the result undefined, which counts as success: to wait for a value, add !== undefined; if the call only has to succeed, put it in braces',
        ]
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
