/** Decides which seeds a sweep runs next. The choice depends only on the batches before, and so never on the workers. */

import type { Outcome } from '../run/outcome.ts';
import type { Scenario } from '../scenario/index.ts';
import { hasBrokenClient, hasLostDatabase, lacksMethod } from '../verdict/reason.ts';
import type { Branches } from './branches.ts';
import { seedsForEffort } from './effort.ts';
import type { AskedSeeds, Searchable, SeedBatch } from './method.ts';
import { methodOf } from './method.ts';
import { onlyRepeatsWrongData } from './repetition.ts';
import { withSingleFaults } from './single-fault-phase.ts';
import { calmSeedsAfter } from './strategies/calm.ts';
import { hasOnlyWarnings, judgeSweep, lacksEvidence, reasonsOfRuns } from './sweep.ts';
import type { SweepFacts } from './sweep-result.ts';
import { hasTimings, timingSeeds } from './timings.ts';

/** The seeds of a sweep, and when it stops. */
export interface WantedSeeds {
  readonly seeds: readonly string[];
  /** Further seeds, which run only if none of `seeds` has failed, and only until one of them does. */
  readonly reserve?: readonly string[];
  /** Further seeds, which run a few at a time for as long as the sweep is inconclusive for lack of evidence. */
  readonly forEvidence?: readonly string[];
  /** Tells that, if not all outcomes count, or more than outcomes do. */
  lacksEvidence?(facts: SweepFacts): boolean;
  /** Further seeds run until all have done this much work, unless the sweep is inconclusive or only repeats a failure; see `effortDefault`. */
  readonly effort?: number | undefined;
  /** Whether a failure may turn out to be an accepted one. The search then goes on however often that occurs. */
  readonly isExhaustive?: boolean;
  /** Called before and after each batch of `effort`, with the number of seeds that the whole sweep is then expected to have. */
  onEstimate?(seeds: number): void;
  /** For a regression test: adds its other timings to the reserve. */
  readonly triesTimings?: boolean;
  /** Stop at the first seed that fails or uses a source of nondeterminism, in the order of the seeds. */
  readonly bail?: boolean;
  /** Stop at the first seed that fails. Unlike `bail`, this goes on after a run that was unsupported or not deterministic. */
  readonly untilFailure?: boolean;
  /** Whether a failed run neither stops the sweep nor counts as the failure that the reserve looks for. Default: if it has only warnings. */
  isTolerated?(outcome: Outcome): boolean;
  /** The seeds of all shards, and this one. The search method may replace them with its own. Without this, only `seeds` run. */
  readonly whole?: AskedSeeds | undefined;
  /** Whether a single seed is only one call of a property, and so was not asked for by name. */
  readonly isOneOfMany?: boolean;
  /** Whether other machines run the rest of the seeds; see `judgeSweep`. */
  readonly isPart?: boolean;
}

/** How many further seeds run before a sweep that lacks evidence is judged again. */
const evidenceSeeds = 4;
/** A batch is at most this many times the runs so far, because the lengths of runs vary widely. */
const effortGrowth = 4;
/** At most one run in so many is a branch. */
const runsPerBranch = 3;
/**
 * Branches can only follow the near misses of earlier batches, so those are small at first. Later ones are larger, because workers are idle
 * at the end of each. A sweep of few seeds is not divided, and so gets no branches.
 */
const batchSeeds = { min: 32, max: 4096, undivided: 100 };
/** A batch has one seed for so many runs before it. */
const runsPerBatchSeed = 8;

