/**
 * What makes the runs of a stall short. A stall only counts once clients have waited for minutes, and with heartbeats, that wait costs
 * far more than the rest of a run.
 */
import { isWarning } from '../../../check/verdict.ts';
import type { Outcome } from '../../run/outcome.ts';
import { scriptOf, withScript } from '../../run/plan.ts';
import { systemKindOf } from '../../scenario/kind.ts';
import { progressBoundUs, progressCheck } from '../../scenario/progress-bound.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { withoutRecovery, withRecoveryOf } from './reductions.ts';

/** The first short bound is this part of the real one, but it outlasts a few failovers and the usual retries. */
const [boundPart, failoversMin, boundUsMin] = [16, 3, 3_000_000];
/** Each further one is this many times as long. */
const growth = 4;

/** Bounds for `progress` with which the search saves most of each wait, the shortest first. */
export function shortBoundsUs({ checks, study }: Pick<Scenario, 'checks' | 'study'>): number[] {
  const realUs = progressBoundUs(checks) ?? 0;
  const firstUs = Math.max(
    Math.ceil(realUs / boundPart),
    failoversMin * (study?.failoverUs ?? 0),
    boundUsMin,
  );
  return [firstUs, growth * firstUs].filter((us) => 3 * us <= realUs);
}

/** Whether a recorded run of a cluster has failed by a stall, and has had to wait long for that verdict. */
export const isLongStall = (
  scenario: Scenario,
  { violations: [violation], record, study }: Outcome,
): boolean =>
  systemKindOf(scenario).hasShortRuns &&
  violation?.check === progressCheck &&
  !isWarning(violation) &&
  shortBoundsUs({ checks: record?.checks ?? [], ...(study && { study }) }).length > 0;

export const withBound = (plan: Scenario, boundUs: number): Scenario => ({
  ...plan,
  checks: plan.checks.map((check) =>
    check.name === progressCheck
      ? { ...check, options: { ...check.options, within: Math.ceil(boundUs / 1000) } }
      : check,
  ),
});

/** The first change to a plan. It also applies to the same plan with fewer settings. */
export type StallOpening = (plan: Scenario) => Scenario;

export const unchanged: StallOpening = (plan) => plan;

/**
 * Guesses that remove most of a stall at once, the boldest first. They leave it to the probes to show the stall, rather than to the
 * clients of the recovery phase.
 * @param boundUs a short bound
 */
export function openingsOf(boundUs: number, mayRetime: boolean): StallOpening[] {
  const failoverUs = Math.ceil(boundUs / failoversMin);
  const idle: StallOpening = (busy) => withScript(withoutRecovery(busy), busy.workload.script && []);
  const cuts: StallOpening[] = [
    ...(mayRetime ? [(long: Scenario) => withShorterGaps(idle(long), failoverUs)] : []),
    idle,
    withoutRecovery,
    // The stall may need operations that meet the end of a fault.
    (long) => withRecoveryOf(long, Math.min(long.recoveryUs, failoverUs)),
  ];
  // The final faults may cure the stall before the probes see it. Or else they cause it.
  const calm = cuts.map(
    (cut): StallOpening =>
      (whole) => ({ ...cut(whole), readBack: 'none' }),
  );
  return [...calm, ...cuts];
}

/** The plan in which no time without the beginning or end of a fault, and without an operation, is longer than `gapUsMax`. */
export function withShorterGaps(plan: Scenario, gapUsMax: number): Scenario {
  const { faults, durationUs } = plan;
  const timesUs = [
    0,
    durationUs,
    ...scriptOf(plan).map(({ atUs }) => atUs),
    ...faults.flatMap(({ atUs = 0, forUs = 0 }) => [atUs, atUs + forUs]),
  ].sort((left, right) => left - right);
  const moved = new Map([[0, 0]]);
  for (const [at, us] of timesUs.slice(1).entries())
    moved.set(us, moved.get(timesUs[at]!)! + Math.min(gapUsMax, us - timesUs[at]!));
  const to = (us: number) => moved.get(us)!;
  const shorter = {
    ...plan,
    durationUs: to(durationUs),
    faults: faults.map(({ atUs = 0, ...line }) => ({
      ...line,
      atUs: to(atUs),
      ...(line.forUs !== undefined && { forUs: to(atUs + line.forUs) - to(atUs) }),
    })),
  };
  return withScript(
    shorter,
    plan.workload.script?.map((operation) => ({ ...operation, atUs: to(operation.atUs) })),
  );
}
