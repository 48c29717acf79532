/** Keeps workers between scenarios, with all code loaded and optimized. */

import { callsFunctions } from '../../engine/scenario/cluster.ts';
import { runsProcesses } from '../../engine/scenario/machines/spec.ts';
import { entryFolder, runsFromSource } from '../../platform/installation.ts';
import { type Batch, WorkerError, Workers } from '../../sandbox/threads/workers.ts';
import type { Loaded } from '../load/load.ts';
import { abortedOutcome } from './aborted.ts';
import type { Job, JobResult, Shared } from './job-data.ts';
import { memoryMbOf } from './memory-limit.ts';
import { SharedStudy } from './shared-study.ts';

/** Workers that run simulations. */
export const startWorkers = (memoryMb = memoryMbOf.protocols): Workers =>
  new Workers(new URL(runsFromSource ? './job.ts' : './job.js', entryFolder), { memoryMb });

/** Jobs of one scenario. A job that ends without a result has the outcome of an aborted run. */
export interface JobBatch extends Omit<Batch<Job, JobResult>, 'shared' | 'onAborted'> {
  /** Whether a job that throws an error fails the batch instead. */
  readonly throwsErrors?: boolean;
}

/** Runs the jobs of a sweep, here or elsewhere. */
export interface JobRunner {
  run(loaded: Loaded, batch: JobBatch): Promise<'finished' | 'aborted'>;
}

/**
 * A reusable pool of workers that runs one scenario at a time. Each user module gets its own workers, because module-level
 * variables persist between runs.
 *
 * @example
 * import { loadScenario, sweep, WorkerPool } from 'skerry';
 *
 * const pool = new WorkerPool();
 * for (const file of ['small.yaml', 'large.yaml']) {
 *   const loading = await loadScenario(file);
 *   if (loading.ok) console.log((await sweep(loading.loaded, { seeds: ['1', '2'], pool })).verdict);
 * }
 * await pool.close();
 */
export class WorkerPool implements JobRunner {
  #workers: Workers | undefined;
  #module: string | undefined;
  #memoryMb = 0;
  /** The shared data of the last batch. A worker that gets the same object again need not load the protocol again. */
  #shared: Shared | undefined;
  /** Each loading of a scenario has a catalogue of its own, and may have found other files than the one before. */
  #catalogue: Loaded['catalogue'] | undefined;
  #loadings = 0;
  readonly #study = new SharedStudy((loaded, batch) => this.#perform(loaded, batch));

  async run(loaded: Loaded, batch: JobBatch): Promise<'finished' | 'aborted'> {
    return this.#perform(loaded, { ...batch, jobs: await this.#study.jobsOf(loaded, batch) });
  }

  async #perform(loaded: Loaded, batch: JobBatch): Promise<'finished' | 'aborted'> {
    const { scenario, module, services } = loaded;
    const memoryMb = memoryMbOf[runsProcesses(scenario.machines) ? 'programs' : 'protocols'];
    if (this.#workers !== undefined && (this.#module !== module || this.#memoryMb !== memoryMb))
      await this.close();
    this.#memoryMb = memoryMb;
    this.#module = module;
    this.#workers ??= startWorkers(memoryMb);
    if (
      this.#shared?.scenario !== scenario ||
      this.#shared.module !== module ||
      this.#shared.services !== services
    ) {
      this.#shared = {
        scenario,
        services,
        ...this.#programsOf(loaded),
        ...(module !== undefined && { module }),
      };
    }
    return this.#workers.run({
      ...batch,
      shared: this.#shared,
      onResult(index, result: JobResult) {
        loaded.filesRead?.addResult(result);
        batch.onResult(index, result);
      },
      onAborted(index, abort) {
        if (batch.throwsErrors && abort.cause === 'error') throw new WorkerError('work', abort.error);
        return { outcome: abortedOutcome(batch.jobs[index]!.seed, abort, loaded) };
      },
    });
  }

  #programsOf({ scenario, catalogue, services }: Loaded): Pick<Shared, 'programs'> {
    const { machines, invariants, workload } = scenario;
    if (!runsProcesses(machines)) return {};
    if (this.#catalogue !== catalogue) this.#loadings += 1;
    this.#catalogue = catalogue;
    const { run, env } = workload.settings ?? {};
    return {
      programs: JSON.stringify([
        this.#loadings,
        machines,
        invariants,
        callsFunctions(scenario),
        run,
        env,
        services,
      ]),
    };
  }

  /** Terminates the workers. If you use the pool again, it starts new ones. */
  async close(): Promise<void> {
    const workers = this.#workers;
    this.#workers = undefined;
    await workers?.close();
  }

  /** Closes a pool that was declared with `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

/** For `await using`: the given pool, which stays open, or else a temporary one. */
export const borrowedOrNew = (pool: JobRunner | undefined): JobRunner & AsyncDisposable =>
  pool === undefined
    ? new WorkerPool()
    : { run: (loaded, batch) => pool.run(loaded, batch), async [Symbol.asyncDispose]() {} };
