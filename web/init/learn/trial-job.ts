/** The job of the worker in which `skerry init` tries the service of a draft. */

import { problemLines } from '../../../sim/engine/scenario/problem.ts';
import { ModuleError } from '../../../sim/sandbox/modules/module-error.ts';
import type { JobContext } from '../../../sim/sandbox/threads/job.ts';
import { loadScenario } from '../../../sim/sweep/load/load.ts';
import { loadable } from '../../loadable.ts';
import { ServiceTrial, type TrialPlan, type TrialResult } from './trial.ts';
import { logAttempt } from './watched-service.ts';

export interface TrialJob extends TrialPlan {
  /** The path of the draft scenario. `set` holds the overrides to apply when loading it. */
  readonly file: string;
  readonly set: readonly string[];
  /** The name of the `BroadcastChannel` that shows progress. */
  readonly channel: string;
}

export async function work(job: TrialJob, { heartbeat }: JobContext): Promise<TrialResult> {
  const loading = await loadScenario([loadable], job.file, { set: job.set });
  if (!loading.ok) throw new ModuleError(loading.problems);
  const channel = new BroadcastChannel(job.channel);
  return new ServiceTrial(loading.loaded, job, {
    heartbeat,
    onProgress: (progress) => channel.postMessage(progress),
    async load(workload) {
      const next = await loadScenario([loadable], job.file, {
        set: [...job.set, `workload=${JSON.stringify(workload)}`],
      });
      if (!next.ok) logAttempt(() => `${next.problems.flatMap(problemLines).join('\n')}\n`);
      return next.ok ? next.loaded : undefined;
    },
  })
    .run()
    .finally(() => channel.close());
}
