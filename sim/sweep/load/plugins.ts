/** Loads the plug-ins that a scenario needs, and no others. */

import { type Catalogue, withBuiltIn } from '../../engine/scenario/catalogue/catalogue.ts';
import type { Module } from '../../engine/scenario/catalogue/module.ts';
import type { Workload } from '../../engine/scenario/catalogue/workload.ts';
import type { Programs } from '../../engine/scenario/index.ts';
import type { GuidePlugin } from '../findings/sources.ts';

/** What loading a scenario asks of a plug-in. */
export interface LoadablePlugin extends GuidePlugin {
  /** @param programs not validated yet, if they come from a file */
  isNeededBy(programs: Programs): boolean;
  /** Resolves with what it adds to catalogues. Its entry in their `plugins` also has its hooks for findings, sweeps and reports. */
  load(): Promise<PluginModule>;
}

/** The plug-ins that a scenario may need. An entry point names them, and hands them down. */
export type Plugins = readonly LoadablePlugin[];

interface PluginModule extends Module {
  /** Gives a built-in workload further keys, or returns it unchanged. */
  extendWorkload(workload: Workload): Workload;
}

/** The catalogue with the plug-ins that a scenario needs. Without `programs`, with all of them. */
export async function withPlugins(
  plugins: Plugins,
  catalogue: Catalogue,
  programs?: Programs,
): Promise<Catalogue> {
  let extended = catalogue;
  for (const plugin of plugins) {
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
