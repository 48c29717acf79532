/** Combines the runs of a scenario into one verdict. */

import { distinctBy } from '../../check/collections.ts';
import { causeOf, isTolerated } from '../run/judging/causes.ts';
import type { Outcome } from '../run/outcome.ts';
import { guaranteesIn, knownBugsIn } from '../scenario/guarantees.ts';
import type { Scenario } from '../scenario/index.ts';
import { systemKindOf } from '../scenario/kind.ts';
import { isMaelstromNode, protocolsOf } from '../scenario/machines/spec.ts';
import { isOpen } from '../scenario/open.ts';
import { isOnlyTried } from '../scenario/scenario.ts';
import { hasBrokenClient, hasLostDatabase, mayHideViolation } from '../verdict/reason.ts';
import { checkTotalsOf } from './check-totals.ts';
import { triedGuarantees } from './guarantees.ts';
import type { Searchable } from './method.ts';
import { methodOf } from './method.ts';
import { neverJudged, reportedIn, unsentOperations, unusedChecks } from './offers.ts';
import { combinedAvailability, median, metricsOf } from './statistics.ts';
import type { Medians, Sweep, SweepFacts, SweepReason } from './sweep-result.ts';
import { isFaultless } from './timings.ts';
import { hadFaults, unproven } from './unproven.ts';

/** So many seeds are enough to expect that everything rare has happened at least once. */
const rareSeedsMin = 20;

export const hasOnlyWarnings = (scenario: Scenario, { violations }: Outcome): boolean =>
  violations.every((violation) => isTolerated(scenario, violation));

/**
 * A sweep has failed if any run has, with more than warnings. Otherwise it is inconclusive if:
 * - a run that could hide a violation was not judged, for example because it exceeded a limit;
 * - its scenario does not say what the system guarantees;
 * - a plug-in knows of something that it has left `untested`;
 * - a test has `doubts`;
 * - it has shown that an accepted bug is gone;
 * - too few runs had anything to judge (`haveSeenTooLittle`), or the median run did less than the scenario requires (`busyRunsMin`);
 * - together they do not show that the system works (`unproven`);
 * - a check was never decided, or has got its facts and never had anything to judge, or no check had a subject;
 * - it asks for random faults, and no fault had an effect;
 * - it has at least 20 seeds, and a sometimes assertion was never true.
 *
 * Otherwise it has passed.
 */
export function judgeSweep(
  searched: Searchable,
  outcomes: readonly Outcome[],
  facts: SweepFacts = {},
): Pick<
  Sweep,
  | 'verdict'
  | 'checks'
  | 'expected'
  | 'reasons'
  | 'medians'
  | 'availability'
  | 'sometimes'
  | 'metrics'
  | 'unusedChecks'
  | 'unsentOperations'
  | 'notGuaranteed'
  | 'knownBugs'
  | 'guarantees'
