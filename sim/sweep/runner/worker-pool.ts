/** Keeps workers between scenarios, with all code loaded and optimized. */

import { systemKindOf } from '../../engine/scenario/kind.ts';
import { runsProcesses } from '../../engine/scenario/machines/spec.ts';
import { entryFolder, runsFromSource } from '../../platform/installation.ts';
import { type AbortedJob, type Batch, WorkerError, Workers } from '../../sandbox/threads/workers.ts';
import type { Loaded } from '../load/load.ts';
import { abortedOutcome } from './aborted.ts';
import type {
  Job,
  JobBatch,
  JobResult,
  JobRunner,
  MeasuringJob,
  Shared,
  SystemMeasurement,
} from './job-data.ts';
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
    measure: (...request) => this.#measure(...request),
  });

  run(loaded: Loaded, batch: JobBatch): Promise<'finished' | 'aborted'> {
    return this.#runner.run(loaded, batch);
  }

  async #perform(loaded: Loaded, batch: JobBatch): Promise<'finished' | 'aborted'> {
    const workers = await this.#workersFor(loaded);
    return workers.run({ ...forWorkers(batch, loaded), shared: this.#shared });
  }

  /** One worker measures. The others run the jobs that are ready, or start up and load the programs for those that wait. */
  async #measure(
    loaded: Loaded,
    job: MeasuringJob,
    batch: JobBatch,
    waitingCount: number,
  ): Promise<MeasuringEnd> {
    const ready = forWorkers(batch, loaded);
    const place = ready.jobs.length;
    const count = Math.min(batch.workers, place + waitingCount);
    const startUps = Array.from({ length: Math.max(0, count - place - 1) }, () => ({ ...job, parts: [] }));
    let end: MeasuringEnd | undefined;
    let stopped: MeasuringEnd = { type: 'stopped' };
    const workers = await this.#workersFor(loaded);
    const how = await workers.run<Job | MeasuringJob, JobResult | SystemMeasurement | undefined>({
      ...ready,
      jobs: [...ready.jobs, job, ...startUps],
      shared: this.#shared,
      onResult(index, result) {
        if (isResult(result)) ready.onResult(index, result);
        else if (index === place && result !== undefined) end = { type: 'measured', measurement: result };
      },
      onAborted(index, abort) {
        if (index === place) end = { type: 'aborted', resultOf: abortedResult(abort, loaded, batch) };
        return index < place ? ready.onAborted(index, abort) : undefined;
      },
      onStopped:
        ready.onStopped &&
        ((result) => {
          if (isResult(result)) ready.onStopped!(result);
          else stopped = { type: 'stopped', measurement: result };
        }),
      isLast: (result) => isResult(result) && ready.isLast?.(result) === true,
      // The worker that has measured is warm, and has yet to report which lines that has covered.
      isFollowedUp: (result) => !isResult(result) || ready.isFollowedUp?.(result) === true,
    });
    return how === 'aborted' ? stopped : end!;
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

/** A batch as workers take it, apart from the data that they share. */
const forWorkers = (batch: JobBatch, loaded: Loaded): Batch<Job, JobResult> => ({
  ...batch,
  onResult(index, result) {
    loaded.filesRead?.addResult(result);
    batch.onResult(index, result);
  },
  onAborted: (index, abort) => abortedResult(abort, loaded, batch)(batch.jobs[index]!.seed),
});

const isResult = (result: JobResult | SystemMeasurement | undefined): result is JobResult =>
  result !== undefined && 'outcome' in result;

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
