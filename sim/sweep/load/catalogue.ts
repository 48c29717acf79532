/** The built-in catalogue, with what a scenario adds. Each part is imported on first use, so that workers load only what they need. */

import { resolve } from 'node:path';
import { isMap } from '../../check/plain.ts';
import type { Catalogue } from '../../engine/scenario/catalogue/catalogue.ts';
import type { Programs } from '../../engine/scenario/index.ts';
import { systemKindOf } from '../../engine/scenario/kind.ts';
import { protocolsOf, runsProcesses, unnamed } from '../../engine/scenario/machines/spec.ts';
import { isModulePath } from '../../engine/scenario/module-path.ts';
import { noteProject } from '../../programs/secrets/secrets.ts';
import { type Plugins, withPlugins } from './plugins.ts';
import { type CatalogueOptions, type Resolved, withProtocol } from './protocols.ts';

export type { Resolved };

export const builtInCatalogue = async (): Promise<Catalogue> =>
  (await import('../../../scenarios/catalogue.ts')).catalogue;

/**
 * Everything that a scenario with these machines can name.
 * @throws ModuleError if a module is missing, or does not contain what the scenario expects of it
 */
export async function loadCatalogue(
  plugins: Plugins,
  { machines, workload, operator, invariants, date }: Programs,
  options: CatalogueOptions = {},
): Promise<Resolved> {
  const catalogue = await withPlugins(plugins, await builtInCatalogue(), { workload, invariants });
  if (machines === undefined) return { catalogue };
  const { withContractChecks } = await import('./contract-checks.ts');
  // The short form needs no simulated process, and its module is loaded as itself, so that bugs can be planted in it.
  const single = machines[unnamed];
  if (single?.kind !== 'protocol' || isModulePath(single.protocol))
    noteProject(options.from ?? (single ? '.' : options.module) ?? '.');
  if (single?.kind === 'protocol') {
    const resolved = await withProtocol(catalogue, single.protocol, options);
    return isModulePath(single.protocol) ? withContractChecks(resolved) : resolved;
  }
  const { loadMachines } = await import('./machines.ts');
  const folder = resolve(options.module ?? options.from ?? '.');
  const compilerOutputs = new Map<string, string>();
  let loaded = await loadMachines(catalogue, machines, {
    folder,
    recorded: options.recorded ?? {},
    date,
    compilerOutputs,
  });
  if (invariants !== undefined) {
    const { withInvariants } = await import('./invariant-modules.ts');
    loaded = { ...loaded, ...(await withInvariants(loaded, Object.values(invariants))) };
  }
  const run = workload?.settings?.run;
  if (systemKindOf({ machines, workload }).callsFunctions) {
    const { withFunctionCalls } = await import('./function-calls.ts');
    loaded = { ...loaded, ...(await withFunctionCalls(loaded, workload?.settings ?? {}, compilerOutputs)) };
  } else if (typeof run === 'string') {
    const { withWorkloadModule } = await import('./workload-module.ts');
    loaded = { ...loaded, ...(await withWorkloadModule(loaded, run)) };
  }
  const setup = workload?.settings?.setup;
  if (isMap(setup)) {
    const { withSetUpProgram } = await import('./set-up-program.ts');
    loaded = { ...loaded, ...(await withSetUpProgram(loaded, setup, compilerOutputs)) };
  }
  if (operator !== undefined) {
    const { withOperator } = await import('./operator.ts');
    loaded = { ...loaded, ...(await withOperator(loaded, operator, machines, compilerOutputs)) };
  }
  const isOurs = !runsProcesses(machines) && !protocolsOf(machines).some(isModulePath);
  return isOurs ? loaded : withContractChecks(loaded);
}
