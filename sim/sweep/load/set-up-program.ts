/** Loads the program that a scenario names as `workload.setup.run`. */
import type { ConfiguredWorkload } from '../../engine/scenario/catalogue/workload.ts';
import { programSchema } from '../../engine/scenario/machines/program.ts';
import type { ProcessHost } from '../../engine/world/programs/process-host.ts';
import { runSetUpProgram } from '../../programs/functions/client-program.ts';
import type { CompilerOutputs } from '../../programs/linux/command/compilers.ts';
import { joinModules, type WithMachines } from './machines.ts';
import { loadCommand } from './programs.ts';

/**
 * Lets the workloads of programs begin with that program, which runs on the first client.
 * @throws ModuleError the program is missing or has a syntax error
 */
export async function withSetUpProgram(
  { catalogue, module }: WithMachines,
  setup: unknown,
  compilerOutputs: CompilerOutputs,
): Promise<WithMachines> {
  // Parsing the scenario reports what is wrong with this key.
  const { data: spec } = programSchema.safeParse(setup);
  if (spec === undefined) return { catalogue, module };
  const setting = { folder: module.file, sleeps: true, compilerOutputs };
  const program = await loadCommand(spec, setting, ['workload', 'setup', 'run']);
  const beginningWithIt = (workload: ConfiguredWorkload): ConfiguredWorkload => ({
    ...workload,
    async setUp(context, host) {
      const failure =
        host.id === 'c1' ? await runSetUpProgram(program.start, host as ProcessHost) : undefined;
      return failure ?? workload.setUp?.(context, host);
    },
  });
  const workloads = new Map(catalogue.workloads);
  for (const [name, { notation, ...workload }] of catalogue.workloads)
    if (notation !== undefined)
      workloads.set(name, {
        ...workload,
        notation: { ...notation, configure: (given) => beginningWithIt(notation.configure(given)) },
      });
  return { catalogue: { ...catalogue, workloads }, module: program.modules.reduce(joinModules, module) };
}
