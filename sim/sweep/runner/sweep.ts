/** Searches a scenario with seeds that run as jobs, usually in workers. */

import { availableParallelism } from 'node:os';
import {
  type Difference,
  judgeSweep,
  type Outcome,
  type RunSettings,
  type Sweep,
} from '../../engine/index.ts';
import { endsSweep, type WantedSeeds } from '../../engine/search/batches.ts';
import { Branches } from '../../engine/search/branches.ts';
import { combinedCoverage } from '../../engine/search/coverage.ts';
import { methodOf, type SeedBatch } from '../../engine/search/method.ts';
import { seedsToFailure } from '../../engine/search/seeds.ts';
import { median } from '../../engine/search/statistics.ts';
import { hasLostDatabase } from '../../engine/verdict/reason.ts';
import type { Loaded } from '../load/load.ts';
import { FailuresInOrder } from './failures-in-order.ts';
import type { Job, JobResult, RunJob } from './job-data.ts';
import { withKnownResults } from './known-results.ts';
import { differencesIn, search, type Venue } from './loop.ts';
import { type OneRunOptions, runUntil } from './one-run.ts';
import { SpillFile } from './spill-file.ts';
import { borrowedOrNew, type JobRunner } from './worker-pool.ts';

/** What each run of a sweep does besides running its seed. */
interface JobOptions {
  /** Run every seed twice, with another seed in between, and compare the runs. By default, only one seed runs twice. */
  readonly checkDeterminism?: boolean;
  /** Do not run any seed twice. */
  readonly runsOnce?: boolean;
  /**
   * Measure what the runs exercise, or only the `lines` that they execute. Needs workers that have not loaded the protocol yet, so `pool`
   * is not used.
   */
  readonly coverage?: boolean | 'lines';
  /** Whether a part of an agenda ends at its first finding that damages data. */
  readonly stopsAtDamage?: boolean;
  /** Whether it tries all schedules of requests in which it has found a bug. */
  readonly isExhaustive?: boolean;
  /** The settings of every run. */
  readonly settings?: RunSettings;
  /**
   * Also return to the near misses of earlier runs, if there are more than 100 seeds or an `effort`. That adds up to one run for every two
   * seeds. Which ones depends on all of `seeds`, but not on the workers.
   */
  readonly branches?: boolean;
  /** Whether jobs report the functions that were called for the first time, for the use of `around`. */
  readonly findsCode?: boolean;
}

export interface SweepOptions extends WantedSeeds, JobOptions, OneRunOptions {
  /** The number of workers, which does not affect the result. Default: one per processor. */
  readonly jobs?: number;
  /** The seeds of saved failures, which are tried first. One that passes only counts if the sweep comes to it anyway. */
  readonly savedSeeds?: readonly string[];
  /** Stop after this many real milliseconds. */
  readonly budgetMs?: number | undefined;
  readonly signal?: AbortSignal;
  /** Replaces the workers that run the seeds, or adds to what they do. */
  around?(runner: JobRunner): JobRunner;
  /** Called as outcomes come in, in any order. */
  onOutcome?(outcome: Outcome): void;
  /** Called with a failed outcome once the ordinary seeds before it have finished, so that the first call does not depend on the workers. */
  onFailure?(outcome: Outcome): void;
  /** Called with each of `savedSeeds` that now passes. */
  onSavedSeedPassed?(seed: string): void;
  /** Called now and then with what a seed of many experiments is trying. */
  onActivity?(activity: string): void;
}

/** The outcomes of a sweep and its verdict. */
export interface SweepResult extends Sweep {
  /** The seeds that behaved differently when they were run twice. */
  readonly nondeterministic: readonly ({ readonly seed: string } & Difference)[];
}

/**
 * Runs a scenario with many seeds and gives an overall verdict. Unlike `assertHolds`, it does not analyse or save failures. Unless you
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
  const ending = new AbortController();
  const end = () => ending.abort();
  options.signal?.addEventListener('abort', end, { once: true });
  if (options.signal?.aborted) end();
  const timer = options.budgetMs === undefined ? undefined : setTimeout(end, options.budgetMs);
  await using pool = borrowedOrNew(options.coverage ? undefined : options.pool);
  const venue = new Jobs(loaded, options, options.around?.(pool) ?? pool, ending);
  const results = await search(loaded, venue, options).finally(() => {
    clearTimeout(timer);
    options.signal?.removeEventListener('abort', end);
  });
  const [outcomes, { abandoned }] = [results.map(({ outcome }) => outcome), venue];
  return {
    scenario: loaded.name,
    file: loaded.file,
    outcomes,
    ...judgeSweep(loaded, outcomes, { isPart: options.isPart }),
    ...(abandoned && { abandoned }),
    ...(options.coverage && {
      coverage: combinedCoverage(results.flatMap(({ coverage }) => coverage ?? [])),
    }),
    nondeterministic: differencesIn(results),
  };
}

/** Runs seeds as the jobs of a `JobRunner`. */
class Jobs implements Venue<string, JobResult> {
  readonly saved: readonly string[];
  readonly branches: Branches | undefined;
  /** The run that was still going on, after a long time, when the sweep was stopped. */
  abandoned: Sweep['abandoned'];
  readonly #loaded: Loaded;
  readonly #options: SweepOptions;
  readonly #runner: JobRunner;
  readonly #ending: AbortController;
  readonly #spillFile = new SpillFile();
  /** The results of the saved seeds, which need not run again if the sweep comes to them. */
  readonly #replayed = new Map<string, JobResult>();

