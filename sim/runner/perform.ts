/** Performs one job in the current thread, which may be a worker. */

import { LoopError } from '../guards/endless-loop.ts';
import {
  type Catalogue,
  type Outcome,
  type Probe,
  type RunOptions,
  type Scenario,
  shrink,
  withoutRecord,
} from '../index.ts';
import type { Heartbeat } from '../kernel/heartbeat.ts';
import { runGuarded } from '../load/guarded.ts';
import type { Loaded } from '../load/load.ts';
import type { RealTime } from '../load/real-time.ts';
import { abortedOutcome } from './aborted.ts';
import { runTwice } from './difference.ts';
import type { Job, JobResult } from './job-data.ts';
import { SharedShrinkProgress } from './job-data.ts';
import { shrinkAroundBody } from './test-body.ts';
import type { JobRunner } from './worker-pool.ts';

/** What the runs of a job have in common. */
interface Program extends Pick<Loaded, 'driver'> {
  readonly scenario: Scenario;
  readonly catalogue: Catalogue;
  readonly realTime?: RealTime | undefined;
}

/** The seeds of a sweep, and the attempts of shrinking, share their serial runs and their fault-free run. */
const sharedCaches = new WeakMap<Catalogue, Caches>();

type Caches = Required<Pick<RunOptions, 'serialCache' | 'timescalesCache'>>;

const createCaches = (): Caches => ({ serialCache: new Map(), timescalesCache: new WeakMap() });

export async function performJob(job: Job, program: Program, heartbeat?: Heartbeat): Promise<JobResult> {
  const { scenario, catalogue, realTime, driver } = program;
  if (job.recordsReplies) {
    const { collectingReplies } = await import('../services/replies.ts');
    // Runs without the cache of serial runs, so that the serial runs are recorded, too.
    const run = () => runGuarded(scenario, job.seed, catalogue, createCaches(), heartbeat);
    const [outcome, replies] = await collectingReplies(run);
    return { outcome, replies };
  }
  const { seed, settings, twice } = job;
  // A mutant is another program in the same catalogue.
  const caches = (job.mutant === undefined && sharedCaches.get(catalogue)) || createCaches();
  if (job.mutant === undefined) sharedCaches.set(catalogue, caches);
  const simulate = (variant: Scenario, ownSeed: string, options: () => RunOptions): Promise<Outcome> =>
    runGuarded(
      variant,
      ownSeed,
      catalogue,
      () => Object.assign({}, caches, driver && { driver }, options()),
      heartbeat,
      realTime,
    );

  if (job.shrink !== undefined && realTime === undefined) {
    const { budget, memory, abortedRuns } = job.shrink;
    const progress = new SharedShrinkProgress(memory);
    const outcome = await simulate(scenario, seed, () => ({ record: 'full' }));
    const shrunk = await (driver === undefined ? shrink : shrinkAroundBody)(
      scenario,
      outcome,
      (variant, ownSeed, record, replay) =>
        simulate(variant, ownSeed, () => ({ record, ...(replay && { replay }) })),
      {
        catalogue,
        budget,
        abortedRuns,
        nowMs: () => performance.now(),
        onProgress: (now) => progress.write(now),
        isStopped: () => progress.isStopped,
      },
    );
    return { outcome, ...(shrunk && { shrunk }) };
  }

  const run = (runSeed: string, record: 'lean' | 'full', probe?: () => Probe) =>
    simulate(scenario, runSeed, () => Object.assign({}, settings, { record }, probe && { probe: probe() }));
  const record = settings?.record ?? 'lean';
  const asAsked = (outcome: Outcome) => (record === 'full' ? outcome : withoutRecord(outcome));
  if (twice === 'after another') {
    const result = await runTwice(
      (probe) => run(seed, 'full', probe),
      () => run(`${seed}, another`, 'lean'),
    );
    return { ...result, outcome: asAsked(result.outcome) };
  }
  if (realTime !== undefined) {
    // No failure can be repeated, so each is recorded at once.
    const outcome = await run(seed, 'full');
    return { outcome: outcome.verdict === 'failed' ? outcome : asAsked(outcome) };
  }
  return twice === undefined
    ? { outcome: await run(seed, record) }
    : runTwice((probe) => run(seed, record, probe));
}

/**
 * Runs jobs one after the other in the calling thread: test bodies and protocols that are given as values cannot be sent to a worker.
 * A job that hangs has the outcome of an aborted run, and one that throws an error fails its batch.
 */
export const callingThread: JobRunner = {
  async run(loaded, { jobs, onResult, signal }) {
    for (const [index, job] of jobs.entries()) {
      if (signal?.aborted) return 'aborted';
      const result = await performJob(job, loaded).catch((error) => {
        if (!(error instanceof LoopError)) throw error;
        return { outcome: abortedOutcome(job.seed, { ...error, cause: 'hang', error }, loaded) };
      });
      onResult(index, result);
    }
    return 'finished';
  },
};
