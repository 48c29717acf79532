/** Performs one job in the current thread, which may be a worker. */

import { isSameCause } from '../../check/cause.ts';
import { orderCountsIn } from '../../engine/explain/suspects/rare-orders.ts';
import {
  type Catalogue,
  type Outcome,
  type RunOptions,
  type Scenario,
  shrink,
  type Tap,
  withoutRecord,
} from '../../engine/index.ts';
import type { Heartbeat } from '../../engine/kernel/heartbeat.ts';
import { causeOf, focusedOn } from '../../engine/run/judging/causes.ts';
import { planOf } from '../../engine/run/plan.ts';
import { runsProcesses } from '../../engine/scenario/machines/spec.ts';
import { sizeOf } from '../../engine/search/shrink/shrunk.ts';
import { collectingReads } from '../../platform/files-read.ts';
import { collectingReplies } from '../../programs/databases/replies.ts';
import type { RealTime } from '../../programs/process/real-time.ts';
import { LoopError } from '../../sandbox/guards/endless-loop.ts';
import { runGuarded } from '../../sandbox/harness/guarded.ts';
import type { Loaded } from '../load/load.ts';
import { abortedOutcome } from './aborted.ts';
import { runTwice } from './difference.ts';
import { postGain } from './gains.ts';
import type { Job, JobResult } from './job-data.ts';
import { SharedShrinkProgress } from './job-data.ts';
import { sweepPluginsOf } from './plugin.ts';
import { RunMemory } from './run-memory.ts';
import type { JobRunner } from './worker-pool.ts';

/** What the runs of a job have in common. */
interface Program extends Pick<Loaded, 'hooks'> {
  readonly scenario: Scenario;
  readonly catalogue: Catalogue;
  readonly realTime?: RealTime | undefined;
}

const memories = new WeakMap<Catalogue, RunMemory>();

export async function performJob(job: Job, program: Program, heartbeat?: Heartbeat): Promise<JobResult> {
  const runs = new JobRuns(job, program, heartbeat);
  return runs.withFiles(await resultOf(job, program, runs, heartbeat));
}

async function resultOf(
  job: Job,
  program: Program,
  runs: JobRuns,
  heartbeat?: Heartbeat,
): Promise<JobResult> {
  const { scenario, catalogue, realTime } = program;
  const { seed, settings, twice } = job;
  if (heartbeat !== undefined && runsProcesses(scenario.machines)) heartbeat.activity = '';
  if (job.studies) return runs.study();
  if (job.recordsReplies) {
    const { outcome, replies = {} } = await runs.recorded();
    return { outcome: withoutRecord(outcome), replies };
  }
  if (job.countsOrders) {
    const { record, ...outcome } = await runs.simulate(scenario, seed, () => ({ record: 'full' }));
    return { outcome, ...(record && outcome.verdict === 'passed' && { orderCounts: orderCountsIn(record) }) };
  }
  if (job.inspection !== undefined) {
    const { inspection, found } = await sweepPluginsOf(program.catalogue)[0]!.inspect(job.inspection);
    return { outcome: await runs.simulate(scenario, seed, () => ({ ...settings, inspection })), found };
  }
  if (job.shrink !== undefined && realTime === undefined) return shrinkJob(job.shrink, program, runs);

  const run = (runSeed: string, record: 'lean' | 'full', tap?: () => Tap) =>
    runs.simulate(scenario, runSeed, () => ({ ...settings, record, ...(tap && { tap: tap() }) }));
  const record = settings?.record ?? 'lean';
  const asAsked = (outcome: Outcome) => (record === 'full' ? outcome : withoutRecord(outcome));
  if (twice === 'after another') {
    const result = await runTwice((tap) => run(seed, 'full', tap), {
      between: () => run(`${seed}, another`, 'lean'),
    });
    return { ...result, outcome: asAsked(result.outcome) };
  }
  if (realTime !== undefined) {
    // No failure can be repeated, so each is recorded at once.
    const outcome = await run(seed, 'full');
    return { outcome: outcome.verdict === 'failed' ? outcome : asAsked(outcome) };
  }
  if (job.repeats !== undefined) {
    const outcome = await run(seed, 'lean');
    if (outcome.fingerprint === job.repeats) return { outcome };
    // Two further runs may show where the difference begins.
    const { difference } = await runTwice((tap) => run(seed, 'lean', tap));
    return { outcome, difference: difference ?? { fingerprints: [job.repeats, outcome.fingerprint] } };
  }
  if (twice !== undefined) {
    // A failure will be needed with everything recorded, so its second run serves both purposes.
    const repeat = ({ verdict }: Outcome) =>
      verdict === 'failed' && runs.areRemembered ? runs.recorded().then(({ outcome }) => outcome) : undefined;
    return runTwice((tap) => run(seed, record, tap), { repeat });
  }
  // A remembered run has observed nothing.
  if (record === 'full' && runs.areRemembered && settings?.observe === undefined)
    return { outcome: (await runs.recorded()).outcome };
  // Recording adds about a quarter to a run of executables, and saves a whole run if it fails.
  if (record === 'lean' && catalogue.hasExecutables && runs.areRemembered)
    return { outcome: withoutRecord((await runs.recordedAnew()).outcome) };
  return { outcome: runs.knownFailure ?? (await run(seed, record)) };
}

