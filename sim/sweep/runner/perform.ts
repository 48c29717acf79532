/** Performs one job in the current thread, which may be a worker. */

import { isSameCause } from '../../check/cause.ts';
import { orderCountsIn } from '../../engine/explain/suspects/rare-orders.ts';
import {
  type Catalogue,
  type Outcome,
  type RunOptions,
  type RunSettings,
  type Scenario,
  shrink,
  type Tap,
  withoutRecord,
} from '../../engine/index.ts';
import type { Heartbeat } from '../../engine/kernel/heartbeat.ts';
import { invariant } from '../../engine/kernel/invariant.ts';
import { causeOf, focusedOn } from '../../engine/run/judging/causes.ts';
import { planOf } from '../../engine/run/plan.ts';
import { missingParts } from '../../engine/run/profile/profile.ts';
import { runsProcesses } from '../../engine/scenario/machines/spec.ts';
import { measureSystem } from '../../engine/search/profile/measure.ts';
import { partsFor } from '../../engine/search/profile/needs.ts';
import { sizeOf } from '../../engine/search/shrink/shrunk.ts';
import { collectingReads, inheritReads } from '../../platform/files-read.ts';
import { collectingReplies } from '../../programs/databases/replies.ts';
import type { RealTime } from '../../programs/process/real-time.ts';
import { LoopError } from '../../sandbox/guards/endless-loop.ts';
import { runGuarded, withGuards } from '../../sandbox/harness/guarded.ts';
import type { Loaded } from '../load/load.ts';
import { abortedOutcome } from './aborted.ts';
import { runTwice } from './difference.ts';
import { postGain } from './gains.ts';
import type {
  Job,
  JobResult,
  JobRunner,
  MeasuringJob,
  RepeatJob,
  RunJob,
  ShrinkJob,
  SystemMeasurement,
} from './job-data.ts';
import { SharedShrinkProgress, settingsOf } from './job-data.ts';
import { MeasuringRunner } from './measuring-runner.ts';
import { sweepPluginsOf } from './plugin.ts';
import { RunMemory } from './run-memory.ts';

/** What the runs of a job have in common. */
interface Program extends Pick<Loaded, 'hooks'> {
  readonly scenario: Scenario;
  readonly catalogue: Catalogue;
  readonly realTime?: RealTime | undefined;
}

const memories = new WeakMap<Catalogue, RunMemory>();

/** A live run goes on between its jobs, so only a worker can hold it. */
type FiniteJob = Exclude<Job, { type: 'live' }>;

export async function performJob(
  job: FiniteJob,
  program: Program,
  heartbeat?: Heartbeat,
): Promise<JobResult> {
  const runs = new JobRuns(job, program, heartbeat);
  clearActivity(program, heartbeat);
  return runs.withFiles(await resultOf(job, program, runs));
}

export async function performMeasuring(
  { parts, measurement }: Pick<MeasuringJob, 'parts' | 'measurement'>,
  program: Program,
  heartbeat?: Heartbeat,
): Promise<SystemMeasurement> {
  const { scenario, catalogue, hooks, realTime } = program;
  const request = { parts, known: measurement?.profile };
  clearActivity(program, heartbeat);
  const [profile, log] = await collectingReads(() => {
    inheritReads(measurement?.filesRead);
    return withGuards(
      (pump, guards) => measureSystem(scenario, request, catalogue, pump, { ...hooks, ...guards }),
      heartbeat,
      realTime,
    );
  });
  return { profile, filesRead: log.files };
}

function clearActivity({ scenario }: Program, heartbeat: Heartbeat | undefined): void {
  if (heartbeat !== undefined && runsProcesses(scenario.machines)) heartbeat.activity = '';
}

async function resultOf(job: FiniteJob, program: Program, runs: JobRuns): Promise<JobResult> {
  const { scenario, catalogue, realTime } = program;
  const { seed } = job;
  switch (job.type) {
    case 'run':
      return runJob(job, program, runs);
    case 'repeat':
      return repeatJob(job, program, runs);
    case 'shrink':
      return realTime === undefined
        ? shrinkJob(job, program, runs)
        : runJob({ type: 'run', seed }, program, runs);
    case 'replies': {
      const { outcome, replies = {} } = await runs.recorded();
      return { outcome: withoutRecord(outcome), replies };
    }
    case 'orders': {
      const { record, ...outcome } = await runs.simulate(scenario, seed, () => ({ record: 'full' }));
      return {
        outcome,
        ...(record && outcome.verdict === 'passed' && { orderCounts: orderCountsIn(record) }),
      };
    }
    case 'inspection': {
      const { inspection, found } = await sweepPluginsOf(catalogue)[0]!.inspect(job.request);
      return {
        outcome: await runs.simulate(scenario, seed, () => ({ ...settingsOf(job), inspection })),
        found,
      };
    }
  }
}

async function repeatJob(
  { seed, settings, fingerprint }: RepeatJob,
  { scenario }: Program,
  runs: JobRuns,
): Promise<JobResult> {
  const run = (tap?: () => Tap) =>
    runs.simulate(scenario, seed, () => ({ ...settings, record: 'lean', ...(tap && { tap: tap() }) }));
  const outcome = await run();
  if (outcome.fingerprint === fingerprint) return { outcome };
  // Two further runs may show where the difference begins.
  const { difference } = await runTwice(run);
  return { outcome, difference: difference ?? { fingerprints: [fingerprint, outcome.fingerprint] } };
}

