/** What the pool and its workers exchange. */

import type { OrderCounts } from '../../engine/explain/suspects/rare-orders.ts';
import type { Cause, Difference, Outcome, RunSettings, Scenario, Violation } from '../../engine/index.ts';
import type { Profile, ProfilePart } from '../../engine/run/profile/profile.ts';
import type { Coverage } from '../../engine/search/coverage.ts';
import type { ShrinkBudget } from '../../engine/search/shrink/budget.ts';
import type { ShrinkProgress } from '../../engine/search/shrink/shrinker.ts';
import type { Shrunk } from '../../engine/search/shrink/shrunk.ts';
import type { FilesByRun, FilesRead } from '../../platform/files-read.ts';
import type { Transcripts } from '../../programs/databases/replies.ts';
import type { Servers } from '../../programs/databases/server-facts.ts';
import type { Batch } from '../../sandbox/threads/workers.ts';
import type { Loaded } from '../load/load.ts';
import type { LiveJob, LiveView } from './live-job.ts';

/** Shared by all jobs of a sweep. */
export interface Shared {
  readonly scenario: Scenario;
  /** The absolute path of the user's module or folder, as in `Loaded.module`. */
  readonly module?: string;
  readonly services?: Servers | undefined;
  /** Is equal for the variants of a scenario that run the same programs, such as the shrunk one. A worker loads those only once. */
  readonly programs?: string;
  /**
   * If present, bugs are planted in the module. In this shared memory, runs set the element of each mutant that they
   * execute to 1.
   */
  readonly executed?: Int32Array;
}

/** The profile of a system, and the files that were read to measure it. Every result that builds on the former depends on the latter. */
export interface SystemMeasurement {
  readonly profile: Profile;
  readonly filesRead: FilesRead | undefined;
}

/** Measures parts of a profile, and results in a `SystemMeasurement`. Without any parts, it only has its worker load the programs. */
export interface MeasuringJob extends Pick<JobBase, 'coverage' | 'findsCode' | 'measurement'> {
  readonly type: 'measure';
  readonly parts: readonly ProfilePart[];
}

/** A task about one seed. `perform.ts` has a case for each type, and `live-job.ts` the one for live runs. */
export type Job = RunJob | RepeatJob | RepliesJob | OrdersJob | InspectionJob | ShrinkJob | LiveStepJob;

interface JobBase {
  readonly seed: string;
  /** What has been measured so far. */
  readonly measurement?: SystemMeasurement | undefined;
  /** The index of the planted bug that is active. */
  readonly mutant?: number;
  /** Also measure what the runs of this seed exercise, or only which lines, which takes no further runs. All jobs of a worker must agree. */
  readonly coverage?: 'all' | 'lines';
  /** Also report functions that were never called before. Not together with `coverage`. */
  readonly findsCode?: true;
}

export interface RunJob extends JobBase {
  readonly type: 'run';
  readonly settings?: RunSettings;
  /** Run the seed again, at once or after another seed, and compare. The latter takes longer, and finds more. */
  readonly twice?: 'at once' | 'after another';
}

/** Runs a seed that has run before, and compares. */
export interface RepeatJob extends JobBase {
  readonly type: 'repeat';
  readonly settings?: RunSettings;
  readonly fingerprint: string;
}

/** Records what the services answer. */
interface RepliesJob extends JobBase {
  readonly type: 'replies';
}

/** Records the run, but only reports how its messages have arrived. */
interface OrdersJob extends JobBase {
  readonly type: 'orders';
}

/** Performs the trial before a sweep, and lets a plug-in look inside its programs. See `SweepPlugin.inspectionsFor`. */
interface InspectionJob extends JobBase {
  readonly type: 'inspection';
  readonly request: object;
}

/** Shrinks the failure of the seed. */
export interface ShrinkJob extends JobBase {
  readonly type: 'shrink';
  readonly budget: Partial<ShrinkBudget>;
  /** The violation to shrink. Default: the first. */
  readonly focus?: Violation | undefined;
  /** The memory of a `SharedShrinkProgress`. */
  readonly memory: SharedArrayBuffer;
  /** The channel on which `Gains` listens. */
  readonly channelName: string;
  /** The search ends once the failure has one of these causes. */
  readonly knownCauses: readonly Cause[];
  /** The numbers of the runs to leave out, because they hung in an earlier search. */
  readonly abortedRuns: readonly number[];
}

/** Takes a live run further. All jobs of one run must go to the same worker. */
interface LiveStepJob extends JobBase, LiveJob {
  readonly type: 'live';
}

/** The settings of a job's runs. */
export function settingsOf(job: Job): RunSettings {
  if (job.type === 'inspection') return { isTrial: true };
  if (job.type === 'shrink' || job.type === 'replies' || job.type === 'orders') return { record: 'full' };
  return ('settings' in job && job.settings) || {};
}

export interface JobResult {
  readonly coverage?: Coverage;
  /** The places of functions that the worker called for the first time. This depends on what it has done before. */
  readonly newCode?: readonly string[];
  readonly outcome: Outcome;
  /** What the programs have read in this worker so far. */
  readonly filesRead?: FilesRead;
  /** What the original and the shrunk run have read, if they have failed. */
  readonly filesByRun?: FilesByRun;
  readonly live?: LiveView;
  readonly replies?: Transcripts;
  /** What an inspection has found. */
  readonly found?: object;
  /** How the second run differed from the first. */
  readonly difference?: Difference;
  /** Absent if the failure could not be shrunk. */
  readonly shrunk?: Shrunk;
  /** How many events the runs of shrinking have had in all. */
  readonly shrinkEvents?: number;
  readonly orderCounts?: OrderCounts;
}

/** Jobs of one scenario. A job that ends without a result has the outcome of an aborted run. */
export interface JobBatch extends Omit<Batch<Job, JobResult>, 'shared' | 'onAborted'> {
  /** Whether a job that throws an error fails the batch instead. */
  readonly throwsErrors?: boolean;
}

/** Runs the jobs of a sweep, here or elsewhere. */
export interface JobRunner {
  run(loaded: Loaded, batch: JobBatch): Promise<'finished' | 'aborted'>;
}

const slots = { runs: 0, gains: 1, faults: 2, operations: 3, nodes: 4, isStopped: 5 } as const;

/** How far shrinking has come and whether it must stop, in memory that a worker shares with the thread that waits for it. */
export class SharedShrinkProgress {
  readonly memory: SharedArrayBuffer;
  readonly #values: Int32Array;

  constructor(memory = new SharedArrayBuffer(Object.keys(slots).length * Int32Array.BYTES_PER_ELEMENT)) {
    this.memory = memory;
    this.#values = new Int32Array(memory);
  }

  read(): ShrinkProgress {
    const [runs = 0, gains = 0, faults = 0, operations = 0, nodes = 0] = this.#values;
    return { runs, gains, faults, operations, nodes };
  }

  write({ runs, gains, faults, operations, nodes }: ShrinkProgress): void {
    this.#values.set([runs, gains, faults, operations, nodes]);
  }

  get isStopped(): boolean {
    return this.#values[slots.isStopped] === 1;
  }

  stop(): void {
    this.#values[slots.isStopped] = 1;
  }
}

/**
 * The name of a global function that tells a program with planted bugs whether the one with this index is active. An instance
 * that is created while there is no such function has no bugs.
 */
export const activeMutant = 'skerryMutant';
