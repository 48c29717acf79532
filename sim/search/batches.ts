/** Decides which seeds a sweep runs next. The choice depends only on the batches before, and so never on the workers. */
import { hasLostService } from '../run/judging/reason.ts';
import type { Outcome } from '../run/outcome.ts';
import type { Scenario } from '../scenario/index.ts';
import { isComparedSerially } from '../scenario/serial.ts';
import type { Branches } from './branching.ts';
import { avoiding, parseSeed } from './seed.ts';
import { hasOnlyWarnings, lacksEvidence } from './sweep.ts';
import { hasTimings, timingSeeds } from './timings.ts';

/** The seeds of a sweep, and when it stops. */
export interface SeedPlan {
  readonly seeds: readonly string[];
  /** Further seeds, which run only if none of `seeds` has failed, and only until one of them does. */
  readonly reserve?: readonly string[];
  /** Further seeds, which run a few at a time for as long as the sweep is inconclusive for lack of evidence. */
  readonly forEvidence?: readonly string[];
  /** For a regression test: adds its other timings to the reserve. */
  readonly triesTimings?: boolean;
  /** Stop at the first seed that fails or uses a source of nondeterminism, in the order of the seeds. */
  readonly bail?: boolean;
  /** Whether a failed run neither stops the sweep nor counts as the failure that the reserve looks for. Default: if it has only warnings. */
  isTolerated?(outcome: Outcome): boolean;
  /**
   * With `model: self`: later seeds avoid the races that earlier ones have proven, and those earlier seeds run again, avoiding them
   * too.
   */
  readonly goesOn?: boolean;
  /** Whether other machines run the rest of the seeds; see `judgeSweep`. */
  readonly isPart?: boolean;
}

/** Seeds that may run at the same time. */
export interface Batch {
  readonly seeds: readonly string[];
  /** How many of them are in addition to the plan's `seeds`. */
  readonly added: number;
  /** Whether an outcome of this batch ends the sweep. */
  isLast(outcome: Outcome): boolean;
}

/** How many further seeds run before a sweep that lacks evidence is judged again. */
const evidenceSeeds = 4;
const seedsPerBranch = 8;
/** The size of the first batch. Later ones are larger, because workers are idle at the end of each. */
const batchSeedsMin = 64;
const batchSeedsMax = 4096;

/** Whether `bail` stops at this outcome. */
export const endsSweep = (outcome: Outcome, isTolerated: (outcome: Outcome) => boolean): boolean =>
  (outcome.verdict === 'failed' && !isTolerated(outcome)) ||
  hasLostService(outcome.reasons) ||
  outcome.nondeterminismSource !== undefined ||
  outcome.unsupported !== undefined;

/**
 * Yields the plan's seeds, then those for evidence, and then the reserve.
 * @param outcomes the caller appends those of each batch before it asks for the next one
 * @param branches adds branches of earlier runs to each batch
 */
export function* batchesOf(
  scenario: Scenario,
  plan: SeedPlan,
  outcomes: readonly Outcome[],
  branches?: Branches,
): Generator<Batch> {
  const { isTolerated = (outcome: Outcome) => hasOnlyWarnings(scenario, outcome) } = plan;
  const avoided = new Set<string>();
  const batch = (given: readonly string[], kind: 'planned' | 'added' | 'reserve'): Batch => {
    const seeds = [...(branches?.take(Math.floor(given.length / seedsPerBranch)) ?? []), ...given];
    const bails = plan.bail || kind === 'reserve';
    return {
      seeds: seeds.map((seed) => avoiding(seed, avoided)),
      added: seeds.length - (kind === 'planned' ? given.length : 0),
      isLast: (outcome) => (bails ? endsSweep(outcome, isTolerated) : hasLostService(outcome.reasons)),
    };
  };

  const isSerial = isComparedSerially(scenario.workload);
  for (const seeds of isSerial ? afterFirstSeeds(plan) : branches ? growing(plan.seeds) : [plan.seeds]) {
    let next = batch(seeds, 'planned');
    // A seed that has stopped at a race runs again, and avoids that race.
    while (next.seeds.length > 0) {
      yield next;
      const stopped = (isSerial && plan.goesOn ? outcomes.slice(-next.seeds.length) : [])
        .filter(({ seed, toAvoid }) => toAvoid !== undefined && !parseSeed(seed).avoided.includes(toAvoid))
        .filter((outcome) => plan.seeds.length > 1 || plan.isPart || isTolerated(outcome));
      for (const { toAvoid } of stopped) avoided.add(toAvoid!);
      next = batch(
        stopped.map(({ seed }) => seed),
        'added',
      );
    }
  }

  const forEvidence = [...(plan.forEvidence ?? [])];
  while (forEvidence.length > 0 && lacksEvidence(scenario, outcomes))
    yield batch(forEvidence.splice(0, evidenceSeeds), 'added');

  const tried = new Set<string>();
  while (outcomes.length > 0 && !outcomes.some((outcome) => endsSweep(outcome, isTolerated))) {
    const timings = plan.triesTimings && hasTimings(scenario) ? timingSeeds(scenario, outcomes) : [];
    const reserve = [...new Set([...timings, ...(plan.reserve ?? [])])].filter((seed) => !tried.has(seed));
    if (reserve.length === 0) return;
    for (const seed of reserve) tried.add(seed);
    yield batch(reserve, 'reserve');
  }
}

function* growing(seeds: readonly string[]): Generator<readonly string[]> {
  for (let from = 0; from < seeds.length; ) {
    const to = from + Math.min(batchSeedsMax, Math.max(batchSeedsMin, Math.floor(from / 4)));
    yield seeds.slice(from, to);
    from = to;
  }
}

/**
 * With `model: self`, the first seeds prove most races, which the others can then avoid. With `bail`, the very first seed runs alone:
 * if it fails, other workers would have wasted seconds loading the programs.
 */
function afterFirstSeeds({ seeds, bail }: SeedPlan): (readonly string[])[] {
  const count = bail ? 1 : 2;
  return [seeds.slice(0, count), seeds.slice(count, 6), ...growing(seeds.slice(6))];
}
