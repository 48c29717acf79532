/** Finds the accepted findings whose bugs are gone. If they stayed, they would accept those bugs when they come back. */

import type { AcceptedFinding, ReportedFinding } from '../../reports/result.ts';
import type { Outcome } from '../../sim/engine/run/outcome.ts';
import type { SweepFacts } from '../../sim/engine/search/sweep-result.ts';
import { planRequests, stepsOf } from '../../sim/http/requests/plan.ts';
import { selects } from '../../sim/http/requests/routes.ts';
import { near } from '../../sim/sandbox/modules/module-error.ts';
import type { AcceptedFindings } from '../../sim/sweep/findings/accepted-findings.ts';
import type { FindingSubject } from '../../sim/sweep/findings/subject.ts';
import { type RaceCoverage, raceCoveragesOf, resultsOf } from '../races/results.ts';
import type { WebScenario } from '../races/scenario.ts';
import { isLimited } from '../races/sweep.ts';

/**
 * The entries that should have shown in a sweep, whatever its seeds are, and have not. Not for a sweep with overrides, which may have
 * removed the cause of a bug for that sweep only.
 */
export function staleEntries(
  subject: FindingSubject & { readonly name: string },
  outcomes: readonly Outcome[],
  findings: readonly ReportedFinding[],
  acceptedFindings: AcceptedFindings | undefined,
): SweepFacts['stale'] {
  if (acceptedFindings === undefined || !hasTriedEverything(subject.scenario, outcomes)) return undefined;
  const occurred = findings.map(({ accepted, renamed }) => accepted ?? renamed?.entry);
  const stale = acceptedFindings.entries.filter(
    (entry) =>
      !occurred.includes(entry) &&
      acceptedFindings.isExpectedIn(entry, subject, subject.name) &&
      wasLookedFor(entry, subject.scenario, raceCoveragesOf(outcomes)),
  );
  return stale.length === 0
    ? undefined
    : { findings: stale.map(({ finding }) => finding), acceptedFindings: near(acceptedFindings.path) };
}

/** Whether all of the agenda has run and been decided, on engines that let transactions overlap. */
function hasTriedEverything(scenario: WebScenario, outcomes: readonly Outcome[]): boolean {
  const coverages = raceCoveragesOf(outcomes);
  const omissions = outcomes.flatMap((outcome) => resultsOf(outcome).notCompared ?? []);
  return (
    new Set(coverages.map(({ part }) => part)).size === coverages[0]?.parts &&
    !isLimited(scenario) &&
    scenario.workload.rounds === undefined &&
    scenario.expect.verdict === 'passed' &&
    Object.values(scenario.machines).every((spec) => spec.kind !== 'service' || spec.engine !== 'embedded') &&
    coverages.every(({ hidden }) => hidden === undefined) &&
    omissions.every(({ reason }) => reason !== 'unconfirmed')
  );
}

/**
 * For each kind of bug that only the agenda finds: whether a part has tried a request in the way that shows it. Other kinds, such as
 * crashes and hangs, may take a lucky seed.
 */
const searches: Readonly<Record<string, (coverage: RaceCoverage, f: string) => boolean>> = {
  'race condition': ({ collided }, f) => collided.flat().includes(f),
  deadlock: ({ collided }, f) => collided.flat().includes(f),
  'partial write': ({ injected }, f) => injected[f]?.some(({ by }) => by === 'kill') === true,
  'leftover file': ({ injected }, f) => injected[f]?.some(({ by }) => by === 'kill') === true,
  'error after a write': ({ writes }, f) => f in writes,
  'unsafe retry': ({ injected }, f) => f in injected,
  'cache stampede': ({ caches }, f) => f in caches,
};

function wasLookedFor(
  { kind = '', routes = [] }: AcceptedFinding,
  { workload }: WebScenario,
  coverages: readonly RaceCoverage[],
): boolean {
  const hasTried = Object.hasOwn(searches, kind) ? searches[kind] : undefined;
  if (hasTried === undefined || routes.length === 0 || workload.type !== 'http') return false;
  const steps = stepsOf(planRequests(workload.settings ?? {}));
  return routes.every((route) =>
    steps.some((step) => selects(route, step) && coverages.some((coverage) => hasTried(coverage, step.name))),
  );
}
