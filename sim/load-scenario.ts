/** The function `loadScenario`. */

import { plugins } from './plugins.ts';
import { type Loading, type LoadOptions, loadScenario as loadWith } from './sweep/load/load.ts';

/** Loads a scenario file, a module that exports a scenario, or a failure file. */
export function loadScenario(file: string, options?: LoadOptions): Promise<Loading> {
  return loadWith(plugins, file, options);
}
