/** Loads what the clients need to call the functions of programs. */

import { programSchema } from '../../engine/scenario/machines/program.ts';
import type { ProcessHost } from '../../engine/world/programs/process-host.ts';
import { startClientProgram } from '../../programs/functions/client-program.ts';
import { workloadsForPrograms } from '../../programs/functions/workloads.ts';
import type { CompilerOutputs } from '../../programs/linux/command/compilers.ts';
import { joinModules, type WithMachines } from './machines.ts';
import { loadCommand } from './programs.ts';

/**
 * Replaces the workloads that programs can serve by those that call functions.
 * @throws ModuleError the program that `workload.run` names is missing or has a syntax error
 */
export async function withFunctionCalls(
  { catalogue, module }: WithMachines,
  { run, env }: Readonly<Record<string, unknown>>,
  compilerOutputs: CompilerOutputs,
): Promise<WithMachines> {
  // Parsing the scenario reports what is wrong with these keys.
  const { data: spec } = programSchema.safeParse({ run, env });
  const client =
    spec && (await loadCommand(spec, { folder: module.file, compilerOutputs }, ['workload', 'run']));
  const startClient = client && ((host: ProcessHost) => startClientProgram(client.start, host));
  const workloads = new Map(catalogue.workloads);
  for (const workload of workloadsForPrograms(catalogue.workloads, startClient))
    workloads.set(workload.name, workload);
  return {
    catalogue: { ...catalogue, workloads },
    module: (client?.modules ?? []).reduce(joinModules, module),
  };
}
