/** Turns seeds into jobs, and collects their outcomes. */

import { availableParallelism } from 'node:os';
import {
  type Difference,
  judgeSweep,
  type NotShrunkReason,
  type Outcome,
  type RunSettings,
  type ShrinkBudget,
  type ShrinkProgress,
  type Shrunk,
  type Sweep,
  type Violation,
} from '../index.ts';
import type { Loaded } from '../load/load.ts';
import { hasLostService } from '../run/judging/reason.ts';
import { isComparedSerially } from '../scenario/serial.ts';
import { Branches } from '../search/branching.ts';
import { combinedCoverage } from '../search/coverage.ts';
import { avoiding, parseSeed } from '../search/seed.ts';
import { seedsToFailure } from '../search/seeds.ts';
import { hasOnlyWarnings, lacksEvidence } from '../search/sweep.ts';
import { hasTimings, timingSeeds } from '../search/timings.ts';
import type { Job, JobResult } from './job-data.ts';
import { SharedShrinkProgress } from './job-data.ts';
import { SpillFile } from './spill-file.ts';
import { type JobRunner, withWorkerPool } from './worker-pool.ts';

interface PoolOption {
  /** Runs the jobs, and is not closed. Default: temporary workers. */
  readonly pool?: JobRunner | undefined;
}

export interface SweepOptions extends PoolOption {
  readonly seeds: readonly string[];
  /** Further seeds, which run only if none of `seeds` has failed, and only until one of them does. */
  readonly reserve?: readonly string[];
  /** Further seeds, which run a few at a time for as long as the sweep is inconclusive for lack of evidence. */
  readonly forEvidence?: readonly string[];
  /** For a regression test: adds its other timings to the reserve. */
  readonly triesTimings?: boolean;
  /** Whether a failed run neither stops the sweep nor counts as the failure that the reserve looks for. Default: if it has only warnings. */
  isTolerated?(outcome: Outcome): boolean;
  /** With `model: self`: later seeds avoid the races that earlier ones have proven, and those run again without them. */
  readonly goesOn?: boolean;
  /** The number of workers, which does not affect the result. Default: one per processor. */
  readonly jobs?: number;
  /** Stop at the first seed that fails or uses a source of nondeterminism, in the order of the seeds. */
  readonly bail?: boolean;
  /** Stop after this many real milliseconds. */
  readonly budgetMs?: number | undefined;
  /** A run hangs if one event takes this much processor time, in milliseconds. */
  readonly watchdogMs?: number | undefined;
  readonly signal?: AbortSignal;
  /** Run every seed twice, with another seed in between, and compare the runs. By default, only the first seed runs twice. */
  readonly checkDeterminism?: boolean;
  /** Do not run even the first seed twice. */
  readonly runsOnce?: boolean;
  /** Measure what the runs exercise. Needs workers that have not loaded the protocol yet, so `pool` is not used. */
  readonly coverage?: boolean;
  /** The settings of every run. */
  readonly settings?: RunSettings;
  /** Whether other machines run the rest of the seeds; see `judgeSweep`. */
  readonly isPart?: boolean;
  /** Replaces the workers that run the seeds, or adds to what they do. */
  around?(runner: JobRunner): JobRunner;
  /**
   * Also run branches of the runs that have reached rare coverage points: up to one for every eight seeds, after the first 64. Which ones
   * depends on all of `seeds`, but not on the workers.
   */
  readonly branches?: boolean;
  /** Whether jobs report the functions that were called for the first time, for the use of `around`. */
  readonly findsCode?: boolean;
  /** Called as outcomes come in, in any order. */
  onOutcome?(outcome: Outcome, done: number, total: number): void;
}

/** The outcomes of a sweep and its verdict. */
export interface SweepResult extends Sweep {
  /** The seeds that behaved differently when they were run twice. */
  readonly nondeterministic: readonly ({ readonly seed: string } & Difference)[];
}

/** How many further seeds run before a sweep that lacks evidence is judged again. */
const evidenceSeeds = 4;
const seedsPerBranch = 8;
/** The size of the first round. Later rounds are larger, because workers are idle at the end of each. */
const roundSeedsMin = 64;
const roundSeedsMax = 4096;

