/** Runs ordinary Node programs on simulated hosts. */

import { resolve } from 'node:path';
import { isSkerry, type LoadedModule, realFile } from '../loader/modules.ts';
import { survey } from '../loader/survey.ts';
import type { ProcessHost } from '../world/process-host.ts';
import { createGlobals } from './globals.ts';
import { addMocks, type ProgramMocks } from './mocks.ts';
import { Project } from './project.ts';
import type { ProcessOptions } from './system/supervision.ts';

/** Starts a new process on a host. Returns a function that writes a line to its standard input. */
export type StartProcess = (host: ProcessHost, options: ProcessOptions) => (line: string) => void;

export interface LoadedProgram {
  readonly start: StartProcess;
  readonly module: Omit<LoadedModule, 'exports' | 'instance'>;
}

/**
 * Prepares a program, without running it.
 * @param path relative to the folder `from`
 * @throws ModuleError a file is missing or has a syntax error
 */
export async function loadProgram(
  path: string,
  from: string,
  mocks: ProgramMocks = {},
): Promise<LoadedProgram> {
  const file = resolve(from, path);
  const entry = await realFile(file);
  const project = new Project(entry, from);
  const replacements = await addMocks(project, mocks, from);
  const { sources, graph } = project;
  const { hash, modules } = survey(entry, sources, graph, isSkerry, replacements);
  const start: StartProcess = (host, options) => {
    const argv = [project.pathOf(entry), ...options.argv];
    const { realm, runtime } = createGlobals(host, project, { ...options, argv });
    runtime.start(() => realm.run(entry));
    return runtime.writeLine;
  };
  return { start, module: { file, sources: () => sources.all, hash, modules, mutants: [] } };
}