> {
  const { scenario } = searched;
  const { isPart = false, areTolerated = false, isInterrupted = false, stale, doubts = [] } = facts;
  const method = methodOf(searched);
  const medians = mediansOf(outcomes);
  const checks = checkTotalsOf(outcomes);
  const availability = combinedAvailability(outcomes);
  const sometimes = countSometimes(outcomes);
  const unused = unusedChecks(searched, outcomes);
  const unsent = unsentOperations(searched, outcomes);
  const { notGuaranteed } = guaranteesIn(scenario, searched.catalogue);
  const knownBugs = knownBugsIn(scenario, searched.catalogue);
  const guarantees = triedGuarantees(searched, outcomes);
  const ended = outcomes.filter(
    (outcome) => outcome.verdict === 'failed' && !hasOnlyWarnings(scenario, outcome),
  );
  const failed = areTolerated ? [] : ended;
  const aborted = abortedReasons(outcomes);
  if ((isInterrupted || method.isUnfinished?.(outcomes)) && failed.length === 0)
    aborted.push({ type: 'interrupted' });
  const isDecided = failed.length + aborted.length > 0 || isPart;
  // A method that makes its own scripts goes on after a finding.
  const endedEarly = ended.filter((outcome) => method.scriptFor(outcome) === undefined);
  const inconclusive: SweepReason[] = isDecided
    ? [...aborted]
    : [
        ...searched.catalogue.plugins.flatMap((plugin) => plugin.untested?.(outcomes, facts) ?? []),
        ...withLikelyCause(
          withDoubts(inconclusiveReasons(searched, outcomes, { medians, sometimes, checks }), doubts),
          outcomes,
          endedEarly,
        ),
        ...(stale === undefined ? [] : [{ type: 'stale-acceptance' as const, ...stale }]),
      ];
  // Not even a shard may pass while a guarantee that it has only tried is broken.
  if (guarantees.length > 0 && failed.length === 0) inconclusive.push({ type: 'unknown-guarantee' });
  const verdict = failed.length > 0 ? 'failed' : inconclusive.length > 0 ? 'inconclusive' : 'passed';
  const isStillMissing = isPart && verdict === 'passed';
  const unexpected = isStillMissing ? [] : unexpectedReasons(scenario, failed, verdict);
  return {
    verdict,
    expected:
      (verdict === scenario.expect.verdict || isStillMissing) && aborted.length + unexpected.length === 0,
    reasons: [...inconclusive, ...unexpected],
    checks,
    medians,
    ...(availability && { availability }),
    sometimes,
    metrics: metricsOf(outcomes),
    ...(unused.length > 0 && { unusedChecks: unused }),
    ...(unsent.length > 0 && { unsentOperations: unsent }),
    ...(notGuaranteed && { notGuaranteed }),
    ...(knownBugs.length > 0 && { knownBugs }),
    ...(guarantees.length > 0 && { guarantees }),
  };
}

/** The reasons that other runs could remove, unlike a scenario that names no guarantee. */
export const reasonsOfRuns = (reasons: readonly SweepReason[]): SweepReason[] =>
  reasons.filter(({ type }) => type !== 'unknown-guarantee');

/** Whether a sweep is inconclusive only because something has not happened yet, so that further seeds may decide it. */
export function lacksEvidence(
  searched: Searchable,
  outcomes: readonly Outcome[],
  facts: SweepFacts = {},
): boolean {
  const { verdict, reasons } = judgeSweep(searched, outcomes, facts);
  const reported = reportedIn(outcomes);
  const mayBeChance = ({ type }: SweepReason) =>
    type === 'inconclusive-seeds'
      ? outcomes.every((outcome) => isUneventful(outcome) || hasSeenTooLittle(outcome, reported))
      : [
          'too-few',
          'never-true',
          'never-judged',
          'idle-nemesis',
          'never-succeeded',
          'never-read',
          'never-decided',
          'early-faults',
          'idle-roles',
          'ended-at-finding',
          'cut-short',
        ].includes(type);
  const open = reasonsOfRuns(reasons);
  return verdict === 'inconclusive' && open.length > 0 && open.every(mayBeChance);
}

/** A doubt takes the place of a reason of its type, and explains why no run is left. */
const withDoubts = (reasons: SweepReason[], doubts: readonly SweepReason[]): SweepReason[] => [
  ...reasons.filter(({ type }) => doubts.every((doubt) => type !== doubt.type && type !== 'no-seeds')),
  ...doubts,
];

/** Runs that end at an accepted finding have no chance to show much. If most did, that is why the sweep has shown too little. */
function withLikelyCause(
  reasons: SweepReason[],
  outcomes: readonly Outcome[],
  endedEarly: readonly Outcome[],
): SweepReason[] {
  if (reasons.length === 0 || 2 * endedEarly.length <= outcomes.length) return reasons;
  const findings = distinctBy(endedEarly.map(({ violations }) => causeOf(violations[0]!).name));
  return [
    { type: 'ended-at-finding', findings, ended: endedEarly.length, seeds: outcomes.length },
    ...reasons.filter(({ type }) => type !== 'ended-at-finding'),
  ];
}