/** Whether a sweep with these rules stops at an outcome. */
export function endsSweep(scenario: Scenario, wanted: Omit<WantedSeeds, 'seeds'>, outcome: Outcome): boolean {
  if ([hasLostDatabase, hasBrokenClient, lacksMethod].some((has) => has(outcome.reasons))) return true;
  // Further timings of a regression test would each wait as long for a system that does not serve.
  if (scenario.regression && outcome.reasons.some(({ type }) => type === 'unanswered-probes')) return true;
  if (wanted.bail && (outcome.nondeterminismSource ?? outcome.unsupported) !== undefined) return true;
  const stopsAtFailure = wanted.bail === true || wanted.untilFailure === true;
  return stopsAtFailure && outcome.verdict === 'failed' && !isToleratedBy(scenario, wanted, outcome);
}

/** The rules for the seeds of an effort. Even without `bail`, these stop at a run that is unsupported or not deterministic. */
export const rulesOfEffort = <Rules extends Omit<WantedSeeds, 'seeds'>>(wanted: Rules): Rules =>
  wanted.bail ? wanted : { ...wanted, bail: true, isTolerated: () => true };

export const isToleratedBy = (
  scenario: Scenario,
  wanted: Pick<WantedSeeds, 'isTolerated'>,
  outcome: Outcome,
): boolean => wanted.isTolerated?.(outcome) ?? hasOnlyWarnings(scenario, outcome);

/**
 * Yields the seeds of single faults, the wanted ones, then those for evidence and for its effort, calm ones if a warning calls for them, and
 * then the reserve.
 * @param outcomes the caller appends those of each batch before it asks for the next one
 * @param branches adds branches of earlier runs to each batch
 */
export function* batchesOf(
  searched: Searchable,
  wanted: WantedSeeds,
  outcomes: readonly Outcome[],
  branches?: Branches,
): Generator<SeedBatch> {
  const { scenario } = searched;
  const bailing = { ...wanted, bail: true };
  const ofMethod = methodOf(searched).chooser;
  if (ofMethod !== undefined && wanted.whole !== undefined)
    return yield* ofMethod.batches(wanted.whole, outcomes, {
      stopsAt: (outcome) => endsSweep(scenario, wanted, outcome),
      mayBail: wanted.bail === true,
      takesAnyFailure: wanted.untilFailure === true,
    });
  const batch = (seeds: readonly string[], rules = wanted): SeedBatch => ({
    seeds,
    isLast: (outcome) => endsSweep(scenario, rules, outcome),
  });
  const batchSize = () =>
    Math.min(batchSeeds.max, Math.max(batchSeeds.min, Math.floor(outcomes.length / runsPerBatchSeed)));
  /** Runs all of these seeds, and branches in addition. */
  function* withBranches(seeds: readonly string[], rules = wanted): Generator<SeedBatch> {
    if (branches === undefined || seeds.length <= batchSeeds.undivided) {
      if (seeds.length > 0) yield batch(seeds, rules);
      return;
    }
    for (let from = 0; from < seeds.length;) {
      const some = seeds.slice(from, from + batchSize());
      from += some.length;
      yield batch([...branches.take(Math.floor(some.length / (runsPerBranch - 1))), ...some], rules);
    }
  }

  const begun = new Set<string>();
  /** Runs the seeds that are due, and then those that their outcomes have made due. */
  function* untilNoneIsDue(due: () => readonly string[], run: (seeds: string[]) => Iterable<SeedBatch>) {
    for (;;) {
      const seeds = due().filter((seed) => !begun.has(seed));
      if (seeds.length === 0) return;
      for (const seed of seeds) begun.add(seed);
      yield* run(seeds);
    }
  }
  yield* untilNoneIsDue(
    () => withSingleFaults(scenario, wanted, outcomes).single,
    (seeds) => [batch(seeds)],
  );
  yield* untilNoneIsDue(() => dueSeeds(searched, wanted, outcomes), withBranches);

  const forEvidence = [...(wanted.forEvidence ?? [])];
  const areTolerated = () =>
    outcomes.every((outcome) => outcome.verdict !== 'failed' || isToleratedBy(scenario, wanted, outcome));
  const lacks = wanted.lacksEvidence ?? ((facts) => lacksEvidence(searched, outcomes, facts));
  while (forEvidence.length > 0 && lacks({ areTolerated: areTolerated() }))
    yield batch(forEvidence.splice(0, evidenceSeeds));

  const hasEnded = (rules: WantedSeeds = bailing) =>
    outcomes.some((outcome) => endsSweep(scenario, rules, outcome));
  const further = rulesOfEffort(wanted);
  // One failure must not hide another, so a sweep that has failed goes on, however little else its runs have shown.
  const isWorthGoingOn = () =>
    areTolerated() ? maySearchOn(searched, outcomes) : wanted.isExhaustive || !onlyRepeatsWrongData(outcomes);
  while (wanted.effort !== undefined) {
    const isSearching = !hasEnded(further) && isWorthGoingOn();
    const seeds = isSearching ? seedsForEffort(scenario, wanted.effort, outcomes) : [];
    wanted.onEstimate?.(outcomes.length + seeds.length);
    if (seeds.length === 0) break;
    // Branches count towards the effort, so they take the place of seeds.
    const size = Math.min(
      seeds.length,
      branches ? Math.ceil(1.5 * batchSize()) : effortGrowth * outcomes.length,
    );
    const taken = branches?.take(Math.floor(size / runsPerBranch)) ?? [];
    yield batch([...taken, ...seeds.slice(0, size - taken.length)], further);
  }

  // Somebody who asks for one seed wants only that run, and a scenario with an expectation describes particular faults.
  const isSearch =
    (outcomes.length > 1 || wanted.isOneOfMany) &&
    !scenario.regression &&
    scenario.expect.verdict === 'passed';
  if (isSearch && !hasEnded(wanted))
    yield* untilNoneIsDue(
      () => calmSeedsAfter(outcomes),
      (seeds) => [batch(seeds)],
    );

  const tried = new Set<string>();
  while (outcomes.length > 0 && !hasEnded()) {
    const timings = wanted.triesTimings && hasTimings(scenario) ? timingSeeds(searched, outcomes) : [];
    const reserve = [...new Set([...timings, ...(wanted.reserve ?? [])])].filter((seed) => !tried.has(seed));
    if (reserve.length === 0) return;
    for (const seed of reserve) tried.add(seed);
    yield* withBranches(reserve, bailing);
  }
}

