import { performJob } from './perform.ts';
import type { JobRunner } from './worker-pool.ts';

/**
 * Runs jobs one after the other in the calling thread: test bodies and protocols that are given as values cannot be sent to a worker.
 * There is no watchdog, so a program with an endless loop blocks the thread, and a job that throws an error fails its batch.
 */
export const callingThread: JobRunner = {
  async run(loaded, { jobs, onResult, signal }) {
    for (const [index, job] of jobs.entries()) {
      if (signal?.aborted) return 'aborted';
      onResult(index, await performJob(job, loaded));
    }
    return 'finished';
  },
};
