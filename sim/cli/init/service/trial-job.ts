/** The job of the worker in which `skerry init` tries the service of a draft. */

import type { FullStep } from '../../../http/requests/notation.ts';
import { type Loaded, loadScenario } from '../../../load/load.ts';
import { ModuleError } from '../../../loader/module-error.ts';
import { postgresPrimaries } from '../../../scenario/invariants.ts';
import type { JobContext } from '../../../threads/job.ts';
import type { Pools } from './discovery.ts';
import { guessRequests } from './guesses.ts';
import { codeOf, credentialsOf, programName, type ServiceProject } from './project.ts';
import { runTrial, type TrialPlan, type TrialResult } from './trial.ts';

export interface TrialJob extends Pick<ServiceProject, 'program' | 'openapi'> {
  /** The draft, and the values that are set in it. */
  readonly file: string;
  readonly set: readonly string[];
}

export async function work(job: TrialJob, { heartbeat }: JobContext): Promise<TrialResult> {
  const loading = await loadScenario(job.file, { set: job.set });
  if (!loading.ok) throw new ModuleError(loading.problems);
  return runTrial(loading.loaded, planOf(job, loading.loaded), heartbeat);
}

function planOf({ program, openapi }: TrialJob, { scenario }: Loaded): TrialPlan {
  const code = codeOf(program);
  const credentials = credentialsOf(code);
  // Loading the scenario has replaced the OpenAPI document by single requests and lists of values.
  const generated = {
    requests: scenario.workload.settings?.requests as Record<string, FullStep>,
    variables: (scenario.workload.settings?.variables ?? {}) as Pools,
  };
  return {
    program: programName,
    postgres: postgresPrimaries(scenario.machines)[0],
    port: Number(program.env.PORT) || undefined,
    candidates: (columns) => ({
      credentials,
      ...(openapi === undefined ? { requests: guessRequests(code, columns), variables: {} } : generated),
    }),
  };
}