async function shrinkJob(
  { budget, focus, memory, channelName, knownCauses, abortedRuns }: NonNullable<Job['shrink']>,
  { scenario, catalogue }: Program,
  runs: JobRuns,
): Promise<JobResult> {
  const progress = new SharedShrinkProgress(memory);
  const outcome = focusedOn((await runs.recorded()).outcome, focus);
  const onGain = (smaller: Scenario, run: Outcome) => {
    postGain(channelName, {
      scenario: smaller,
      outcome: run,
      before: sizeOf(planOf(scenario, outcome), outcome),
    });
    if (knownCauses.some((known) => isSameCause(known, causeOf(run.violations[0]!)))) progress.stop();
  };
  let shrinkEvents = 0;
  const shrunk = await shrink(
    scenario,
    outcome,
    async (variant, seed, record, replay) => {
      const run = await runs.simulate(variant, seed, () => ({ record, ...(replay && { replay }) }));
      shrinkEvents += run.events;
      return run;
    },
    {
      catalogue,
      budget,
      abortedRuns,
      nowMs: () => performance.now(),
      onProgress: (now) => progress.write(now),
      onGain,
      isStopped: () => progress.isStopped,
    },
  );
  return { outcome, ...(shrunk && { shrunk, shrinkEvents }) };
}

/** Performs the runs of one job, unless this thread remembers them. */
class JobRuns {
  readonly #job: Job;
  readonly #program: Program;
  readonly #heartbeat: Heartbeat | undefined;
  readonly #memory: RunMemory;

  constructor(job: Job, program: Program, heartbeat: Heartbeat | undefined) {
    this.#job = job;
    this.#program = program;
    this.#heartbeat = heartbeat;
    // A mutant is another program in the same catalogue.
    this.#memory = (job.mutant === undefined && memories.get(program.catalogue)) || new RunMemory();
    if (job.mutant === undefined) memories.set(program.catalogue, this.#memory);
    const { calibrationCache } = this.#memory.caches;
    if (job.study !== undefined && !calibrationCache.has(program.scenario))
      calibrationCache.adopt(program.scenario, job.study.calibration, job.study.filesRead);
  }

  /** Begins the job's seed, which measures the system first, and stops it at once. */
  async study(): Promise<JobResult> {
    const { scenario } = this.#program;
    const outcome = await this.simulate(scenario, this.#job.seed, () => ({ untilUs: 0 }));
    const cache = this.#memory.caches.calibrationCache;
    const [calibration, filesRead] = [cache.get(scenario), cache.filesRead.get(scenario)];
    return { outcome, ...(calibration && { calibration }), ...(filesRead && { filesRead }) };
  }

  /** Adds what the failed runs of a result have read. */
  withFiles(result: JobResult): JobResult {
    const filesByRun = this.#memory.filesOf(result);
    return filesByRun === undefined ? result : { ...result, filesByRun };
  }

  /** Whether the failure of this job is worth remembering, and follows from its scenario and its seed alone. */
  get areRemembered(): boolean {
    const { scenario } = this.#program;
    const isPlain = Object.keys(this.#job.settings ?? {}).every(
      (key) => key === 'record' || key === 'observe',
    );
    return isPlain && runsProcesses(scenario.machines);
  }

  /** For a job that only wants the record of a script, and no verdict: the run that has confirmed it, if this thread has performed that. */
  get knownFailure(): Outcome | undefined {
    const { seed, settings: { isAlone, record, ...others } = {} } = this.#job;
    const isOnlyRecorded = isAlone && record === 'full' && Object.keys(others).length === 0;
    return isOnlyRecorded ? this.#memory.failureOf(this.#program.scenario, seed)?.outcome : undefined;
  }

  readonly #remember: RunOptions['remember'] = async (scenario, seed, run) => {
    const record = () => collectingReplies(run).then(([outcome, replies]) => ({ outcome, replies }));
    return (await this.#memory.recall(scenario, seed, record)).outcome;
  };

  /** The run of the job's seed with everything recorded, including the replies of servers. */
  recorded(): Promise<JobResult> {
    const record = () => this.#record();
    return this.areRemembered
      ? this.#memory.recall(this.#program.scenario, this.#job.seed, record)
      : record();
  }

  /** Like `recorded`, but always performs the run, and observes what the job asks for. */
  async recordedAnew(): Promise<JobResult> {
    const { seed, settings } = this.#job;
    const result = await this.#record(settings);
    const { observed: _, ...outcome } = result.outcome;
    this.#memory.keep(this.#program.scenario, seed, { ...result, outcome });
    return result;
  }

  async #record(settings?: Job['settings']): Promise<JobResult> {
    const [outcome, replies] = await collectingReplies(() =>
      this.simulate(this.#program.scenario, this.#job.seed, () => ({ ...settings, record: 'full' })),
    );
    return { outcome, replies };
  }

  async simulate(scenario: Scenario, seed: string, options: () => RunOptions): Promise<Outcome> {
    const { catalogue, hooks, realTime } = this.#program;
    const all = () => ({ ...this.#memory.caches, remember: this.#remember, ...hooks, ...options() });
    const [outcome, log] = await collectingReads(() =>
      runGuarded(scenario, seed, catalogue, all, this.#heartbeat, realTime),
    );
    if (outcome.verdict === 'failed') this.#memory.keepFiles(outcome, log.files);
    return outcome;
  }
}

/**
 * Runs jobs one after the other in the calling thread: protocols that are given as values cannot be sent to a worker.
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
