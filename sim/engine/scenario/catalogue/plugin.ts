/** What a plug-in can add to scenario files. */

import type { z } from 'zod';
import type { Scenario, ScriptedOperation } from '../scenario.ts';
import type { ConfiguredWorkload } from './workload.ts';

export interface ScenarioPlugin {
  readonly name: string;
  readonly notation?: PluginNotation;
  /** Valid pieces of scenarios for error messages, written as in `../hints/examples.ts`. */
  readonly examples?: readonly string[];
}

/**
 * The keys that a plug-in adds to scenario files. Their values are stored under the same names in `Scenario` and `WorkloadSpec`, and are
 * written back unchanged.
 */
export interface PluginNotation {
  /** Further keys at the top level of a file. */
  readonly sections: z.ZodRawShape;
  /** Further keys of `workload`, which are only allowed together with `model: self`. */
  readonly selfModelKeys: z.ZodRawShape;
  /** The default checks of a workload with `model: self`. */
  selfModelChecks(workload: ConfiguredWorkload): readonly string[];
  /**
   * If the workload has a key of this plug-in that stands for a script, such as `experiment`, returns that key and the script. Files then
   * contain the key instead of `script`.
   */
  scriptIn(workload: object): { readonly key: string; readonly script: ScriptedOperation[] } | undefined;
  /** The default of `warnings` in a regression test for this check. */
  warningsOfRegression(check: string): Scenario['warnings'];
  /** Adjusts the regression test that the engine has made of a failed scenario. */
  asRegression(regression: Scenario, failed: Scenario): Scenario;
}

type Plugged = { readonly plugins: readonly ScenarioPlugin[] };

export const notationsOf = ({ plugins }: Plugged): PluginNotation[] =>
  plugins.flatMap(({ notation }) => notation ?? []);

export const scriptFromPlugin = (
  workload: object,
  catalogue: Plugged,
): ReturnType<PluginNotation['scriptIn']> =>
  notationsOf(catalogue).flatMap((notation) => notation.scriptIn(workload) ?? [])[0];

/** The keys that all plug-ins add to one part of a file. */
export const pluginKeys = (catalogue: Plugged, part: 'sections' | 'selfModelKeys'): z.ZodRawShape =>
  Object.assign({}, ...notationsOf(catalogue).map((notation) => notation[part]));

/** The values that an object has for some keys. */
export const valuesFor = (keys: z.ZodRawShape, values: object): object =>
  Object.fromEntries(Object.entries(values).filter(([key, value]) => key in keys && value !== undefined));
