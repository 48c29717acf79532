/** Loads the functions that a scenario names as `invariants`. */

import type { DataInvariant } from '../../engine/scenario/catalogue/content.ts';
import { splitModulePath } from '../../engine/scenario/module-path.ts';
import type { InvariantSpec } from '../../engine/scenario/scenario.ts';
import { watchLoading } from '../../sandbox/harness/this-thread.ts';
import { ModuleError, near } from '../../sandbox/modules/module-error.ts';
import { loadModule } from '../../sandbox/modules/modules.ts';
import { joinModules, type WithMachines } from './machines.ts';

/**
 * Adds the invariants to the catalogue. Their paths start from the folder of the machines' programs.
 * @throws ModuleError a module cannot be loaded, or does not export the function
 */
export async function withInvariants(
  loaded: WithMachines,
  specs: readonly InvariantSpec[],
): Promise<WithMachines> {
  const invariants = new Map<string, () => DataInvariant>();
  let { module } = loaded;
  for (const run of new Set(specs.flatMap((spec) => spec.run ?? []))) {
    const { path, protocol: name = 'default' } = splitModulePath(run);
    const added = await loadModule(path, { from: module.file, watch: watchLoading });
    if (typeof added.exports[name] !== 'function') {
      const message = `the module does not export a function named "${name}"`;
      const hint = `write export ${name === 'default' ? 'default function ' : `function ${name}`}({ query }) { … }`;
      throw new ModuleError([{ file: near(added.file), code: 'invalid-file', message, hint }]);
    }
    // Each run gets a new instance of the module, with variables of its own.
    invariants.set(run, () => (added.instance?.() ?? added.exports)[name] as DataInvariant);
    module = joinModules(module, added);
  }
  return { catalogue: { ...loaded.catalogue, invariants }, module };
}
