/** Runs scenarios with many seeds in workers. */
import { availableParallelism } from 'node:os';
import {
  type Difference,
  judgeSweep,
  type Outcome,
  type RunOptions,
  type ShrinkBudget,
  type ShrinkProgress,
  type Shrunk,
  type Sweep,
} from '../index.ts';
import { Branches } from '../search/branching.ts';
import { combinedCoverage } from '../search/coverage.ts';
import { WorkerError } from '../threads/workers.ts';
import { abortedOutcome } from './aborted.ts';
import { type Job, type JobResult, shrinkIsStopped, shrinkProgressBytes } from './job-data.ts';
import type { Loaded } from './load.ts';
import { SpillFile } from './spill-file.ts';
import { type JobRunner, type WorkerPool, withWorkerPool } from './worker-pool.ts';

/** `pool` is reused; without it, temporary workers are started. */
interface PoolOption {
  readonly pool?: WorkerPool;
}

export interface SweepOptions extends PoolOption {
  readonly seeds: readonly string[];
  /** The number of workers, which does not affect the result. Default: one per processor. */
  readonly jobs?: number;
  /** Stop at the first seed that fails, in the order of the seeds. */
  readonly bail?: boolean;
  /** Stop after this many real milliseconds. */
  readonly budgetMs?: number;
  /** A run hangs if one event takes this much processor time, in milliseconds. */
  readonly watchdogMs?: number;
  readonly signal?: AbortSignal;
  /** Run every seed twice, with another seed in between, and compare the runs. The first seed always runs twice. */
  readonly checkDeterminism?: boolean;
  /** Measure what the runs exercise. Needs workers that have not loaded the protocol yet, so `pool` is not used. */
  readonly coverage?: boolean;
  /** See `RunOptions`. */
  readonly operation?: string;
  /** Whether other machines run the rest of the seeds; see `judgeSweep`. */
  readonly isPart?: boolean;
  /** Replaces the workers that run the seeds, or adds to what they do. */
  around?(runner: JobRunner): JobRunner;
  /** Add `alternatives` to the outcomes. */
  readonly explores?: boolean;
  /**
   * Also run branches of the runs that have reached rare coverage points: up to one for every eight seeds, after the first 64. Which ones
   * depends on all of `seeds`, but not on the workers.
   */
  readonly branches?: boolean;
  /** Show `around` which functions were never called before. */
  readonly findsCode?: boolean;
  /** Called as outcomes come in, in any order. */
  onOutcome?(outcome: Outcome, done: number, total: number): void;
}

export interface SweepResult extends Sweep {
  /** Seeds whose two runs differed. */
  readonly nondeterministic: readonly ({ readonly seed: string } & Difference)[];
}

const seedsPerBranch = 8;
/** Workers are idle at the end of each round, so rounds grow. */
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

