/** Answers the jobs whose results are known already, without running them again. */
import type { Loaded } from '../load/load.ts';
import type { Job, JobResult, JobRunner } from './job-data.ts';

export interface KnownResults {
  resultOf(loaded: Loaded, job: Job): JobResult | undefined;
  /** Is called with the result of each job that had to run. */
  onNew?(loaded: Loaded, job: Job, result: JobResult): void;
}

export const withKnownResults = (runner: JobRunner, known: KnownResults): JobRunner => ({
  run(loaded, batch) {
    const missing: number[] = [];
    for (const [index, job] of batch.jobs.entries()) {
      const result = known.resultOf(loaded, job);
      if (result === undefined) missing.push(index);
      else batch.onResult(index, result);
    }
    return runner.run(loaded, {
      ...batch,
      jobs: missing.map((index) => batch.jobs[index]!),
      onResult(place, result) {
        const index = missing[place]!;
        known.onNew?.(loaded, batch.jobs[index]!, result);
        batch.onResult(index, result);
      },
    });
  },
});
