/** Loads the module that a scenario names as `workload.run`. */

import type { WorkloadFunctions } from '../../http/workload/functions.ts';
import { createHttpWorkload } from '../../http/workload/workload.ts';
import { watchLoading } from '../../sandbox/harness/this-thread.ts';
import { ModuleError, near } from '../../sandbox/modules/module-error.ts';
import { loadModule } from '../../sandbox/modules/modules.ts';
import { joinModules, type WithMachines } from './machines.ts';

/**
 * Replaces the workload `http` by one that runs the functions of the module.
 * @param path from the folder of the machines' programs
 * @throws ModuleError it cannot be loaded, or does not export functions
 */
export async function withWorkloadModule(
  { catalogue, module }: WithMachines,
  path: string,
): Promise<WithMachines> {
  const functions = await loadModule(path, { from: module.file, wanted: ['default'], watch: watchLoading });
  const wrong = ['default', 'setup', 'login'].find(
    (name) => name in functions.exports && typeof functions.exports[name] !== 'function',
  );
  if (wrong !== undefined) {
    const message = `its export "${wrong}" is not a function`;
    const hint = 'write export default async function ({ fetch }) { … }';
    throw new ModuleError([{ file: near(functions.file), code: 'invalid-file', message, hint }]);
  }
  // Each run gets a new instance of the module, with variables of its own.
  const workload = createHttpWorkload(
    () => (functions.instance?.() ?? functions.exports) as unknown as WorkloadFunctions,
  );
  return {
    catalogue: { ...catalogue, workloads: new Map(catalogue.workloads).set(workload.name, workload) },
    module: joinModules(module, functions),
  };
}