/** Runs a scenario with many seeds, in workers. */
export async function sweep(loaded: Loaded, options: SweepOptions): Promise<SweepResult> {
  const results: (JobResult | undefined)[] = [];
  const branches = options.branches ? new Branches() : undefined;
  const ending = new AbortController();
  const end = () => ending.abort();
  options.signal?.addEventListener('abort', end, { once: true });
  if (options.signal?.aborted) end();
  const timer = options.budgetMs === undefined ? undefined : setTimeout(end, options.budgetMs);
  let last = Number.POSITIVE_INFINITY;
  let total = options.seeds.length;
  let done = 0;
  const shelf = new SpillFile();
  const note = (index: number, result: JobResult) => {
    const { observed: _, ...rest } = result.outcome;
    const outcome = options.explores ? result.outcome : rest;
    results[index] = { ...result, outcome: shelf.add(outcome) };
    done += 1;
    options.onOutcome?.(outcome, done, total);
    if (options.bail && outcome.verdict === 'failed') last = Math.min(last, index);
    // Earlier seeds are still running: one of them may fail, too.
    if (last < total - 1 && results.slice(0, last + 1).every((known) => known !== undefined)) end();
  };
  try {
    const job = (seed: string, index: number): Job => ({
      seed,
      ...(options.operation === undefined ? {} : { operation: options.operation }),
      ...(options.checkDeterminism ? { twice: 'after another' } : index === 0 && { twice: 'at once' }),
      ...(options.coverage ? { coverage: true } : {}),
      ...(options.explores ? { observe: 'alternatives' } : {}),
      ...(options.findsCode ? { findsCode: true } : {}),
      ...(branches && { observe: 'coverage-points' }),
    });
    await withWorkerPool(options.coverage ? undefined : options.pool, async (pool) => {
      const runner = options.around?.(pool) ?? pool;
      for (const given of branches === undefined ? [options.seeds] : inRounds(options.seeds)) {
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
            note(first + place, result);
          },
          onLost: (place, loss) => ({ outcome: abortedOutcome(seeds[place]!, loss, loaded) }),
          signal: ending.signal,
          ...watched(options.watchdogMs),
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
    ...judgeSweep(loaded.scenario, outcomes, options.isPart),
    ...(options.coverage && { coverage: combinedCoverage(kept.flatMap(({ coverage }) => coverage ?? [])) }),
    nondeterministic: kept.flatMap(({ outcome: { seed }, difference }) =>
      difference === undefined ? [] : [{ seed, ...difference }],
    ),
  };
}

/** Runs one seed and records everything. */
export async function runFully(
  loaded: Loaded,
  seed: string,
  options: Pick<RunOptions, 'replay' | 'untilUs'> & PoolOption & { readonly watchdogMs?: number } = {},
): Promise<Outcome> {
  const job: Job = {
    seed,
    record: 'full',
    ...(options.untilUs !== undefined && { untilUs: options.untilUs }),
    ...(options.replay === undefined ? {} : { replay: options.replay }),
  };
  return (await runOne(loaded, job, options)).outcome;
}

async function runOne(
  loaded: Loaded,
  job: Job,
  { pool, watchdogMs }: PoolOption & Pick<SweepOptions, 'watchdogMs'>,
): Promise<JobResult> {
  let result: JobResult | undefined;
  await withWorkerPool(pool, (workers) =>
    workers.run(loaded, {
      jobs: [job],
      workers: 1,
      onResult: (_, done) => {
        result = done;
      },
      onLost: (_, loss) => {
        if (loss.cause === 'error') throw new WorkerError('work', loss.error);
        return { outcome: abortedOutcome(job.seed, loss, loaded) };
      },
      ...watched(watchdogMs),
    }),
  );
  return result!;
}

const watched = (watchdogMs: number | undefined) => (watchdogMs === undefined ? {} : { watchdogMs });

/** The result of shrinking, with the run that it started from. */
export interface Shrinking {
  readonly outcome: Outcome;
  /** Undefined if the seed does not fail, or its script behaves differently. */
  readonly shrunk: Shrunk | undefined;
}

/** The number of runs of a search that may hang or run out of memory. */
const abortedRunsMax = 2;

/**
 * Shrinks the failure of a seed in a worker, as far as the budget allows. `signal` ends the search; the smallest failure so
 * far is its result.
 */
export async function shrinkSeed(
  loaded: Loaded,
  seed: string,
  options: {
    readonly budget?: Partial<ShrinkBudget>;
    readonly onProgress?: (progress: ShrinkProgress) => void;
    readonly signal?: AbortSignal;
  } & PoolOption = {},
): Promise<Shrinking> {
  const { signal, budget = {} } = options;
  const progress = new Int32Array(new SharedArrayBuffer(shrinkProgressBytes));
  const stop = () => {
    progress[shrinkIsStopped] = 1;
  };
  signal?.addEventListener('abort', stop, { once: true });
  if (signal?.aborted) stop();
  const timer = setInterval(() => {
    const [runs = 0, faults = 0, operations = 0, nodes = 0] = progress;
    options.onProgress?.({ runs, faults, operations, nodes });
  }, 100);
  const abortedRuns: number[] = [];
  try {
    for (;;) {
      const { outcome, shrunk } = await runOne(
        loaded,
        { seed, shrink: { budget, progress, abortedRuns } },
        options,
      );
      const run = progress[0]!;
      // A smaller run hung or ran out of memory. The search is repeated without it.
      if (!outcome.isLost || run <= 1 || abortedRuns.length === abortedRunsMax) return { outcome, shrunk };
      abortedRuns.push(run);
    }
  } finally {
    clearInterval(timer);
    signal?.removeEventListener('abort', stop);
  }
}
