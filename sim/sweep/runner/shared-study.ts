/** Lets one worker measure a cluster of programs for all of them. The result follows from the scenario and its programs alone. */
import { needsCalibration } from '../../engine/run/settings/calibration.ts';
import { isClusterOfPrograms } from '../../engine/scenario/cluster.ts';
import type { Loaded } from '../load/load.ts';
import type { Job, JobResult, Study } from './job-data.ts';

/** What a study needs to know of a batch of jobs, and passes on to its own. */
interface StudiedBatch {
  readonly jobs: readonly Job[];
  readonly workers: number;
  onResult(index: number, result: JobResult): void;
  readonly onActivity?: ((activity: string) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly watchdogMs?: number | undefined;
}

type Perform = (loaded: Loaded, batch: StudiedBatch) => Promise<unknown>;

/** The other kinds of jobs run something else, or count the code that all runs of their worker execute. */
const sweepKeys = ['seed', 'settings', 'twice', 'repeats'];
const isOfSweep = (job: Job): boolean => Object.keys(job).every((key) => sweepKeys.includes(key));

export class SharedStudy {
  readonly #perform: Perform;
  /** Undefined if the study has had no result. Each worker then meets the same trouble, and reports it with its seed. */
  readonly #known = new WeakMap<Loaded, Study | undefined>();

  constructor(perform: Perform) {
    this.#perform = perform;
  }

  /** The jobs of a batch, with the measurements that they need. The first batch that several workers share waits for those. */
  async jobsOf(loaded: Loaded, batch: StudiedBatch): Promise<readonly Job[]> {
    const { jobs, workers, onActivity, signal, watchdogMs } = batch;
    const { scenario, isRealTime } = loaded;
    if (isRealTime || !isClusterOfPrograms(scenario) || !needsCalibration(scenario) || !jobs.every(isOfSweep))
      return jobs;
    if (!this.#known.has(loaded) && Math.min(workers, jobs.length) > 1)
      await this.#perform(loaded, {
        jobs: [{ seed: jobs[0]!.seed, studies: true }],
        workers: 1,
        onResult: (_, { calibration, filesRead }) =>
          this.#known.set(loaded, calibration && { calibration, filesRead }),
        onActivity,
        signal,
        watchdogMs,
      });
    const study = this.#known.get(loaded);
    return study === undefined ? jobs : jobs.map((job) => ({ ...job, study }));
  }
}
