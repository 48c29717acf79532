/** Shrinks a failure in a worker. */
import type {
  Cause,
  NotShrunkReason,
  ShrinkBudget,
  ShrinkProgress,
  Shrunk,
  Violation,
} from '../../engine/index.ts';
import type { Loaded } from '../load/load.ts';
import { asInterrupted, Gains } from './gains.ts';
import { type JobResult, SharedShrinkProgress } from './job-data.ts';
import { type OneRunOptions, runUntil } from './one-run.ts';
import { withRareOrders } from './rare-orders.ts';

/** How many candidate runs may hang or run out of memory before shrinking gives up. */
const abortedRunsMax = 2;
/** How long an interrupted search may take to record its result. */
const interruptedMsMax = 200;

interface ShrinkFailureOptions extends Pick<OneRunOptions, 'pool'> {
  /** The violation to shrink. Default: the first. */
  readonly focus?: Violation | undefined;
  readonly budget?: Partial<ShrinkBudget>;
  readonly onProgress?: (progress: ShrinkProgress) => void;
  /** Ends the search. Its result is the smallest failure so far. If it has not found a smaller one yet, it may give the reason `no-time` instead. */
  readonly signal?: AbortSignal | undefined;
  /** Like `signal`, but does not wait for slow runs. The smallest failure so far may then have no record. */
  readonly interruption?: AbortSignal | undefined;
  /** Ends the search once the failure has one of these causes, with the same kinds of fault. */
  readonly knownCauses?: readonly Cause[] | undefined;
  /** Seeds that are known to pass. The shrunk failure is compared with their runs. */
  readonly passedSeeds?: readonly string[] | undefined;
}

export type ShrinkResult =
  { readonly shrunk: Shrunk } | { readonly shrunk?: undefined; readonly reason: NotShrunkReason };

/**
 * Shrinks a seed's failure as far as the budget allows, and confirms that the result fails twice with the same
 * fingerprint. If that is not possible, the result's `reason` explains why.
 *
 * A protocol's failure is then compared with passing runs, which gives `Shrunk.rareOrders`. Seeds other than `passedSeeds` take at most
 * about as long for that as shrinking did.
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
  const search = new Search(loaded, seed, options);
  try {
    return await search.result();
  } finally {
    search.close();
  }
}

/** One search in a worker, as the thread that waits for it sees it. */
class Search {
  readonly #loaded: Loaded;
  readonly #seed: string;
  readonly #options: ShrinkFailureOptions;
  readonly #startMs = performance.now();
  readonly #progress = new SharedShrinkProgress();
  readonly #gains = new Gains();
  /** Terminates the worker. */
  readonly #abandonment = new AbortController();
  readonly #closing = new AbortController();
  readonly #timers: NodeJS.Timeout[];

  constructor(loaded: Loaded, seed: string, options: ShrinkFailureOptions) {
    this.#loaded = loaded;
    this.#seed = seed;
    this.#options = options;
    this.#timers = [setInterval(() => options.onProgress?.(this.#progress.read()), 100)];
    this.#when(options.signal, () => this.#stop());
    this.#when(options.interruption, () => {
      this.#stop();
      this.#timers.push(setTimeout(() => this.#abandonment.abort(), interruptedMsMax));
    });
  }

  async result(): Promise<ShrinkResult> {
    const result = await this.#shrink();
    if (result === undefined) {
      const { latest } = this.#gains;
      const effort = { runs: this.#progress.read().runs, wallMs: performance.now() - this.#startMs };
      return latest && this.#options.interruption?.aborted
        ? { shrunk: asInterrupted(latest, effort) }
        : { reason: 'no-time' };
    }
    const { outcome, shrunk, shrinkEvents = 0 } = result;
    if (shrunk !== undefined) {
      if (!(await this.#repeats(shrunk))) return { reason: 'not-deterministic' };
      const options = {
        pool: this.#options.pool,
        passedSeeds: this.#options.passedSeeds ?? [],
        shrinkEvents,
        runEvents: outcome.events,
        isStopped: () => this.#progress.isStopped,
        signal: this.#abandonment.signal,
      };
      return { shrunk: await withRareOrders(this.#loaded, shrunk, options) };
    }
    if (outcome.isAborted) return { reason: 'lost' };
    if (this.#loaded.isRealTime) return { reason: 'real-time' };
    return { reason: outcome.verdict === 'failed' ? 'script-differs' : 'passes' };
  }

  close(): void {
    this.#closing.abort();
    this.#gains.close();
    for (const timer of this.#timers) clearTimeout(timer);
  }

  /** Undefined if the search was abandoned. */
  async #shrink(): Promise<JobResult | undefined> {
    const { focus, budget = {}, knownCauses = [] } = this.#options;
    const [{ memory }, { channelName }] = [this.#progress, this.#gains];
    const abortedRuns: number[] = [];
    const job = {
      type: 'shrink',
      seed: this.#seed,
      budget,
      focus,
      memory,
      channelName,
      knownCauses,
      abortedRuns,
    } as const;
    for (;;) {
      const result = await runUntil(this.#abandonment.signal, this.#loaded, job, this.#options);
      const run = this.#progress.read().runs;
      // A smaller run hung or ran out of memory. The search is repeated without it.
      if (!result?.outcome.isAborted || run <= 1 || abortedRuns.length === abortedRunsMax) return result;
      abortedRuns.push(run);
    }
  }

  /** Whether the shrunk run is the same twice. Usually, the search has both tried and recorded it, so that it need not run again. */
  async #repeats({ scenario, seed, outcome: { fingerprint } }: Shrunk): Promise<boolean> {
    if (this.#gains.latest?.outcome.fingerprint === fingerprint) return true;
    const job = { type: 'run', seed, settings: { record: 'full' } } as const;
    const again = await runUntil(this.#abandonment.signal, { ...this.#loaded, scenario }, job, this.#options);
    return again === undefined || again.outcome.fingerprint === fingerprint;
  }

  #stop(): void {
    this.#progress.stop();
    // A search ends with several recorded runs, which can take minutes. They are only worth waiting for if there is something to record.
    // But a worker with databases must live on, since it remembers their replies for the failure file.
    if (this.#progress.read().gains === 0 && this.#loaded.services === undefined) this.#abandonment.abort();
  }

  #when(signal: AbortSignal | undefined, act: () => void): void {
    if (signal?.aborted) act();
    else signal?.addEventListener('abort', act, { signal: this.#closing.signal });
  }
}
