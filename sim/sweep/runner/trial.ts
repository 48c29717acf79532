/** Tries the start of the programs, the set-up and the captures of a workload once, so that a mistake in them is reported before any seed runs. */

import { startUpLines } from '../../../reports/terminal/unhealthy.ts';
import { faultFreeSeed, type Problem } from '../../engine/index.ts';
import { isBuiltIn } from '../../engine/scenario/catalogue/catalogue.ts';
import { misspeltPlaceholders } from '../../engine/scenario/machines/placeholders.ts';
import { soleProtocol } from '../../engine/scenario/machines/spec.ts';
import { workloadOf } from '../../engine/scenario/notation/workload-model.ts';
import type { Issue } from '../../engine/scenario/problem.ts';
import { ModuleError } from '../../sandbox/modules/module-error.ts';
import type { Loaded } from '../load/load.ts';
import { learntFileOf } from '../load/scenario-files.ts';
import type { Job, JobResult } from './job-data.ts';
import { type OneRunOptions, runOne, runUntil } from './one-run.ts';
import { sweepPluginsOf } from './plugin.ts';

interface TrialOptions extends OneRunOptions {
  /** Is called if the trial has used up the events that the scenario allows, and so has shown nothing. */
  onExhausted?(virtualUs: number): void;
}

/**
 * Whatever else goes wrong in the trial, such as an error that a request causes, is left for the sweep to report.
 * @param warn is told what is probably a mistake
 * @returns what a plug-in has found out in that run
 * @throws ModuleError with the place of the mistake in the scenario
 */
export async function tryWorkload(
  loaded: Loaded,
  { onExhausted, ...options }: TrialOptions,
  signal?: AbortSignal,
  warn?: (problem: Problem) => void,
): Promise<object | undefined> {
  const { scenario, catalogue } = loaded;
  for (const issue of misspeltPlaceholders(scenario.machines)) warn?.(problemOf(issue, loaded));
  const { tryOut, uses } = workloadOf(scenario.workload, catalogue);
  const isOwn = soleProtocol(scenario.machines) !== undefined && !isBuiltIn(scenario, catalogue);
  if (uses !== undefined && isOwn && !loaded.isRealTime) await tryClient(loaded, options);
  if (tryOut === undefined) return undefined;
  const seed = 'trial';
  const inspections = sweepPluginsOf(loaded.catalogue).flatMap((plugin) => plugin.inspectionsFor(loaded));
  const jobs: Job[] =
    inspections.length === 0
      ? [{ type: 'run', seed, settings: { isTrial: true } }]
      : inspections.map((request) => ({ type: 'inspection', seed, request }));
  let result: JobResult | undefined;
  for (const job of jobs)
    if (result?.found === undefined) result = await runUntil(signal, loaded, job, options);
  const { outcome, found = inspections.length === 0 ? undefined : {} } = result ?? {};
  if (outcome === undefined) return undefined;
  for (const reason of outcome.reasons) {
    if (reason.type === 'limit' && reason.limit === 'events') onExhausted?.(outcome.virtualUs);
    if (reason.type !== 'set-up') continue;
    const { path, message, hint, isWarning } = reason.failure;
    const notes = startUpLines(outcome.unhealthy ?? [], reason.failure);
    const problem = problemOf({ path, message, ...(hint && { hint }), notes, code: 'no-effect' }, loaded);
    if (!isWarning) throw new ModuleError([problem]);
    warn?.(problem);
  }
  return found;
}

function problemOf(issue: Issue, { file, locate }: Loaded): Problem {
  const { path: _, ...details } = issue;
  const located = locate?.(issue);
  // The learnt file is not the user's to change.
  return located !== undefined && !located.file.endsWith(learntFileOf('')) ? located : { file, ...details };
}

/** Clients are created when their machines boot, which is well before this time. */
const connectedUs = 100_000;

/**
 * Any other error is left for the sweep to report.
 * @throws ModuleError the client library lacks something that the workload needs
 */
async function tryClient(loaded: Loaded, options: OneRunOptions): Promise<void> {
  const job: Job = { type: 'run', seed: faultFreeSeed, settings: { untilUs: connectedUs } };
  const { outcome } = await runOne(loaded, job, options, false);
  const missing = outcome.reasons.find((reason) => reason.type === 'missing-method');
  if (missing === undefined) return;
  const hint = `add that to the client; if the workload has a weight for such operations, you can set that to 0 instead, as in puts: 0; see skerry list ${loaded.scenario.workload.type}`;
  const details = { code: 'missing', message: missing.text, hint } as const;
  throw new ModuleError([
    loaded.locate?.({ ...details, path: ['protocol'] }) ?? { file: loaded.file, ...details },
  ]);
}