/** Whether a sweep has passed so far. A sometimes assertion that has not been reached, or a few undecided runs, are a reason to search on, not to stop. */
function maySearchOn(searched: Searchable, outcomes: readonly Outcome[]): boolean {
  const { verdict, reasons } = judgeSweep(searched, outcomes, { areTolerated: true });
  if (verdict !== 'inconclusive') return verdict === 'passed';
  const undecided = outcomes.filter((outcome) => outcome.verdict === 'inconclusive').length;
  return (
    reasonsOfRuns(reasons).every(({ type }) => type === 'never-true') ||
    (undecided > 0 && 4 * undecided < outcomes.length)
  );
}

/** The seeds that a sweep must run to be complete, as far as its outcomes tell. */
export function dueSeeds(
  searched: Searchable,
  { seeds, whole, effort }: Pick<WantedSeeds, 'seeds' | 'whole' | 'effort'>,
  outcomes: readonly Outcome[],
): readonly string[] {
  const { chooser, ownSeeds = [] } = methodOf(searched);
  if (whole === undefined) return seeds;
  if (chooser !== undefined) return chooser.due(whole, outcomes);
  const { single, others } = withSingleFaults(searched.scenario, { seeds, whole, effort }, outcomes);
  const first = [...single, ...((whole.shard?.index ?? 1) === 1 ? ownSeeds : [])];
  return first.length > 0 ? [...new Set([...first, ...others])] : seeds;
}

export const finishedAmong = (outcomes: readonly Outcome[]): Outcome[] =>
  outcomes.filter(({ isCutShort }) => !isCutShort);
