/** The job of a worker: one scenario with one seed. */

import { holdGuards } from '../guards/guards.ts';
import { type Catalogue, type Probe, type Scenario, type Trial, withoutRecord } from '../index.ts';
import { shrink } from '../search/shrink/shrink.ts';
import type { JobContext } from '../threads/job.ts';
import { loadCatalogue, type Resolved } from './catalogue.ts';
import { FirstCalls } from './coverage/first-calls.ts';
import type { CoverageMeter } from './coverage/meter.ts';
import { runTwice } from './difference.ts';
import { runGuarded } from './guarded.ts';
import { type Job, type JobResult, type Shared, shrinkIsStopped } from './job-data.ts';
import { activeMutant } from './mutation/active-mutant.ts';

// Held for the lifetime of the worker, so that modules loaded later cannot keep unguarded functions.
holdGuards(() => {});

let loaded: { readonly shared: unknown; readonly resolved: Promise<Resolved> } | undefined;
let meter: CoverageMeter | undefined;
let firstCalls: FirstCalls | undefined;

export async function work(job: Job, context: JobContext): Promise<JobResult> {
  if (job.findsCode) {
    firstCalls ??= new FirstCalls();
    const { findsCode: _, ...rest } = job;
    const result = await work(rest, context);
    const newCode = firstCalls.take();
    return newCode.length === 0 ? result : { ...result, newCode };
  }
  const shared = context.shared as Shared;
  // Lines that are executed while the module is loaded count, too.
  if (job.coverage) meter ??= new (await import('./coverage/meter.ts')).CoverageMeter();
  const { executed } = shared;
  // Checks and models remain in the instance that is created first, and must have no bugs.
  if (executed !== undefined) Reflect.deleteProperty(globalThis, activeMutant);
  if (loaded?.shared !== shared) loaded = { shared, resolved: resolvedOf(shared) };
  const { catalogue, module, realTime } = await loaded.resolved;
  if (executed !== undefined) {
    Reflect.set(globalThis, activeMutant, (mutant: number) => {
      executed[mutant] = 1;
      return mutant === job.mutant;
    });
  }
  const run = (seed: string, record: 'lean' | 'full', probe?: () => Probe) =>
    runGuarded(
      shared.scenario,
      seed,
      catalogue,
      () => ({
        record,
        ...(job.operation === undefined ? {} : { operation: job.operation }),
        ...(job.replay === undefined ? {} : { replay: job.replay }),
        ...(job.untilUs === undefined ? {} : { untilUs: job.untilUs }),
        ...(job.observe && { observe: job.observe }),
        ...(probe === undefined ? {} : { probe: probe() }),
      }),
      context.heartbeat,
      realTime,
    );
  if (job.shrink !== undefined && realTime === undefined)
    return shrunken(job, shared.scenario, catalogue, context);
  if (job.coverage) {
    const coverage = await meter!.measure(shared.scenario, module?.url, (scenario, record) =>
      runGuarded(scenario, job.seed, catalogue, { record }, context.heartbeat, realTime),
    );
    const { coverage: _, ...rest } = job;
    return { ...(await work(rest, context)), coverage };
  }
  const { seed, record = 'lean', twice } = job;
  if (realTime !== undefined && twice !== 'after another') {
    // No failure can be repeated, so each is recorded at once.
    const outcome = await run(seed, 'full');
    const isKept = outcome.verdict === 'failed' || record === 'full';
    return { outcome: isKept ? outcome : withoutRecord(outcome) };
  }
  if (twice === undefined) return { outcome: await run(seed, record) };
  if (twice === 'at once') return runTwice((probe) => run(seed, record, probe));
  const result = await runTwice(
    (probe) => run(seed, 'full', probe),
    () => run(`${seed}, another`, 'lean'),
  );
  return { ...result, outcome: record === 'full' ? result.outcome : withoutRecord(result.outcome) };
}

const resolvedOf = async ({ scenario, module, executed }: Shared): Promise<Resolved> =>
  loadCatalogue(scenario, {
    module,
    plant: executed && (await import('./mutation/mutants.ts')).plantMutants,
  });

async function shrunken(
  { seed, shrink: how }: Job,
  scenario: Scenario,
  catalogue: Catalogue,
  { heartbeat }: JobContext,
): Promise<JobResult> {
  const trial: Trial = (own, ownSeed, record, replay) =>
    runGuarded(own, ownSeed, catalogue, { record, ...(replay !== undefined && { replay }) }, heartbeat);
  const outcome = await trial(scenario, seed, 'full');
  const shrunk = await shrink(scenario, outcome, trial, {
    catalogue,
    nowMs: () => performance.now(),
    budget: how!.budget,
    onProgress: ({ runs, faults, operations, nodes }) => how!.progress.set([runs, faults, operations, nodes]),
    isStopped: () => how!.progress[shrinkIsStopped] === 1,
    abortedRuns: how!.abortedRuns,
  });
  return { outcome, ...(shrunk !== undefined && { shrunk }) };
}