function abortedReasons(outcomes: readonly Outcome[]): SweepReason[] {
  const aborted = outcomes.filter(
    ({ isAborted, verdict, reasons }) =>
      (isAborted || hasLostDatabase(reasons) || hasBrokenClient(reasons)) && verdict === 'inconclusive',
  );
  if (aborted.length === 0) return [];
  const { seed, reasons } = aborted[0]!;
  return [
    { type: 'aborted-seeds', inconclusive: aborted.length, seeds: outcomes.length, first: { seed, reasons } },
  ];
}

function inconclusiveReasons(
  searched: Searchable,
  outcomes: readonly Outcome[],
  { medians, sometimes, checks }: Pick<Sweep, 'medians' | 'sometimes' | 'checks'>,
): SweepReason[] {
  const { scenario } = searched;
  const method = methodOf(searched);
  const seeds = outcomes.length;
  if (seeds === 0) return [{ type: 'no-seeds' }];
  const inconclusive = outcomes.map(withoutFindings).filter((outcome) => outcome.verdict === 'inconclusive');
  const notShown = unproven(searched, outcomes);
  const reported = reportedIn(outcomes);
  const unjudged = inconclusive.find(
    (outcome) => isUnjudged(outcome, reported) || method.isShare(outcome.seed),
  );
  const isFew = seeds < rareSeedsMin;
  if (unjudged !== undefined || haveSeenTooLittle(inconclusive, outcomes, scenario)) {
    const { seed, reasons } = unjudged ?? inconclusive[0]!;
    return [
      { type: 'inconclusive-seeds', inconclusive: inconclusive.length, seeds, first: { seed, reasons } },
      // Runs that ended early had no chance to show anything.
      ...(reasons.every(({ type }) => ['no-operations', 'check', 'unanswered-probes'].includes(type))
        ? notShown
        : []),
    ];
  }
  const { operations, overlapping, faults } = scenario.atLeast;
  // The default of one operation does not apply to a workload that has none.
  const isWaived = operations === 1 && outcomes.every((outcome) => outcome.operations.invoked === 0);
  const required = {
    operations: isWaived ? 0 : operations,
    overlapping: overlapping[0] / overlapping[1],
    faults,
  };
  const busyMin = busyRunsMin(scenario, seeds);
  const neverTrue = Object.keys(sometimes).filter((check) => sometimes[check] === 0);
  return [
    ...notShown,
    ...(notShown.length > 0 || seeds === 1 || scenario.regression !== undefined
      ? []
      : [...neverDecided(scenario, checks), ...withoutSubject(scenario, checks)]),
    ...(notShown.length > 0 || seeds === 1 ? [] : neverJudged(searched, outcomes)),
    ...(['operations', 'overlapping', 'faults'] as const)
      .filter(
        (of) =>
          medians[of] < required[of] &&
          outcomes.filter((outcome) => mediansOf([outcome])[of] >= required[of]).length < busyMin,
      )
      .map((of): SweepReason => ({ type: 'too-few', of, median: medians[of], required: required[of] })),
    ...(isFew ? [] : neverTrue).map((check): SweepReason => ({ type: 'never-true', check, seeds })),
    // One seed asks for one particular run, and a few runs of an application are too slow to be followed by more.
    ...(seeds === 1 || (isFew && !systemKindOf(scenario).hasShortRuns) || outcomes.some(hadFaults)
      ? []
      : idleFaultsOf(scenario, seeds)),
  ];
}

/** How many runs that meet `atLeast` make up for a median that does not. */
function busyRunsMin(scenario: Scenario, seeds: number): number {
  // Most runs of a drawn length are short on purpose.
  if (seeds < rareSeedsMin || isOpen(scenario, 'duration')) return 1;
  // Drawn settings and aimed faults starve the system in most runs, also on purpose.
  return isOpen(scenario) ? seeds / 10 : Infinity;
}

/**
 * Whether too few runs had anything to judge. Uneventful runs are normal, as long as another one has passed. A check may have seen too
 * little in a tenth of the runs, or in half of them if their length is drawn, since most are then short on purpose.
 */
