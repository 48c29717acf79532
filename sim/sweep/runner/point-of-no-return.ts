/** Finds the point of no return of a failure, in workers. */
import { availableParallelism } from 'node:os';
import { type Outcome, type PointOfNoReturn, pointOfNoReturn, redrawnRunsMax } from '../../engine/index.ts';
import type { Loaded } from '../load/load.ts';
import type { Job } from './job-data.ts';
import { type JobRunner, withWorkerPool } from './worker-pool.ts';

export interface PointOfNoReturnOptions {
  /** The budget, in events of the loop. Runs that are too long for it are not examined. */
  readonly events: number;
  readonly signal?: AbortSignal;
  readonly pool?: JobRunner;
  /** Called after each run. */
  readonly onRun?: (done: number) => void;
}

/**
 * @param outcome a failed run of the scenario, with its record
 * @returns undefined if the run is too long, if it fails whatever happens, or if the search was aborted
 */
export async function findPointOfNoReturn(
  loaded: Loaded,
  { seed, violations, virtualUs, events, record }: Outcome,
  options: PointOfNoReturnOptions,
): Promise<PointOfNoReturn | undefined> {
  const [violation] = violations;
  if (violation === undefined || record === undefined) return undefined;
  // What happened at the very moment of the violation belongs to the part that is kept.
  const endUs = (violation.atUs ?? virtualUs) + 1;
  if (events * redrawnRunsMax(endUs) > options.events) return undefined;
  let done = 0;
  return withWorkerPool(options.pool, (pool) =>
    pointOfNoReturn(seed, endUs, record.trace, async (seeds) => {
      const failures: boolean[] = seeds.map(() => false);
      const end = await pool.run(loaded, {
        jobs: seeds.map((branch): Job => ({ seed: branch })),
        workers: availableParallelism(),
        onResult: (index, { outcome }) => {
          failures[index] = outcome.violations[0]?.check === violation.check;
          done += 1;
          options.onRun?.(done);
        },
        signal: options.signal,
      });
      return end === 'finished' ? failures : undefined;
    }),
  );
}