/** The branches of a round depend on the results of the rounds before it. */
function* inRounds(seeds: readonly string[]): Generator<readonly string[]> {
  for (let from = 0; from < seeds.length; ) {
    const to = from + Math.min(roundSeedsMax, Math.max(roundSeedsMin, Math.floor(from / 4)));
    yield seeds.slice(from, to);
    from = to;
  }
}

/**
 * With `model: self`, the first seeds prove most races, which the others can then avoid. With `bail`, the very first goes ahead
 * alone: if it fails, further workers would have spent seconds on loading the programs in vain.
 */
function* afterFirstSeeds({ seeds, bail }: SweepOptions): Generator<readonly string[]> {
  const count = bail ? 1 : 2;
  yield seeds.slice(0, count);
  yield seeds.slice(count, 6);
  yield* inRounds(seeds.slice(6));
}

const withoutObserved = ({ observed: _, ...rest }: Outcome): Outcome => rest;

/** Whether `bail` stops at this outcome. */
export const endsSweep = (outcome: Outcome, isTolerated: (outcome: Outcome) => boolean): boolean =>
  (outcome.verdict === 'failed' && !isTolerated(outcome)) ||
  hasLostService(outcome.reasons) ||
  outcome.nondeterminismSource !== undefined ||
  outcome.unsupported !== undefined;

/**
 * Runs a scenario with many seeds and gives an overall verdict. Unlike `check`, it does not analyse or save failures. Unless you
 * set a budget or a signal, the result does not depend on the number of workers.
 *
 * @example
 * import { loadScenario, sweep } from 'skerry';
 *
 * const loading = await loadScenario('ledger.yaml');
 * if (loading.ok) console.log((await sweep(loading.loaded, { seeds: ['1', '2+priorities'] })).verdict);
 *
 * @throws Error if a worker cannot be started. A run that hangs or runs out of memory is reported as an outcome instead.
 */
