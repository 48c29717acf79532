/** Keeps workers between scenarios, with all code loaded and optimized. */

import { systemKindOf } from '../../engine/scenario/kind.ts';
import { runsProcesses } from '../../engine/scenario/machines/spec.ts';
import { entryFolder, runsFromSource } from '../../platform/installation.ts';
import { type AbortedJob, WorkerError, Workers } from '../../sandbox/threads/workers.ts';
import type { Loaded } from '../load/load.ts';
import { abortedOutcome } from './aborted.ts';
import type { JobBatch, JobResult, JobRunner, MeasuringJob, Shared, SystemMeasurement } from './job-data.ts';
import { type MeasuringEnd, MeasuringRunner } from './measuring-runner.ts';
import { memoryMbOf } from './memory-limit.ts';

/** Workers that run simulations. */
export const startWorkers = (memoryMb = memoryMbOf.protocols): Workers =>
  new Workers(new URL(runsFromSource ? './job.ts' : './job.js', entryFolder), { memoryMb });

export type { JobBatch, JobRunner };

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
  readonly #runner = new MeasuringRunner({
    run: (loaded, batch) => this.#perform(loaded, batch),
    measure: (loaded, job, batch) => this.#measure(loaded, job, batch),
  });

  run(loaded: Loaded, batch: JobBatch): Promise<'finished' | 'aborted'> {
    return this.#runner.run(loaded, batch);
  }

  async #perform(loaded: Loaded, batch: JobBatch): Promise<'finished' | 'aborted'> {
    const workers = await this.#workersFor(loaded);
    return workers.run({
      ...batch,
      shared: this.#shared,
      onResult(index, result: JobResult) {
        loaded.filesRead?.addResult(result);
        batch.onResult(index, result);
      },
      onAborted: (index, abort) => abortedResult(abort, loaded, batch)(batch.jobs[index]!.seed),
    });
  }

  /** One worker measures, while the others that the batch needs start up and load the programs. */
  async #measure(loaded: Loaded, job: MeasuringJob, batch: JobBatch): Promise<MeasuringEnd> {
    const { watchdogMs, onActivity, signal } = batch;
    const count = Math.min(batch.workers, batch.jobs.length);
    let end: MeasuringEnd = { type: 'stopped' };
    const workers = await this.#workersFor(loaded);
    const how = await workers.run<MeasuringJob, SystemMeasurement | undefined>({
      jobs: [job, ...Array.from({ length: count - 1 }, () => ({ ...job, parts: [] }))],
      workers: count,
      shared: this.#shared,
      watchdogMs,
      onActivity,
      signal,
      onResult(index, measurement) {
        if (index === 0 && measurement !== undefined) end = { type: 'measured', measurement };
      },
      onAborted(index, abort) {
        if (index === 0) end = { type: 'aborted', resultOf: abortedResult(abort, loaded, batch) };
        return undefined;
      },
    });
    return how === 'aborted' ? { type: 'stopped' } : end;
  }

  /** Workers that suit a scenario. It also updates `#shared`. */
  async #workersFor(loaded: Loaded): Promise<Workers> {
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
    return this.#workers;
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
        systemKindOf(scenario).callsFunctions,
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

/** The result that a job has after an abort, by its seed. @throws WorkerError if the batch asks for that */
function abortedResult(abort: AbortedJob, loaded: Loaded, { throwsErrors }: JobBatch) {
  if (throwsErrors && abort.cause === 'error') throw new WorkerError('work', abort.error);
  return (seed: string): JobResult => ({ outcome: abortedOutcome(seed, abort, loaded) });
}

/** For `await using`: the given pool, which stays open, or else a temporary one. */
export const borrowedOrNew = (pool: JobRunner | undefined): JobRunner & AsyncDisposable =>
  pool === undefined
    ? new WorkerPool()
    : { run: (loaded, batch) => pool.run(loaded, batch), async [Symbol.asyncDispose]() {} };
