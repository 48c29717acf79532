/** What a test was probably meant to cover, but has not. That keeps it from passing, or is a warning, which follows the name of the test. */
import { distinctBy } from '../../check/collections.ts';
import type { Outcome, Scenario, SweepReason } from '../../engine/index.ts';
import type { Searchable } from '../../engine/search/method.ts';
import { unexercised } from '../../engine/search/unproven.ts';
import type { MethodRecord } from '../../programs/objects/methods.ts';
import { firstCauseOf } from '../../sweep/findings/identity.ts';
import type { CountedRuns } from '../cases.ts';
import type { TestRun } from './search.ts';
import type { Survivor } from './survivors.ts';

type Runs = readonly TestRun<unknown>[];

/** A run that `fc.pre` has discarded does not count. Nor do the faults that the body has injected itself. */
export function evidenceIn(
  searched: Searchable,
  runs: Runs,
  meantToFail: readonly string[] = [],
): CountedRuns {
  const { nemesis } = searched.scenario;
  const whole = runs.filter(({ isCutShort, hasFailed }) => hasFailed || !isCutShort);
  const outcomes = whole.map(({ outcome }) => outcome);
  const [seeds, mayGrow] = [runs.length, nemesis !== undefined || whole.length < runs.length];
  if (whole.length === 0) return { outcomes, doubts: [{ type: 'cut-short' }], mayGrow };
  const blindSpot = survivalIn(runs) ?? brokenMethodIn(runs, meantToFail);
  if (blindSpot !== undefined) return { outcomes, doubts: [blindSpot], mayGrow };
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

/** The methods and message handlers that were called, but have succeeded in no run. */
export function methodsNeverSucceeding(runs: readonly Pick<TestRun<unknown>, 'usage'>[]): MethodRecord[] {
  const records = runs.flatMap(({ usage }) => usage?.methods ?? []);
  return [...Map.groupBy(records, ({ group, name }) => `${group}.${name}`).values()].flatMap((alike) =>
    alike.some(({ hasSucceeded }) => hasSucceeded) ? [] : (alike.find(({ mistake }) => mistake) ?? alike[0]!),
  );
}

/** A test catches the errors that faults cause, and with them those of a method that cannot work at all. */
function brokenMethodIn(runs: Runs, meantToFail: readonly string[]): SweepReason | undefined {
  const broken = methodsNeverSucceeding(runs).find(
    ({ name, mistake }) => mistake && !meantToFail.includes(name),
  );
  return (
    broken && {
      type: 'cannot-fail',
      text: `${broken.name} on ${broken.group} has not succeeded in any run: ${broken.mistake}`,
      cure: `fix that, or if it is intended, pass the option meantToFail: ['${broken.name}']`,
    }
  );
}

function survivalIn(runs: Runs): SweepReason | undefined {
  const survivor = survivorsIn(runs).find(({ type }) => type !== 'same object');
  return (
    survivor && {
      type: 'cannot-fail',
      text:
        survivor.type === 'read back'
          ? `the value of ${JSON.stringify(survivor.key)} was read back after all machines had been down at once, although none had stored anything`
          : `the closure of ${survivor.id} returned the same object after a crash, with all its changes`,
      cure: "create the state inside the closure, and keep what must survive in m.storage; to spare these machines instead, pass { without: ['kill'] } to sim.machines",
    }
  );
}

const survivorsIn = (runs: Runs): Survivor[] => runs.flatMap(({ usage }) => usage?.survivor ?? []);

/** Further runs do not take these texts back, so a property, which cannot tell its last run, can warn of them at once. */
export const lastingGapTexts = (runs: Runs): string[] =>
  survivorsIn(runs)
    .flatMap((survivor) =>
      survivor.type === 'same object'
        ? `reused the same object after ${survivor.id} crashed, so any state in it survived: create it inside the closure`
        : [],
    )
    .slice(0, 1);

export function gapTexts({ nemesis }: Scenario, runs: Runs): string[] {
  const hasNetworkFaults = nemesis?.faults.some(({ kind }) => kind === 'partition' || kind === 'packet');
  const isOffline = hasNetworkFaults === true && runs.every(({ outcome }) => outcome.messages.sent === 0);
  return [
    ...lastingGapTexts(runs),
    ...(isOffline
      ? [
          "has sent no message that a fault could hit, since the test's own calls bypass the network: put the caller on a machine, or leave partition and packet out of faults",
        ]
      : []),
  ];
}
