/** Runs ordinary Node programs on simulated hosts. */
import { createHash } from 'node:crypto';
import { dirname, resolve, sep } from 'node:path';
import { getOrCreate } from '../../check/collections.ts';
import type { ProcessHost } from '../../engine/world/programs/process-host.ts';
import { isInPackage, relativePath } from '../../platform/paths.ts';
import { isSkerry, type LoadedModule, realFile } from '../../sandbox/modules/modules.ts';
import { type Survey, survey } from '../../sandbox/modules/survey.ts';
import { offerExports } from './exporter.ts';
import { createGlobals } from './globals.ts';
import { addMocks, type ProgramMocks } from './mocks.ts';
import { NodeProject, type Project } from './project.ts';
import { relevantVariables } from './system/environment.ts';
import type { ProcessOptions } from './system/supervision.ts';

/** Starts a new process on a host. Returns a function that writes a line to its standard input. */
export type StartProcess = (host: ProcessHost, options: ProcessOptions) => (line: string) => void;

export interface LoadedProgram {
  readonly start: StartProcess;
  readonly filesUsed?: Project['filesUsed'];
  readonly module: Omit<LoadedModule, 'exports' | 'instance'>;
}

/** A Node program, and how a command starts it. */
export interface NodeLaunch {
  /** An absolute path. */
  readonly file: string;
  /** The code, unless it is in the file. */
  readonly text?: string | undefined;
  readonly args?: readonly string[];
  readonly execArgv?: readonly string[];
  /** The variables that the command sets. The scenario overrides them. */
  readonly env?: ProcessOptions['env'];
  /** The variables from env files, which all others override. */
  readonly defaults?: ProcessOptions['env'];
  /** Whether it is started by a tool such as `tsx`. */
  readonly hasTypeScript?: boolean;
  /** If it fails, the command goes on this many programs later. By default, it ends. */
  readonly stepsAfterFailure?: number;
  /** How long the command sleeps before it. */
  readonly sleepSeconds?: number;
  /** Whether it stands in for `mkdir` or `rm`. */
  readonly isFileCommand?: boolean;
  /** The real folders that it sees as `/` and as its working directory. Default: both are that of its package. */
  readonly place?: { readonly root: string; readonly folder: string };
}

/** Lets commands that run the same file share its compiled modules, which saves a third of the time of a cluster. */
export type SharedProjects = Map<string, Promise<{ project: Project; replacements: readonly string[] }>>;

/**
 * Prepares a program, without running it.
 * @param program a path is relative to the folder `from`
 * @throws ModuleError a file is missing or has a syntax error
 */
export async function loadProgram(
  program: string | NodeLaunch,
  from: string,
  mocks: ProgramMocks = {},
  projects: SharedProjects = new Map(),
): Promise<LoadedProgram> {
  const launch: NodeLaunch = typeof program === 'string' ? { file: resolve(from, program) } : program;
  const { file, text, place, args = [], execArgv = [], hasTypeScript = false } = launch;
  const entry = text === undefined ? await realFile(file) : file;
  const key = JSON.stringify([entry, from, place?.root, mocks.modules, mocks.commands]);
  const { project, replacements } = await getOrCreate(projects, key, async () => {
    const created = new NodeProject(entry, from, place?.root);
    return { project: created, replacements: await addMocks(created, mocks, from) };
  });
  const { hash, modules, projectSources } = surveyLaunch({ ...launch, file: entry }, project, replacements);
  const isRelevant = relevantVariables(projectSources.map((source) => source.text));
  const directory = place === undefined ? '/' : project.pathOf(place.folder);
  const start: StartProcess = (host, options) => {
    const argv = [...(text === undefined ? [project.pathOf(entry)] : []), ...args, ...options.argv];
    const env = { ...launch.defaults, ...launch.env, ...options.env };
    const all = { ...options, argv, env, execArgv, directory, hasTypeScript, isRelevant };
    const { realm, runtime } = createGlobals(host, project, all);
    const loaded = () => host.run.exported.areCalled && offerExports(host, runtime.loop, realm.mainExports());
    runtime.start(() => {
      const pending = realm.runMain(entry, text, hasTypeScript);
      if (pending === undefined) loaded();
      else pending.then(loaded, () => {});
      return pending;
    });
    return runtime.writeLine;
  };
  return {
    start,
    filesUsed: () => project.filesUsed(),
    module: { file, sources: () => project.sources.all, hash, modules, mutants: [] },
  };
}

/** Like `survey`, but the hash also covers the command. An installed tool is known by its version. */
function surveyLaunch(
  { file, place, ...command }: NodeLaunch,
  { sources, graph }: Project,
  replacements: readonly string[],
): Omit<Survey, 'outside'> {
  if (place === undefined) return survey(file, sources, graph, isSkerry, replacements);
  const isTool = command.text !== undefined || isInPackage(sep + relativePath(place.root, file));
  const version = sources.resolver.packageAround(dirname(file))?.manifest.version;
  const found = isTool
    ? { hash: [version, replacements.map((mock) => sources.text(mock))], modules: [], projectSources: [] }
    : survey(file, sources, graph, isSkerry, replacements);
  return {
    ...found,
    hash: createHash('sha256')
      .update(JSON.stringify([found.hash, command]))
      .digest('hex'),
  };
}
