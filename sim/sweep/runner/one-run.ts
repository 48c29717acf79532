/** Performs a single run in a worker. */
import type { Outcome, RunSettings } from '../../engine/index.ts';
import type { Loaded } from '../load/load.ts';
import type { Job, JobResult } from './job-data.ts';
import { borrowedOrNew, type JobRunner } from './worker-pool.ts';

export interface OneRunOptions {
  /** Runs the jobs, and is not closed. Default: temporary workers. */
  readonly pool?: JobRunner | undefined;
  /** A run hangs if one event takes this much processor time, in milliseconds. */
  readonly watchdogMs?: number | undefined;
}

export type FullRunOptions = Pick<RunSettings, 'replay' | 'untilUs' | 'outlastsInvariants'> & OneRunOptions;

/** Runs one seed and records everything. */
export async function runFully(loaded: Loaded, seed: string, options: FullRunOptions = {}): Promise<Outcome> {
  return (await runOne(loaded, recordingJob(seed, options), options)).outcome;
}

export function recordingJob(seed: string, { replay, untilUs, outlastsInvariants }: FullRunOptions): Job {
  return {
    type: 'run',
    seed,
    settings: {
      record: 'full',
      ...(replay && { replay }),
      ...(untilUs !== undefined && { untilUs }),
      ...(outlastsInvariants && { outlastsInvariants }),
    },
  };
}

/** @param throwsErrors false to get an inconclusive outcome if the run cannot be prepared or judged */
export const runOne = async (
  loaded: Loaded,
  job: Job,
  options: OneRunOptions,
  throwsErrors = true,
): Promise<JobResult> => (await runUntil(undefined, loaded, job, options, throwsErrors))!;

/** Like `runOne`, but resolves with undefined if the signal comes first. */
export async function runUntil(
  signal: AbortSignal | undefined,
  loaded: Loaded,
  job: Job,
  { pool, watchdogMs }: OneRunOptions,
  throwsErrors = true,
): Promise<JobResult | undefined> {
  let result: JobResult | undefined;
  await using workers = borrowedOrNew(pool);
  await workers.run(loaded, {
    jobs: [job],
    workers: 1,
    onResult: (_, done) => {
      result = done;
    },
    throwsErrors,
    watchdogMs,
    signal,
  });
  return result;
}
