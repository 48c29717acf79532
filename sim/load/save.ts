/** Writes scenarios as files that run where they are. */
import { mkdir } from 'node:fs/promises';
import { dirname, relative, resolve } from 'node:path';
import { formatScenario, type Scenario, writeScenario } from '../index.ts';
import { writeWhole } from '../loader/whole-file.ts';
import { relocatePrograms } from '../scenario/extends.ts';
import type { DataMap } from '../scenario/source.ts';
import { fileNamed, type Loaded } from './load.ts';

/**
 * Writes a scenario to a file in any folder, and adjusts the paths in it.
 * @param loaded the scenario as it was loaded, or a variant of it
 * @throws the system's error if the file cannot be written
 */
export async function saveScenario(
  path: string,
  scenario: Scenario,
  { catalogue, module }: Pick<Loaded, 'catalogue' | 'module'>,
): Promise<void> {
  const folder = dirname(resolve(path));
  const written = structuredClone(writeScenario(scenario, catalogue));
  const moved = (file: string) => {
    const fromFolder = relative(folder, fileNamed(file, { scenario, module })).replaceAll('\\', '/');
    return fromFolder.startsWith('.') ? fromFolder : `./${fromFolder}`;
  };
  if (module !== undefined) relocatePrograms(written as DataMap, moved);
  await mkdir(folder, { recursive: true });
  await writeWhole(path, formatScenario(scenario, catalogue, written));
}
