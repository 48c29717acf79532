/** What a test that has passed was probably meant to cover, but has not. Each text follows the name of the test. */
import type { Scenario } from '../../engine/index.ts';
import { crashesIn, type TestRun } from './search.ts';

type Runs = readonly TestRun<unknown>[];

/** Further runs do not change this text, so a property, which cannot tell its last run, can warn of it at once. */
export const uncheckedCrashTexts = (runs: Runs): string[] =>
  crashesIn(runs)
    .slice(0, 1)
    .map(
      ({ message }) =>
        `has not checked the runs that ended at a crash (${message}): catch the error Crashed where the test makes that call`,
    );

/** @param hasDefaultFaults whether the test leaves the choice of faults to skerry */
export function gapTexts({ nemesis }: Scenario, hasDefaultFaults: boolean, runs: Runs): string[] {
  const hasNetworkFaults = nemesis?.faults.some(({ kind }) => kind === 'partition' || kind === 'packet');
  const isOffline = hasNetworkFaults === true && runs.every(({ outcome }) => outcome.messages.sent === 0);
  const isNeverRestored =
    hasDefaultFaults &&
    runs.some(({ hasStored }) => hasStored) &&
    runs.every(({ outcome: { faults } }) => !faults.kill && !faults.restart);
  return [
    ...uncheckedCrashTexts(runs),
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