async function runJob(
  { seed, settings, twice }: RunJob,
  program: Program,
  runs: JobRuns,
): Promise<JobResult> {
  const { scenario, catalogue, realTime } = program;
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
  { budget, focus, memory, channelName, knownCauses, abortedRuns }: ShrinkJob,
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
    const cause = causeOf(run.violations[0]!);
    if (knownCauses.some((known) => isSameCause(known, cause) && known.anomaly === cause.anomaly))
      progress.stop();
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
  #measurement: SystemMeasurement | undefined;

  constructor(job: Job, program: Program, heartbeat: Heartbeat | undefined) {
    this.#job = job;
    this.#program = program;
    this.#heartbeat = heartbeat;
    // A mutant is another program in the same catalogue.
    this.#memory = (job.mutant === undefined && memories.get(program.catalogue)) || new RunMemory();
    if (job.mutant === undefined) memories.set(program.catalogue, this.#memory);
    this.#measurement = job.measurement;
  }

  /** Adds what the failed runs of a result have read. */
  withFiles(result: JobResult): JobResult {
    const filesByRun = this.#memory.filesOf(result);
    return filesByRun === undefined ? result : { ...result, filesByRun };
  }

  /** Whether the failure of this job is worth remembering, and follows from its scenario and its seed alone. */
  get areRemembered(): boolean {
    const { scenario } = this.#program;
    const isPlain = Object.keys(settingsOf(this.#job)).every((key) => key === 'record' || key === 'observe');
    return isPlain && runsProcesses(scenario.machines);
  }

  /** For a job that only wants the record of a script, and no verdict: the run that has confirmed it, if this thread has performed that. */
  get knownFailure(): Outcome | undefined {
    const { isAlone, record, ...others } = settingsOf(this.#job);
    const isOnlyRecorded = isAlone && record === 'full' && Object.keys(others).length === 0;
    return isOnlyRecorded
      ? this.#memory.failureOf(this.#program.scenario, this.#job.seed)?.outcome
      : undefined;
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
    const result = await this.#record(settingsOf(this.#job));
    const { observed: _, ...outcome } = result.outcome;
    this.#memory.keep(this.#program.scenario, this.#job.seed, { ...result, outcome });
    return result;
  }

  async #record(settings?: RunSettings): Promise<JobResult> {
    const [outcome, replies] = await collectingReplies(() =>
      this.simulate(this.#program.scenario, this.#job.seed, () => ({ ...settings, record: 'full' })),
    );
    return { outcome, replies };
  }

  async simulate(scenario: Scenario, seed: string, options: () => RunOptions): Promise<Outcome> {
    const { catalogue, hooks, realTime } = this.#program;
    const { profile, filesRead } = (await this.#measurementFor(scenario, seed)) ?? {};
    const all = () => ({ profile, remember: this.#remember, ...hooks, ...options() });
    const [outcome, log] = await collectingReads(() => {
      inheritReads(filesRead);
      return runGuarded(scenario, seed, catalogue, all, this.#heartbeat, realTime);
    });
    if (outcome.verdict === 'failed') this.#memory.keepFiles(outcome, log.files);
    return outcome;
  }

  /** What a run needs to know. Most jobs bring that along, and the others measure it once for all of their runs. */
  async #measurementFor(scenario: Scenario, seed: string): Promise<SystemMeasurement | undefined> {
    const program = this.#program;
    if (scenario !== program.scenario) return undefined;
    const parts = partsFor(scenario, seed, program.catalogue, settingsOf(this.#job));
    const measurement = this.#measurement;
    if (missingParts(measurement?.profile, parts).length > 0)
      this.#measurement = await performMeasuring({ parts, measurement }, program, this.#heartbeat);
    return parts.length === 0 ? undefined : this.#measurement;
  }
}

/**
 * Runs jobs one after the other in the calling thread: protocols that are given as values cannot be sent to a worker.
 * A job that hangs has the outcome of an aborted run, and one that throws an error fails its batch.
 */
export const callingThread: JobRunner = new MeasuringRunner({
  async run(loaded, { jobs, onResult, signal }) {
    for (const [index, job] of jobs.entries()) {
      if (signal?.aborted) return 'aborted';
      invariant(job.type !== 'live', 'live runs are held by workers');
      onResult(index, await performJob(job, loaded).catch((error) => hungResult(error, loaded)(job.seed)));
    }
    return 'finished';
  },
  async measure(loaded, job, ready) {
    await this.run(loaded, ready);
    if (ready.signal?.aborted) return { type: 'stopped' };
    return performMeasuring(job, loaded).then(
      (measurement) => ({ type: 'measured', measurement }),
      (error) => ({ type: 'aborted', resultOf: hungResult(error, loaded) }),
    );
  },
});

/** The result that a job has after a hang, by its seed. Any other error is thrown again. */
function hungResult(error: unknown, loaded: Loaded) {
  if (!(error instanceof LoopError)) throw error;
  return (seed: string): JobResult => ({
    outcome: abortedOutcome(seed, { ...error, cause: 'hang', error }, loaded),
  });
}
