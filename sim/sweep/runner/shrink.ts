/** Shrinks a failure in a worker. */
import type { NotShrunkReason, ShrinkBudget, ShrinkProgress, Shrunk, Violation } from '../../engine/index.ts';
import type { Loaded } from '../load/load.ts';
import { type JobResult, SharedShrinkProgress } from './job-data.ts';
import { type OneRunOptions, runFully, runUntil } from './one-run.ts';

/** How many candidate runs may hang or run out of memory before shrinking gives up. */
const abortedRunsMax = 2;

interface ShrinkFailureOptions extends Pick<OneRunOptions, 'pool'> {
  /** The violation to shrink. Default: the first. */
  readonly focus?: Violation | undefined;
  readonly budget?: Partial<ShrinkBudget>;
  readonly onProgress?: (progress: ShrinkProgress) => void;
  /** Ends the search. Its result is the smallest failure so far. If it has not found a smaller one yet, it may give the reason `no-time` instead. */
  readonly signal?: AbortSignal | undefined;
}

export type ShrinkResult =
  | { readonly shrunk: Shrunk }
  | { readonly shrunk?: undefined; readonly reason: NotShrunkReason };

/**
 * Shrinks a seed's failure as far as the budget allows, then reruns the result to confirm that it fails with the same
 * fingerprint. If that is not possible, the result's `reason` explains why.
 *
 * `budget.wallMs` is in real milliseconds. To get the same result on every machine, limit the number of events instead.
 *
 * @example
 * import { loadScenario, shrinkFailure } from 'skerry';
 *
 * const loading = await loadScenario('ledger.yaml');
 * if (!loading.ok) throw new Error(loading.problems[0]?.message);
 * const { shrunk } = await shrinkFailure(loading.loaded, '17', { budget: { events: 200_000 } });
 * console.log(shrunk?.after.operations);
 */
export async function shrinkFailure(
  loaded: Loaded,
  seed: string,
  options: ShrinkFailureOptions = {},
): Promise<ShrinkResult> {
  const result = await shrinkSeed(loaded, seed, options);
  if (result === undefined) return { reason: 'no-time' };
  const { outcome, shrunk } = result;
  if (shrunk === undefined) {
    if (outcome.isAborted) return { reason: 'lost' };
    if (loaded.isRealTime) return { reason: 'real-time' };
    return { reason: outcome.verdict === 'failed' ? 'script-differs' : 'passes' };
  }
  const again = await runFully({ ...loaded, scenario: shrunk.scenario }, shrunk.seed, { pool: options.pool });
  if (again.fingerprint !== shrunk.outcome.fingerprint) return { reason: 'not-deterministic' };
  return { shrunk };
}

/** Undefined if the search was stopped before it had found anything. */
async function shrinkSeed(
  loaded: Loaded,
  seed: string,
  options: ShrinkFailureOptions,
): Promise<JobResult | undefined> {
  const { signal, focus, budget = {} } = options;
  const progress = new SharedShrinkProgress();
  const abandonment = new AbortController();
  const stop = () => {
    progress.stop();
    // A search ends with several recorded runs, which can take minutes. They are only worth waiting for if there is something to record.
    // But a worker with databases must live on, since it remembers their replies for the failure file.
    if (progress.read().gains === 0 && loaded.services === undefined) abandonment.abort();
  };
  signal?.addEventListener('abort', stop, { once: true });
  if (signal?.aborted) stop();
  const timer = setInterval(() => options.onProgress?.(progress.read()), 100);
  const abortedRuns: number[] = [];
  const job = { seed, shrink: { budget, focus, memory: progress.memory, abortedRuns } };
  try {
    for (;;) {
      const result = await runUntil(abandonment.signal, loaded, job, options);
      const run = progress.read().runs;
      // A smaller run hung or ran out of memory. The search is repeated without it.
      if (!result?.outcome.isAborted || run <= 1 || abortedRuns.length === abortedRunsMax) return result;
      abortedRuns.push(run);
    }
  } finally {
    clearInterval(timer);
    signal?.removeEventListener('abort', stop);
  }
}
