/** Loads failure files for commands. */

import { ModuleError } from '../loader/module-error.ts';
import { type Failure, FailureFileError } from '../runner/failure-file.ts';
import { type Loaded, loadFromValue, mustBeKnown } from '../runner/load.ts';
import { shellWord } from './arguments.ts';
import { badScenarios, UsageError } from './usage-error.ts';

export function asUsageError(error: unknown): never {
  if (!(error instanceof FailureFileError)) throw error;
  throw new UsageError(
    `${error.message}`,
    'skerry run writes failure files to .skerry/failures. To replay a scenario: skerry replay <scenario> --seed S.',
  );
}

/** The scenario as it was when the failure was written. */
export async function scenarioOf(failure: Failure, file: string): Promise<Loaded> {
  const { scenario } = failure;
  let loaded: Loaded;
  try {
    loaded = await loadFromValue(scenario.name, scenario.file, scenario.value);
  } catch (error) {
    if (error instanceof ModuleError) throw badScenarios(error.problems);
    if (error instanceof TypeError) throw new UsageError(`${file}: the scenario in it is damaged`);
    throw error;
  }
  if (loaded.hash !== scenario.hash) {
    throw new UsageError(
      `${file}: the scenario in it was edited or damaged: it does not match its hash`,
      `Its seed may still show the failure: skerry replay ${shellWord(scenario.file)} --seed ${shellWord(failure.seed)}`,
    );
  }
  try {
    mustBeKnown(loaded.scenario, file, loaded.catalogue);
  } catch (error) {
    throw error instanceof ModuleError ? badScenarios(error.problems) : error;
  }
  return loaded;
}
