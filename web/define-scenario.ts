/** The type of a scenario that is written in TypeScript, with the keys of the plug-in. */

import type { z } from 'zod';
import type { ScenarioFile } from '../sim/sweep/load/define-scenario.ts';
import type { serialKeys } from './races/notation.ts';
import type { premise } from './races/premise-notation.ts';
import type { routeKeys } from './routes/notation.ts';

/** A scenario as you write it in a file or module, with the keys that `model: self` adds. */
export interface WebScenarioFile extends ScenarioFile {
  workload?: ScenarioFile['workload'] & z.input<z.ZodObject<typeof serialKeys & typeof routeKeys>>;
  premise?: z.input<typeof premise>;
}

/**
 * Like `defineScenario` from `skerry`, for a scenario with the keys of `model: self`. It returns the scenario unchanged.
 *
 * @example
 * import { defineScenario } from 'skerry/web';
 *
 * export default defineScenario({
 *   machines: { api: './api.js' },
 *   workload: { model: 'self', ignore: ['views'], requests: { like: 'POST /likes' } },
 * });
 */
export const defineScenario = (scenario: WebScenarioFile): WebScenarioFile => scenario;
