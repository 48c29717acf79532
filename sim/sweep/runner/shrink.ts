/** Shrinks a failure in a worker. */
import type {
  NotShrunkReason,
  Outcome,
  ShrinkBudget,
  ShrinkProgress,
  Shrunk,
  Violation,
} from '../../engine/index.ts';
import type { Loaded } from '../load/load.ts';
import { type JobResult, SharedShrinkProgress } from './job-data.ts';
import { type OneRunOptions, runFully, runOne } from './one-run.ts';

/** How many candidate runs may hang or run out of memory before shrinking gives up. */
const abortedRunsMax = 2;

interface ShrinkFailureOptions extends Pick<OneRunOptions, 'pool'> {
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
