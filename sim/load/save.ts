/** Writes scenarios as files that run where they are. */
import { mkdir } from 'node:fs/promises';
import { dirname, relative, resolve } from 'node:path';
import { formatScenario, type Machines, type Scenario, splitModulePath } from '../index.ts';
import { writeWhole } from '../loader/whole-file.ts';
import { withPaths } from '../scenario/machines/section.ts';
import type { Loaded } from './load.ts';

/**
 * Writes a scenario to a file in any folder: if its protocol is in a module, the path of that module is adjusted.
 * @param loaded the scenario as it was loaded, or a variant of it
 * @throws the system's error if the file cannot be written
 */
export async function saveScenario(
  path: string,
  scenario: Scenario,
  { catalogue, module }: Pick<Loaded, 'catalogue' | 'module'>,
): Promise<void> {
  const folder = dirname(resolve(path));
  const { machines } = scenario;
  const changes =
    machines === undefined
      ? { protocol: module === undefined ? scenario.protocol : moved(scenario.protocol, module, folder) }
      : {};
  const { run } = scenario.workload;
  const workload = {
    ...scenario.workload,
    ...(run !== undefined && { run: moved(run, resolve(module!, run), folder) }),
  };
  const own =
    machines === undefined
      ? scenario
      : { ...scenario, workload, machines: movedAll(machines, module!, folder) };
  await mkdir(folder, { recursive: true });
  await writeWhole(path, formatScenario(own, catalogue, changes));
}

/** @param from the folder from which the programs are named */
const movedAll = (machines: Machines, from: string, to: string): Machines =>
  Object.fromEntries(
    Object.entries(machines).map(([name, spec]) => [
      name,
      withPaths(spec, (path) => moved(path, resolve(from, path), to)),
    ]),
  );

function moved(name: string, module: string, folder: string): string {
  const path = relative(folder, module).replaceAll('\\', '/');
  const { protocol } = splitModulePath(name);
  return `${path.startsWith('.') ? '' : './'}${path}${protocol === undefined ? '' : `#${protocol}`}`;
}
