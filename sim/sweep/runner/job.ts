/** What a worker does with a job: it measures a system, or runs one of its seeds. */

import { methodOf } from '../../engine/search/method.ts';
import { type FileLog, startFileLog } from '../../platform/files-read.ts';
import { holdGuards } from '../../sandbox/guards/guards.ts';
import { runGuarded } from '../../sandbox/harness/guarded.ts';
import { tuneCollector } from '../../sandbox/threads/collector.ts';
import type { JobContext } from '../../sandbox/threads/job.ts';
import { loadCatalogue, type Resolved } from '../load/catalogue.ts';
import type { Plugins } from '../load/plugins.ts';
import { FirstCalls } from './coverage/first-calls.ts';
import type { CoverageMeter } from './coverage/meter.ts';
import type { Job, JobResult, MeasuringJob, Shared, SystemMeasurement } from './job-data.ts';
import { activeMutant } from './job-data.ts';
import { LiveSlot } from './live-job.ts';
import { performJob, performMeasuring } from './perform.ts';

// Held for the lifetime of the worker, so that modules loaded later cannot keep unguarded functions.
holdGuards(() => {});

/** More than a default sweep has. */
const longSweepJobs = 32;

let jobs = 0;
let loaded:
  | { readonly key: unknown; readonly fileLog: FileLog; readonly resolved: Promise<Resolved> }
  | undefined;
let meter: CoverageMeter | undefined;
let firstCalls: FirstCalls | undefined;
const liveSlot = new LiveSlot();

export function work(
  plugins: Plugins,
  job: Job | MeasuringJob,
  context: JobContext,
): Promise<JobResult | SystemMeasurement> {
  if (job.findsCode) firstCalls ??= new FirstCalls();
  return job.type === 'measure' ? measure(plugins, job, context) : perform(plugins, job, context);
}

async function measure(plugins: Plugins, job: MeasuringJob, context: JobContext): Promise<SystemMeasurement> {
  await liveSlot.clear();
  const { scenario, catalogue, module, realTime } = await programsFor(plugins, job, context);
  if (job.coverage === 'all') meter!.noteLoading(module);
  return performMeasuring(job, { scenario, catalogue, realTime }, context.heartbeat);
}

async function perform(plugins: Plugins, job: Job, context: JobContext): Promise<JobResult> {
  if (job.type !== 'live') await liveSlot.clear();
  if (++jobs === longSweepJobs) tuneCollector();
  const { executed, programs } = context.shared as Shared;
  // Checks and models remain in the instance that is created first, and must have no bugs.
  if (executed !== undefined) Reflect.deleteProperty(globalThis, activeMutant);
  const { scenario, catalogue, module, realTime, fileLog } = await programsFor(plugins, job, context);
  if (executed !== undefined) {
    Reflect.set(globalThis, activeMutant, (mutant: number) => {
      executed[mutant] = 1;
      return mutant === job.mutant;
    });
  }
  if (job.type === 'live') return liveSlot.perform(job.seed, job, catalogue, context.heartbeat);
  const isRepeated = job.coverage === 'all' && !methodOf({ scenario, catalogue }).isShare(job.seed);
  const { profile } = job.measurement ?? {};
  const measured =
    isRepeated &&
    (await meter!.measure(scenario, module, (variant, record) =>
      runGuarded(variant, job.seed, catalogue, { record, profile }, context.heartbeat, realTime),
    ));
  const result = await performJob(job, { scenario, catalogue, realTime }, context.heartbeat);
  fileLog.add(job.measurement?.filesRead);
  const filesRead = programs === undefined ? undefined : fileLog.files;
  const coverage = job.coverage && (measured || meter!.lines(module));
  const newCode = job.findsCode ? firstCalls!.take() : [];
  return {
    ...(filesRead && { filesRead }),
    ...result,
    ...(coverage && { coverage }),
    ...(newCode.length > 0 && { newCode }),
  };
}

/** Loads the programs of a job, unless this worker has them already. */
async function programsFor(plugins: Plugins, { coverage }: Pick<Job, 'coverage'>, context: JobContext) {
  const shared = context.shared as Shared;
  // Lines that are executed while the module is loaded count, too.
  if (coverage) meter ??= new (await import('./coverage/meter.ts')).CoverageMeter();
  const key = shared.programs ?? shared;
  if (loaded?.key !== key)
    loaded = { key, fileLog: startFileLog(shared.module ?? '.'), resolved: resolvedOf(plugins, shared) };
  const { fileLog, resolved } = loaded;
  return { ...(await resolved), scenario: shared.scenario, fileLog };
}

const resolvedOf = async (
  plugins: Plugins,
  { scenario, module, services, executed }: Shared,
): Promise<Resolved> =>
  loadCatalogue(plugins, scenario, {
    module,
    recorded: services,
    plant: executed && (await import('./mutation/mutants.ts')).plantMutants,
  });
