/** Combines the runs of a scenario into one verdict. */

import { combinedAvailability } from '../run/availability.ts';
import { median } from '../run/median.ts';
import { metricsOf } from '../run/metrics.ts';
import type { Medians, Outcome, Sweep } from '../run/outcome.ts';
import type { SweepReason } from '../run/reason.ts';
import type { Scenario } from '../scenario/index.ts';
import type { FaultKind } from '../world/spec.ts';

/** The number of seeds of a default run. It is enough to expect that everything rare has happened at least once. */
const rareSeedsMin = 20;

/**
 * A sweep is broken if any run is. Otherwise it is unknown if a run ended without a result, if more than a tenth of the
 * runs are unknown, if the median run did less than the scenario requires, or if a coverage point was never true or a
 * kind of fault never had an effect in as many seeds as a default run has. Otherwise it has held.
 * @param isPart whether other machines run the rest of the seeds: what all of them together must show is then not required
 */
export function judgeSweep(
  scenario: Scenario,
  outcomes: readonly Outcome[],
  isPart = false,
): Pick<Sweep, 'verdict' | 'expected' | 'reasons' | 'medians' | 'availability' | 'sometimes' | 'metrics'> {
  const medians = mediansOf(outcomes);
  const availability = combinedAvailability(outcomes);
  const sometimes = countSometimes(outcomes);
  const broken = outcomes.filter(({ verdict }) => verdict === 'failed');
  const lost = lostReasons(outcomes);
  const isDecided = broken.length + lost.length > 0 || isPart;
  const unknown = isDecided ? lost : unknownReasons(scenario, outcomes, medians, sometimes);
  const verdict = broken.length > 0 ? 'failed' : unknown.length > 0 ? 'inconclusive' : 'passed';
  const isStillMissing = isPart && verdict === 'passed';
  const unexpected = isStillMissing ? [] : unexpectedReasons(scenario, broken, verdict);
  return {
    verdict,
    expected:
      (verdict === scenario.expect.verdict || isStillMissing) && lost.length + unexpected.length === 0,
    reasons: [...unknown, ...unexpected],
    medians,
    ...(availability && { availability }),
    sometimes,
    metrics: metricsOf(outcomes),
  };
}

function lostReasons(outcomes: readonly Outcome[]): SweepReason[] {
  const lost = outcomes.filter(({ isLost, verdict }) => isLost && verdict === 'inconclusive');
  if (lost.length === 0) return [];
  const { seed, reasons } = lost[0]!;
  return [{ type: 'aborted-seeds', unknown: lost.length, seeds: outcomes.length, first: { seed, reasons } }];
}

function unknownReasons(
  scenario: Scenario,
  outcomes: readonly Outcome[],
  medians: Medians,
  sometimes: Readonly<Record<string, number>>,
): SweepReason[] {
  const seeds = outcomes.length;
  if (seeds === 0) return [{ type: 'no-seeds' }];
  const unknown = outcomes.filter((outcome) => outcome.verdict === 'inconclusive');
  if (unknown.length * 10 > seeds) {
    const { seed, reasons } = unknown[0]!;
    return [{ type: 'inconclusive-seeds', unknown: unknown.length, seeds, first: { seed, reasons } }];
  }
  const { operations, overlapping, faults } = scenario.atLeast;
  const required = { operations, overlapping: overlapping[0] / overlapping[1], faults };
  const neverTrue = Object.keys(sometimes).filter((check) => sometimes[check] === 0);
  return [
    ...(['operations', 'overlapping', 'faults'] as const)
      .filter((of) => medians[of] < required[of])
      .map((of): SweepReason => ({ type: 'too-few', of, median: medians[of], required: required[of] })),
    ...(seeds < rareSeedsMin ? [] : neverTrue).map(
      (check): SweepReason => ({ type: 'never-true', check, seeds }),
    ),
    ...(seeds < rareSeedsMin ? [] : idleKinds(scenario, outcomes)).map(
      (kind): SweepReason => ({ type: 'idle-nemesis', kind, seeds }),
    ),
  ];
}

/**
 * The kinds of faults that the nemesis never got to use. A wrong clock may have no effect, because many programs read none.
 */
function idleKinds({ nemesis, without = [] }: Scenario, outcomes: readonly Outcome[]): FaultKind[] {
  return (nemesis?.faults ?? [])
    .map(({ kind }) => kind)
    .filter(
      (kind) =>
        kind !== 'clock' &&
        !without.includes(kind) &&
        outcomes.every(({ faults }) => (faults[kind] ?? 0) === 0),
    );
}

function unexpectedReasons(
  { expect }: Scenario,
  broken: readonly Outcome[],
  verdict: Sweep['verdict'],
): SweepReason[] {
  if (expect.verdict === 'passed') return [];
  const { by: expected } = expect;
  if (verdict !== 'failed') return [{ type: 'not-broken', ...(expected !== undefined && { expected }) }];
  if (expected === undefined) return [];
  for (const { seed, violations } of broken) {
    const check = violations[0]!.check;
    if (check !== expected) return [{ type: 'other-check', seed, check, expected }];
  }
  return [];
}

function mediansOf(outcomes: readonly Outcome[]): Medians {
  return {
    operations: median(outcomes.map(({ operations }) => operations.ok)),
    overlapping: median(
      outcomes.map(({ operations }) =>
        operations.invoked === operations.fail
          ? 0
          : operations.overlapping / (operations.invoked - operations.fail),
      ),
    ),
    faults: median(
      outcomes.map(({ faults }) => Object.values(faults).reduce((sum, count) => sum + count, 0)),
    ),
    events: median(outcomes.map(({ events }) => events)),
    virtualUs: median(outcomes.map(({ virtualUs }) => virtualUs)),
  };
}

function countSometimes(outcomes: readonly Outcome[]): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const outcome of outcomes) {
    for (const [name, isTrue] of Object.entries(outcome.sometimes)) {
      counts[name] = (counts[name] ?? 0) + (isTrue ? 1 : 0);
    }
  }
  return counts;
}
