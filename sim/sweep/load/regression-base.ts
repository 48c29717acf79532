/** Loads the scenario that a regression test extends. */

import { parseDraft } from '../../engine/index.ts';
import type { RegressionBase } from '../findings/regression-file.ts';
import { readDraft } from './drafts.ts';
import { choosesEngine } from './engine-override.ts';
import { isResultFile } from './json-files.ts';
import type { Loaded } from './load.ts';

/** Undefined unless the failure was found in a scenario file of the project. */
export async function baseOf({
  file,
  scenario,
  catalogue,
  module,
  owner,
  set = [],
}: Loaded): Promise<RegressionBase | undefined> {
  const isOwn =
    module !== undefined && owner === undefined && !file.includes('node_modules') && !isResultFile(file);
  const draft =
    isOwn && scenario.regression === undefined ? await readDraft(file).catch(() => undefined) : undefined;
  if (draft === undefined) return undefined;
  // The test must keep the values of `--set`, apart from the choice of an engine.
  const unset = set.every(choosesEngine)
    ? undefined
    : parseDraft(await readDraft(file), { catalogue, set: set.filter(choosesEngine) });
  return { file, draft, scenario: unset?.ok ? unset.scenario : scenario };
}
