/** What a test was probably meant to cover, but has not. That keeps it from passing, or is a warning, which follows the name of the test. */
import { distinctBy } from '../../check/collections.ts';
import type { Outcome, Scenario, SweepReason } from '../../engine/index.ts';
import type { Searchable } from '../../engine/search/method.ts';
import { unexercised } from '../../engine/search/unproven.ts';
import { firstCauseOf } from '../../sweep/findings/identity.ts';
import type { CountedRuns } from '../cases.ts';
import { crashesIn, type TestRun } from './search.ts';

type Runs = readonly TestRun<unknown>[];

/** If more of the runs end at a crash, too few are left that show what happens after one. */
const cutShortShareMax = 2 / 3;

/** A run that has ended before its body has does not count. Nor do the faults that the body has injected itself. */
export function evidenceIn(searched: Searchable, runs: Runs): CountedRuns {
  const { nemesis } = searched.scenario;
  const whole = runs.filter(({ isCutShort, hasFailed }) => hasFailed || !isCutShort);
  const outcomes = whole.map(({ outcome }) => outcome);
  const crashes = crashesIn(runs.filter(({ isCutShort }) => isCutShort));
  const hasNoOtherKill = crashes.length > 0 && outcomes.every(({ faults }) => !faults.kill);
  const [seeds, mayGrow] = [runs.length, nemesis !== undefined || whole.length < runs.length];
  if (whole.length === 0 || crashes.length > cutShortShareMax * seeds || hasNoOtherKill) {
    const crashed = { crashed: crashes.length, ...(crashes[0] && { message: crashes[0].message }) };
    return { outcomes, doubts: [{ type: 'cut-short', seeds, ...crashed }], mayGrow };
  }
  // An accepted finding fails no test, but the runs that it ends have not checked what the body asserts.
  const preempted = whole.filter(({ isPreempted }) => isPreempted);
  const finished = whole.filter(({ isPreempted }) => !isPreempted);
  if (preempted.length > 0 && finished.every(({ lacksFaults }) => lacksFaults)) {
    const findings = distinctBy(preempted.map(({ outcome }) => firstCauseOf(outcome).name));
    return {
      outcomes,
      doubts: [{ type: 'ended-at-finding', findings, ended: preempted.length, seeds }],
      mayGrow,
    };
  }
  if (nemesis === undefined) return { outcomes, doubts: [], mayGrow };
  const kinds = distinctBy(nemesis.faults.map(({ kind }) => kind));
  const idle: SweepReason[] = whole.some(({ lacksFaults }) => !lacksFaults)
    ? []
    : [{ type: 'idle-nemesis', kinds, seeds }];
  return { outcomes, doubts: [...neverSucceeding(searched, outcomes), ...idle], mayGrow };
}

/**
 * A body may well expect a call to fail. But one that leaves its calls to checks, under random faults, catches their errors. Those checks
 * then pass although nothing has worked.
 */
function neverSucceeding({ scenario, catalogue }: Searchable, outcomes: readonly Outcome[]): SweepReason[] {
  if (
    scenario.atLeast.operations > 0 ||
    !scenario.checks.some(({ name }) => 'fits' in catalogue.checks.get(name)!)
  )
    return [];
  return (unexercised(outcomes) ?? []).filter(
    (reason) => reason.type === 'never-succeeded' && !reason.isAfterFaults,
  );
}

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
