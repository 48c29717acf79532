/** Tries the start of the programs, the set-up and the captures of a workload once, so that a mistake in them is reported before any seed runs. */

import { startUpLines } from '../../reports/terminal/unhealthy.ts';
import type { Loaded } from '../load/load.ts';
import { ModuleError } from '../modules/module-error.ts';
import { workloadOf } from '../scenario/notation/workload-model.ts';
import { type OneRunOptions, runOne } from './one-run.ts';

/**
 * Whatever else goes wrong in the trial, such as an error that a request causes, is left for the sweep to report.
 * @throws ModuleError with the place of the mistake in the scenario
 */
export async function tryWorkload(loaded: Loaded, options: OneRunOptions): Promise<void> {
  const { driver, scenario, catalogue } = loaded;
  if (driver !== undefined || workloadOf(scenario.workload, catalogue).tryOut === undefined) return;
  const { outcome } = await runOne(loaded, { seed: 'trial', settings: { isTrial: true } }, options);
  for (const reason of outcome.reasons) {
    if (reason.type !== 'set-up') continue;
    const { unreached: _address, ...failure } = reason.failure;
    const notes = startUpLines(outcome.unhealthy ?? [], reason.failure);
    const issue = { ...failure, notes, code: 'no-effect' } as const;
    const { path: _, ...details } = issue;
    throw new ModuleError([loaded.locate?.(issue) ?? { file: loaded.file, ...details }]);
  }
}