export async function sweep(loaded: Loaded, options: SweepOptions): Promise<SweepResult> {
  const results: (JobResult | undefined)[] = [];
  const branches = options.branches ? new Branches() : undefined;
  const settings: RunSettings | undefined = branches
    ? { ...options.settings, observe: 'coverage-points' }
    : options.settings;
  const ending = new AbortController();
  const end = () => ending.abort();
  options.signal?.addEventListener('abort', end, { once: true });
  if (options.signal?.aborted) end();
  const timer = options.budgetMs === undefined ? undefined : setTimeout(end, options.budgetMs);
  let last = Number.POSITIVE_INFINITY;
  let total = options.seeds.length;
  let done = 0;
  let { bail } = options;
  const { scenario } = loaded;
  const { isTolerated = (outcome: Outcome) => hasOnlyWarnings(scenario, outcome) } = options;
  const avoided = new Set<string>();
  const spillFile = new SpillFile();
  const isLast = ({ outcome }: JobResult) =>
    (bail && endsSweep(outcome, isTolerated)) || hasLostService(outcome.reasons);
  const note = (index: number, result: JobResult) => {
    const outcome = branches === undefined ? result.outcome : withoutObserved(result.outcome);
    results[index] = { ...result, outcome: spillFile.add(outcome) };
    done += 1;
    options.onOutcome?.(outcome, done, total);
    if (isLast(result)) last = Math.min(last, index);
    // Earlier seeds are still running: one of them may fail, too.
    if (last < total - 1 && results.slice(0, last + 1).every((known) => known !== undefined)) end();
  };
  /** A round, and then again those of its seeds that have stopped at a race which they can avoid. */
  function* withRepetitions(round: readonly string[]): Generator<readonly string[]> {
    for (let seeds = round; seeds.length > 0; total += seeds.length) {
      const first = results.length;
      yield seeds;
      const stopped = (options.goesOn && last >= results.length ? results.slice(first) : [])
        .map((result) => result!.outcome)
        .filter(({ seed, toAvoid }) => toAvoid !== undefined && !parseSeed(seed).avoided.includes(toAvoid))
        .filter((outcome) => options.seeds.length > 1 || options.isPart || isTolerated(outcome));
      for (const { toAvoid } of stopped) avoided.add(toAvoid!);
      seeds = stopped.map(({ seed }) => seed);
    }
  }
  function* untilEvident(): Generator<readonly string[]> {
    const left = [...(options.forEvidence ?? [])];
    const outcomes = () => results.map((result) => result!.outcome);
    while (left.length > 0 && last >= results.length && lacksEvidence(scenario, outcomes())) {
      const seeds = left.splice(0, evidenceSeeds);
      total += seeds.length;
      yield seeds;
    }
  }
  function* rounds(): Generator<readonly string[]> {
    const { seeds, triesTimings } = options;
    if (isComparedSerially(scenario.workload))
      for (const round of afterFirstSeeds(options)) yield* withRepetitions(round);
    else yield* branches === undefined ? [seeds] : inRounds(seeds);
    yield* untilEvident();
    const tried = new Set<string>();
    while (
      results.length > 0 &&
      last >= results.length &&
      !results.some((result) => endsSweep(result!.outcome, isTolerated))
    ) {
      const timings =
        triesTimings && hasTimings(scenario)
          ? timingSeeds(
              scenario,
              results.map((result) => result!.outcome),
            )
          : [];
      const reserve = [...timings, ...(options.reserve ?? [])].filter(
        (seed) => !tried.has(seed) && tried.add(seed),
      );
      if (reserve.length === 0) return;
      bail = true;
      total += reserve.length;
      yield reserve;
    }
  }
  try {
    const job = (seed: string, index: number): Job => ({
      // It only changes between rounds, so it does not depend on the workers.
      seed: avoiding(seed, avoided),
      ...(settings && { settings }),
      ...(options.checkDeterminism
        ? { twice: 'after another' }
        : index === 0 && !options.runsOnce && { twice: 'at once' }),
      ...(options.coverage ? { coverage: true } : {}),
      ...(options.findsCode ? { findsCode: true } : {}),
    });
    await withWorkerPool(options.coverage ? undefined : options.pool, async (pool) => {
      const runner = options.around?.(pool) ?? pool;
      for (const given of rounds()) {
        const seeds = [...(branches?.take(Math.floor(given.length / seedsPerBranch)) ?? []), ...given];
        const first = results.length;
        const round: Outcome[] = [];
        for (const _ of seeds) results.push(undefined);
        total += seeds.length - given.length;
        const how = await runner.run(loaded, {
          jobs: seeds.map((seed, place) => job(seed, first + place)),
          workers: options.jobs ?? availableParallelism(),
          onResult: (place, result) => {
            if (branches !== undefined) round[place] = result.outcome;
            note(first + place, { ...result, outcome: withPlaces(result.outcome, loaded) });
          },
          isLast,
          isFollowedUp: ({ outcome }) => outcome.verdict === 'failed',
          signal: ending.signal,
          watchdogMs: options.watchdogMs,
        });
        if (how === 'aborted' || ending.signal.aborted) return;
        for (const outcome of round) branches?.add(outcome);
      }
    });
  } finally {
    clearTimeout(timer);
    options.signal?.removeEventListener('abort', end);
  }
  const kept = results.slice(0, last + 1).filter((result) => result !== undefined);
  const outcomes = kept.map(({ outcome }) => outcome);
  return {
    scenario: loaded.name,
    file: loaded.file,
    outcomes,
    ...judgeSweep(scenario, outcomes, { isPart: options.isPart }),
    ...(options.coverage && { coverage: combinedCoverage(kept.flatMap(({ coverage }) => coverage ?? [])) }),
    nondeterministic: kept.flatMap(({ outcome: { seed }, difference }) =>
      difference === undefined ? [] : [{ seed, ...difference }],
    ),
  };
}

/** Adds the file and line to the reasons of an outcome. Runs know the entries of a scenario, but not its file. */
function withPlaces(outcome: Outcome, { locate }: Loaded): Outcome {
  if (locate === undefined || outcome.reasons.length === 0) return outcome;
  const reasons = outcome.reasons.map((reason) => {
    if (reason.type !== 'check' || reason.path === undefined) return reason;
    const { file, line } = locate({ path: reason.path, code: 'syntax', message: reason.text });
    return { ...reason, where: [file, line ?? []].flat().join(':') };
  });
  return { ...outcome, reasons };
}

