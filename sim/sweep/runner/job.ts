/** The job of a worker: one scenario with one seed. */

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
import type { Job, JobResult, Shared } from './job-data.ts';
import { activeMutant } from './job-data.ts';
import { LiveSlot } from './live-job.ts';
import { performJob } from './perform.ts';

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

export async function work(plugins: Plugins, job: Job, context: JobContext): Promise<JobResult> {
  if (job.live === undefined) await liveSlot.clear();
  if (job.findsCode) {
    firstCalls ??= new FirstCalls();
    const { findsCode: _, ...rest } = job;
    const result = await work(plugins, rest, context);
    const newCode = firstCalls.take();
    return newCode.length === 0 ? result : { ...result, newCode };
  }
  if (++jobs === longSweepJobs) tuneCollector();
  const shared = context.shared as Shared;
  // Lines that are executed while the module is loaded count, too.
  if (job.coverage) meter ??= new (await import('./coverage/meter.ts')).CoverageMeter();
  const { executed } = shared;
  // Checks and models remain in the instance that is created first, and must have no bugs.
  if (executed !== undefined) Reflect.deleteProperty(globalThis, activeMutant);
  const key = shared.programs ?? shared;
  if (loaded?.key !== key)
    loaded = { key, fileLog: startFileLog(shared.module ?? '.'), resolved: resolvedOf(plugins, shared) };
  const { catalogue, module, realTime } = await loaded.resolved;
  if (executed !== undefined) {
    Reflect.set(globalThis, activeMutant, (mutant: number) => {
      executed[mutant] = 1;
      return mutant === job.mutant;
    });
  }
  const { scenario } = shared;
  if (job.live !== undefined) return liveSlot.perform(job.seed, job.live, catalogue, context.heartbeat);
  const isRepeated = job.coverage === 'all' && !methodOf({ scenario, catalogue }).isShare(job.seed);
  const measured =
    isRepeated &&
    (await meter!.measure(scenario, module, (variant, record) =>
      runGuarded(variant, job.seed, catalogue, { record }, context.heartbeat, realTime),
    ));
  const performed = await performJob(job, { scenario, catalogue, realTime }, context.heartbeat);
  loaded.fileLog.add(job.study?.filesRead);
  const filesRead = shared.programs === undefined ? undefined : loaded.fileLog.files;
  const result = filesRead === undefined ? performed : { filesRead, ...performed };
  return job.coverage ? { ...result, coverage: measured || meter!.lines(module) } : result;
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