  constructor(loaded: Loaded, options: SweepOptions, runner: JobRunner, ending: AbortController) {
    [this.#loaded, this.#options, this.#runner, this.#ending] = [loaded, options, runner, ending];
    this.saved = options.savedSeeds ?? [];
    this.branches = options.branches ? new Branches() : undefined;
  }

  async replay(seed: string): Promise<JobResult | undefined> {
    const [loaded, options] = [this.#loaded, this.#options];
    options.onActivity?.(`trying the saved failure of seed ${seed}`);
    const result = await this.#perform(jobOf(seed, false, options), this.#ending.signal);
    if (result === undefined) return undefined;
    const outcome = withPlaces(result.outcome, loaded);
    this.#replayed.set(seed, { ...result, outcome });
    if (outcome.verdict === 'passed') options.onSavedSeedPassed?.(seed);
    if (outcome.verdict === 'failed') {
      options.onFailure?.(outcome);
      if (endsSweep(loaded.scenario, options, outcome)) options.onOutcome?.(outcome);
    }
    return { ...result, outcome: withoutObserved(outcome) };
  }

  async run({ seeds, isLast }: SeedBatch, outcomes: readonly Outcome[]) {
    const [loaded, options, ending, { branches }] = [this.#loaded, this.#options, this.#ending, this];
    const [method, workers] = [methodOf(loaded), options.jobs ?? availableParallelism()];
    const resultOf = (_: Loaded, job: Job) =>
      job.type === 'run' && !job.twice ? this.#replayed.get(job.seed) : undefined;
    // The first ordinary run is repeated, unless a short one will be.
    const isOrdinary = (seed: string) => !method.isShare(seed);
    const first =
      repeatsShortRun(loaded, options) || outcomes.some(({ seed }) => isOrdinary(seed))
        ? -1
        : seeds.findIndex(isOrdinary);
    const batch: (JobResult | undefined)[] = seeds.map(() => undefined);
    const observed: Outcome[] = [];
    /** When a worker became free to take each seed. */
    const freeMs = Array.from({ length: workers }, () => performance.now());
    let last = Number.POSITIVE_INFINITY;
    const failures = new FailuresInOrder(seeds.map(isOrdinary));
    const how = await withKnownResults(this.#runner, { resultOf }).run(loaded, {
      jobs: seeds.map((seed, place) =>
        isOrdinary(seed)
          ? jobOf(seed, place === first, options)
          : jobOf(seed, false, {
              ...options,
              settings: {
                ...options.settings,
                stopsAtDamage: options.stopsAtDamage,
                isExhaustive: options.isExhaustive,
                hasBudget: options.budgetMs !== undefined,
              },
            }),
      ),
      workers,
      onResult: (place, result) => {
        freeMs.push(performance.now());
        if (branches !== undefined) observed[place] = result.outcome;
        const outcome = withPlaces(branches ? withoutObserved(result.outcome) : result.outcome, loaded);
        const { filesRead: _, filesByRun: __, ...kept } = result;
        batch[place] = { ...kept, outcome: this.#spillFile.add(outcome) };
        options.onOutcome?.(outcome);
        for (const failure of failures.after(place, outcome)) options.onFailure?.(failure);
        if (isLast(outcome)) last = Math.min(last, place);
        // Earlier seeds must finish first, because one of them may fail, too.
        if (last < seeds.length - 1 && !batch.slice(0, last).includes(undefined)) ending.abort();
      },
      onStopped: (result) => {
        if (!isOrdinary(result.outcome.seed)) batch[seeds.indexOf(result.outcome.seed)] = result;
      },
      isLast: ({ outcome }) => isLast(outcome),
      isFollowedUp: ({ outcome }) => outcome.verdict === 'failed',
      onActivity: options.onActivity,
      signal: ending.signal,
      watchdogMs: options.watchdogMs,
    });
    const runs = batch.slice(0, last + 1).filter((known) => known !== undefined);
    if (last < seeds.length) return { runs, isOver: true };
    if (how === 'aborted' || ending.signal.aborted) {
      const place = batch.indexOf(undefined);
      const wallMs = Math.round(performance.now() - (freeMs[place] ?? Number.POSITIVE_INFINITY));
      const finished = [...outcomes, ...runs.map(({ outcome }) => outcome)];
      if (isOverlongRun(wallMs, finished) && isOrdinary(seeds[place]!))
        this.abandoned = { seed: seeds[place]!, wallMs };
      return { runs, isOver: true };
    }
    for (const outcome of observed) branches?.add(outcome);
    return { runs, isOver: false };
  }

  /** Repeats the shortest run that has passed, since one that ends early shows little. With `bail`, the report does not wait for a failed one. */
  async withRepetition(results: readonly JobResult[]): Promise<readonly JobResult[]> {
    const options = this.#options;
    if (!repeatsShortRun(this.#loaded, options)) return results;
    const whole = results
      .filter(({ outcome }) => !outcome.isAborted && !outcome.isCutShort && !hasLostDatabase(outcome.reasons))
      .sort((left, right) => left.outcome.events - right.outcome.events);
    const short =
      whole.find(({ outcome }) => outcome.verdict === 'passed') ?? (options.bail ? undefined : whole[0]);
    if (short === undefined) return results;
    const { seed, fingerprint } = short.outcome;
    const job: Job = { ...jobOf(seed, false, options), type: 'repeat', fingerprint };
    const { difference } = (await this.#perform(job, options.signal)) ?? {};
    return results.map((result) => (result === short && difference ? { ...result, difference } : result));
  }

  #perform(job: Job, signal: AbortSignal | undefined): Promise<JobResult | undefined> {
    return runUntil(signal, this.#loaded, job, { ...this.#options, pool: this.#runner }, false);
  }
}

/**
 * Whether determinism is checked at the end, when it is known which run is short. The first seeds of executables are among the longest.
 * A sweep with a budget has no time left at its end.
 */
const repeatsShortRun = (loaded: Loaded, options: SweepOptions): boolean =>
  loaded.catalogue.hasExecutables === true &&
  !loaded.isRealTime &&
  methodOf(loaded).chooser === undefined &&
  options.seeds.length > 1 &&
  options.budgetMs === undefined &&
  !options.checkDeterminism &&
  !options.runsOnce;

/** A run of a few seconds is never remarkable, since it may include the start of a worker. */
const overlongMsMin = 8000;

const isOverlongRun = (wallMs: number, finished: readonly Outcome[]): boolean =>
  wallMs > Math.max(overlongMsMin, 10 * median(finished.map((outcome) => outcome.wallMs)));

export function jobOf(seed: string, isFirst: boolean, options: JobOptions): RunJob {
  const settings: RunSettings | undefined = options.branches
    ? { ...options.settings, observe: 'near-misses' }
    : options.settings;
  return {
    type: 'run',
    seed,
    ...(settings && { settings }),
    ...(options.checkDeterminism
      ? { twice: 'after another' }
      : isFirst && !options.runsOnce && { twice: 'at once' }),
    ...(options.coverage && { coverage: options.coverage === 'lines' ? 'lines' : 'all' }),
    ...(options.findsCode && { findsCode: true }),
  };
}

const withoutObserved = ({ observed: _, ...rest }: Outcome): Outcome => rest;

/** Adds the file and line to the reasons of an outcome. Runs know the entries of a scenario, but not its file. */
export function withPlaces(outcome: Outcome, { locate }: Loaded): Outcome {
  if (locate === undefined || outcome.reasons.length === 0) return outcome;
  const reasons = outcome.reasons.map((reason) => {
    if (reason.type !== 'check' || reason.path === undefined) return reason;
    const { file, line } = locate({ path: reason.path, code: 'syntax', message: reason.text });
    return { ...reason, where: [file, line ?? []].flat().join(':') };
  });
  return { ...outcome, reasons };
}

/** The first seed that fails: a pinned one, or one within the bound of the scenario's `expect`. Undefined if there is none. */
export async function findFailingSeed(
  loaded: Loaded,
  options: Pick<SweepOptions, 'pool' | 'signal'> = {},
): Promise<string | undefined> {
  const [first, ...reserve] = seedsToFailure(loaded.scenario);
  const { outcomes } = await sweep(loaded, { ...options, seeds: [first!], reserve, triesTimings: true });
  return outcomes.find(({ verdict }) => verdict === 'failed')?.seed;
}