/** The first seed that fails: a pinned one, or one within the bound of the scenario's `expect`. Undefined if there is none. */
export async function findFailingSeed(loaded: Loaded, options: PoolOption = {}): Promise<string | undefined> {
  const [first, ...reserve] = seedsToFailure(loaded.scenario);
  const { outcomes } = await sweep(loaded, { ...options, seeds: [first!], reserve, triesTimings: true });
  return outcomes.find(({ verdict }) => verdict === 'failed')?.seed;
}

export type OneRunOptions = Pick<SweepOptions, 'pool' | 'watchdogMs'>;

/** Runs one seed and records everything. */
export async function runFully(
  loaded: Loaded,
  seed: string,
  options: Pick<RunSettings, 'replay' | 'untilUs'> & OneRunOptions = {},
): Promise<Outcome> {
  const { replay, untilUs } = options;
  const job: Job = {
    seed,
    settings: { record: 'full', ...(replay && { replay }), ...(untilUs !== undefined && { untilUs }) },
  };
  return (await runOne(loaded, job, options)).outcome;
}

export async function runOne(
  loaded: Loaded,
  job: Job,
  { pool, watchdogMs }: OneRunOptions,
): Promise<JobResult> {
  let result: JobResult | undefined;
  await withWorkerPool(pool, (workers) =>
    workers.run(loaded, {
      jobs: [job],
      workers: 1,
      onResult: (_, done) => {
        result = done;
      },
      throwsErrors: true,
      watchdogMs,
    }),
  );
  return result!;
}

/** The number of runs of a search that may hang or run out of memory. */
const abortedRunsMax = 2;

interface ShrinkFailureOptions extends PoolOption {
  /** The violation to shrink. Default: the first. */
  readonly focus?: Violation | undefined;
  readonly budget?: Partial<ShrinkBudget>;
  readonly onProgress?: (progress: ShrinkProgress) => void;
  /** Ends the search; the smallest failure so far is its result. */
  readonly signal?: AbortSignal | undefined;
}

export type ShrinkResult =
  | { readonly outcome: Outcome; readonly shrunk: Shrunk }
  | { readonly outcome: Outcome; readonly shrunk?: undefined; readonly reason: NotShrunkReason };

/**
 * Shrinks a seed's failure as far as the budget allows, then reruns the result to confirm that it fails with the same
 * fingerprint. If that is not possible, the result's `reason` explains why.
 *
 * `budget.wallMs` is in real milliseconds. To get the same result on every machine, limit the number of events instead.
 */
export async function shrinkFailure(
  loaded: Loaded,
  seed: string,
  options: ShrinkFailureOptions = {},
): Promise<ShrinkResult> {
  const { outcome, shrunk } = await shrinkSeed(loaded, seed, options);
  if (shrunk === undefined) {
    if (outcome.isAborted) return { outcome, reason: 'lost' };
    if (loaded.isRealTime) return { outcome, reason: 'real-time' };
    return { outcome, reason: outcome.verdict === 'failed' ? 'script-differs' : 'passes' };
  }
  const again = await runFully({ ...loaded, scenario: shrunk.scenario }, shrunk.seed, { pool: options.pool });
  if (again.fingerprint !== shrunk.outcome.fingerprint) return { outcome, reason: 'not-deterministic' };
  return { outcome, shrunk };
}

async function shrinkSeed(loaded: Loaded, seed: string, options: ShrinkFailureOptions): Promise<JobResult> {
  const { signal, focus, budget = {} } = options;
  const progress = new SharedShrinkProgress();
  const stop = () => progress.stop();
  signal?.addEventListener('abort', stop, { once: true });
  if (signal?.aborted) stop();
  const timer = setInterval(() => options.onProgress?.(progress.read()), 100);
  const abortedRuns: number[] = [];
  const job = { seed, shrink: { budget, focus, memory: progress.memory, abortedRuns } };
  try {
    for (;;) {
      const result = await runOne(loaded, job, options);
      const run = progress.read().runs;
      // A smaller run hung or ran out of memory. The search is repeated without it.
      if (!result.outcome.isAborted || run <= 1 || abortedRuns.length === abortedRunsMax) return result;
      abortedRuns.push(run);
    }
  } finally {
    clearInterval(timer);
    signal?.removeEventListener('abort', stop);
  }
}
