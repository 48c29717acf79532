/** Loads the plug-ins that a scenario needs, and no others. */

import { type Catalogue, withBuiltIn } from '../../engine/scenario/catalogue/catalogue.ts';
import type { Module } from '../../engine/scenario/catalogue/module.ts';
import type { Workload } from '../../engine/scenario/catalogue/workload.ts';
import type { Programs } from '../../engine/scenario/index.ts';

import * as registered from '../../plugins.ts';

/** What loading a scenario asks of a plug-in. */
export interface LoadablePlugin {
  /** @param programs not validated yet, if they come from a file */
  isNeededBy(programs: Programs): boolean;
  /** Adds its hooks to findings, sweeps and reports in this thread, and resolves with what it adds to catalogues. */
  load(): Promise<PluginModule>;
}

interface PluginModule extends Module {
  /** Gives a built-in workload further keys, or returns it unchanged. */
  extendWorkload(workload: Workload): Workload;
}

/** The catalogue with the plug-ins that a scenario needs. Without `programs`, with all of them. */
export async function withPlugins(catalogue: Catalogue, programs?: Programs): Promise<Catalogue> {
  let extended = catalogue;
  for (const plugin of Object.values<LoadablePlugin>(registered)) {
    if (programs !== undefined && !plugin.isNeededBy(programs)) continue;
    const { extendWorkload, ...module } = await plugin.load();
    if (module.plugins?.some((known) => catalogue.plugins.includes(known))) continue;
    const workloads = [...extended.workloads].map(
      ([name, workload]) => [name, extendWorkload(workload)] as const,
    );
    extended = withBuiltIn({ ...extended, workloads: new Map(workloads) }, module);
  }
  return extended;
}
