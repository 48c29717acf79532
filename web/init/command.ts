/** The plug-in's half of `skerry init`: finds the service that the user means. */

import { realpathSync } from 'node:fs';
import { parse, resolve, sep } from 'node:path';
import type { CommandContext, InitRequest } from '../../sim/cli/command.ts';
import type { ExitCode } from '../../sim/cli/exit.ts';
import { type ApplicationProject, projectToWatch, readProject } from '../../sim/init/reading/project.ts';
import {
  asRelative,
  isFile,
  NeedsWatching,
  type NodeCommand,
  programOf,
  startProgram,
} from '../../sim/init/reading/scripts.ts';
import { applicationFolders } from '../../sim/init/reading/workspaces.ts';
import { relativePath, withSlashes } from '../../sim/platform/paths.ts';
import { UsageError } from '../../sim/platform/usage-error.ts';
import { defaultScenario } from '../../sim/sweep/load/scenario-files.ts';
import { readStack } from './stack/machines.ts';

const budgetMsDefault = 180_000;

/** Resolves with undefined if the project has no service, or the path names a new protocol. */
export async function init(
  request: InitRequest,
  { terminal, signal }: CommandContext,
): Promise<ExitCode | undefined> {
  const { budgetMs = budgetMsDefault } = request;
  const learn = async (folder: string, file: string, findProject: () => ApplicationProject) => {
    const { initService } = await import('./service.ts');
    return initService({ folder, file, findProject }, terminal, { budgetMs, signal });
  };
  if (request.of === 'command')
    return learn('.', defaultScenario, () => {
      const found = programOf(request.command);
      return found instanceof NeedsWatching ? projectToWatch(request.command) : single(found);
    });
  if (request.of === 'scenario') {
    const { folder, file } = request;
    const missing = new UsageError(
      `${file} has no machines, and no service was found`,
      'Specify its entry file: skerry init src/main.ts',
    );
    return learn(folder, file, () => several(file) ?? single(startProgram() ?? missing));
  }
  const { path } = request;
  const stack = path === undefined ? several(defaultScenario) : undefined;
  if (stack !== undefined) return learn('.', defaultScenario, () => stack);
  const { program, folder } = path === undefined ? findService() : { program: programAt(path), folder: '.' };
  return program && learn(folder, defaultScenario, () => single(program));
}

function single(found: NodeCommand | UsageError): ApplicationProject {
  if (found instanceof UsageError) throw found;
  return readProject(found);
}

const several = (file: string) => readStack(parse(file).name);

/**
 * The service of the working directory, or else that of the only package in it that has one. That package becomes the working directory.
 * @throws UsageError several packages have one
 */
function findService(): { readonly program: NodeCommand | UsageError | undefined; readonly folder: string } {
  const found = startProgram();
  const program = found instanceof UsageError ? undefined : found;
  // A script may start the program of a package inside, whose files then say more.
  const [folder, ...others] = applicationFolders().filter(
    (candidate) => program === undefined || program.entry?.startsWith(resolve(candidate) + sep),
  );
  if (folder === undefined) return { program: found, folder: '.' };
  const hint =
    'Run skerry init in the folder of a service, or specify its entry file: skerry init src/main.ts';
  if (others.length > 0)
    throw new UsageError(`there are services in ${[folder, ...others].join(', ')}`, hint);
  process.chdir(folder);
  const start =
    startProgram() ?? (program && { ...program, run: asRelative(relativePath('.', program.entry!)) });
  return {
    program: start ?? new UsageError(`no script in ${folder}/package.json starts a Node program`, hint),
    folder,
  };
}

/** Undefined if the path is the name of a new protocol. */
function programAt(path: string): NodeCommand | undefined {
  if (isFile(path))
    return { run: asRelative(withSlashes(path)), entry: realpathSync(path), args: [], env: {} };
  return undefined;
}