function haveSeenTooLittle(
  inconclusive: readonly Outcome[],
  all: readonly Outcome[],
  scenario: Scenario,
): boolean {
  const seeds = all.length;
  // Many timings of a regression test miss the moment at which its check has something to judge. A run without its faults shows nothing of its bug.
  if (scenario.regression !== undefined) {
    const judged =
      all.filter((outcome) => !isFaultless(outcome)).length -
      inconclusive.filter((outcome) => !isFaultless(outcome)).length;
    return inconclusive.length > 0 && judged === 0;
  }
  const eventful = inconclusive.filter((outcome) => !isUneventful(outcome));
  return inconclusive.length === seeds || eventful.length * (isOpen(scenario, 'duration') ? 2 : 10) > seeds;
}

/** Whether a run has done things that were not judged; see `mayHideViolation`. */
export const isUnjudged = ({ reasons }: Outcome, reported?: ReadonlySet<string>): boolean =>
  reasons.some((reason) => mayHideViolation(reason, reported));

/** An accepted finding does not answer for the other checks of its run, unless it has ended the run before them. */
function withoutFindings(outcome: Outcome): Outcome {
  if (outcome.violations.length === 0) return outcome;
  const reasons = Object.values(outcome.checks).flatMap((result) =>
    result.is === 'undecided' && result.why.type === 'check' && mayHideViolation(result.why)
      ? result.why
      : [],
  );
  return reasons.length === 0 ? outcome : { ...outcome, verdict: 'inconclusive', reasons };
}

/** The checks that were undecided in some runs, and decided in none. */
const neverDecided = (scenario: Scenario, totals: Sweep['checks']): SweepReason[] =>
  Object.entries(totals).flatMap(([check, { seeds }]) =>
    seeds.undecided && !(seeds.held ?? seeds.violated ?? seeds.exempt) && !isOnlyTried(check, scenario)
      ? { type: 'never-decided', check }
      : [],
  );

/** A pass would say nothing if all the checks that were chosen for a scenario lacked what they are about. */
function withoutSubject({ standbyChecks }: Scenario, totals: Sweep['checks']): SweepReason[] {
  const checks = Object.keys(totals);
  const areIdle = Object.values(totals).every(({ seeds }) => Object.keys(seeds).join() === 'no-subject');
  // Only a scenario with the default checks has others on standby.
  return checks.length > 0 && areIdle && standbyChecks === undefined ? [{ type: 'no-subject', checks }] : [];
}

/** Whether a run is inconclusive only because a check had too little to judge. */
const hasSeenTooLittle = (outcome: Outcome, reported: ReadonlySet<string>): boolean =>
  outcome.reasons.every(({ type }) => type === 'check' || type === 'missing-facts') &&
  !isUnjudged(outcome, reported);

const isUneventful = ({ reasons }: Outcome): boolean =>
  reasons.every(({ type }) => type === 'idle-fault' || type === 'no-operations');

/** What is wrong if no fault has had an effect in so many runs: nothing, unless the scenario has random faults. */
export function idleFaultsOf({ nemesis, machines, without = [] }: Scenario, seeds: number): SweepReason[] {
  // In Maelstrom's exercises, to need no messages between nodes is the best way to survive partitions.
  const exempt = protocolsOf(machines).some(isMaelstromNode) ? [...without, 'partition'] : without;
  const kinds = distinctBy((nemesis?.faults ?? []).map(({ kind }) => kind)).filter(
    (kind) => !exempt.includes(kind),
  );
  return kinds.length === 0 ? [] : [{ type: 'idle-nemesis', kinds, seeds }];
}

function unexpectedReasons(
  { expect }: Scenario,
  failed: readonly Outcome[],
  verdict: Sweep['verdict'],
): SweepReason[] {
  if (expect.verdict === 'passed') return [];
  const { by: expected } = expect;
  if (verdict !== 'failed') return [{ type: 'not-failed', ...(expected !== undefined && { expected }) }];
  if (expected === undefined) return [];
  for (const { seed, violations } of failed) {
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
