/** Runs ordinary Node programs on simulated hosts. */
import { resolve } from 'node:path';
import { whileLoading } from '../guards/guards.ts';
import type { LoadedModule } from '../loader/modules.ts';
import type { ProcessHost } from '../world/process-host.ts';
import { type Compiled, compile, type Start } from './compile.ts';
import { ComputedNames } from './computed-names.ts';
import { createGlobals } from './globals.ts';
import { Project } from './project.ts';
import type { ProcessOptions } from './system/supervision.ts';

/** Starts a new process on a host. Returns a function that writes a line to its standard input. */
export type StartProcess = (host: ProcessHost, options: ProcessOptions) => (line: string) => void;

export interface LoadedProgram {
  readonly start: StartProcess;
  readonly module: Omit<LoadedModule, 'exports' | 'instance'>;
}

/**
 * Compiles a program, without running it.
 * @param path relative to the folder `from`
 * @throws ModuleError a file is missing or has a syntax error
 */
export async function loadProgram(path: string, from: string): Promise<LoadedProgram> {
  const file = resolve(from, path);
  const project = new Project(file);
  let program!: Compiled;
  let run!: Start;
  const names = new ComputedNames(file, project, async () => {
    program = await compile(file, project, names);
    ({ default: run } = (await whileLoading(() => import(program.url))) as { default: Start });
  });
  process.setSourceMapsEnabled(true);
  await names.begin();
  const start: StartProcess = (host, options) => {
    const { globals, runtime } = createGlobals(host, project, names, {
      ...options,
      argv: [project.pathOf(file), ...options.argv],
    });
    runtime.start(() => run(globals));
    return runtime.writeLine;
  };
  return { start, module: { file, ...program, mutants: [] } };
}
