/** The modules and commands that a scenario replaces for a program. */
import { resolve } from 'node:path';
import { realFile } from '../../sandbox/modules/modules.ts';
import { isPath } from '../../sandbox/modules/resolver.ts';
import type { CommandOutput } from './children/commands.ts';
import type { Project } from './project.ts';

export interface ProgramMocks {
  /** Paths of files, by the name of a package or the path of a file. */
  readonly modules?: Readonly<Record<string, string>>;
  readonly commands?: Readonly<Record<string, CommandOutput>>;
}

/**
 * @param from the folder that relative paths start from
 * @returns the real files of the mocks
 * @throws ModuleError a file is missing
 */
export async function addMocks(
  project: Project,
  { modules = {}, commands }: ProgramMocks,
  from: string,
): Promise<string[]> {
  const { replacements } = project.sources.resolver;
  const real = (path: string) => realFile(resolve(from, path));
  Object.assign(project.commands, commands);
  for (const [name, path] of Object.entries(modules))
    replacements.set(isPath(name) ? await real(name) : name.replace(/^node:/, ''), await real(path));
  return [...replacements.values()];
}
