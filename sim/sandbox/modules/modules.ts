/** Loads users' modules (protocols and scenarios) in TypeScript or JavaScript. */
import { realpath, stat } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { dirname, extname, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Problem, ProblemDetails } from '../../engine/scenario/problem.ts';
import type { Mutant } from '../../engine/search/mutation.ts';
import { packageRoot } from '../../platform/installation.ts';
import { LoopError, whereItLoops } from '../guards/endless-loop.ts';
import { whileInstantiating, whileLoading } from '../guards/guards.ts';
import { whereOf } from '../guards/nondeterminism.ts';
import { type Preparation, restartRun } from '../guards/restart.ts';
import { ModuleGraph } from './graph.ts';
import { Loader } from './loader.ts';
import { ModuleError, near, SourceError } from './module-error.ts';
import { inSharedRealm } from './shared-realm.ts';
import { type SourceFile, SourceFiles } from './sources.ts';
import { survey } from './survey.ts';

type Exports = Readonly<Record<string, unknown>>;

/** What a run depends on besides the sources. */
interface Build {
  /** The SHA-256 of the binary. */
  readonly hash: string;
  /** The version of the compiler, if skerry has chosen how to build it. */
  readonly compiler?: string | undefined;
  /** For an executable: the features of the processor that it sees. */
  readonly processor?: string | undefined;
}

/** By the name of a program or a library. */
export type Builds = Readonly<Record<string, Build>>;

export interface LoadedModule {
  /** What the module exports. */
  readonly exports: Exports;
  /**
   * Runs the module and its packages again, and returns its exports, which share no variables with others. Absent for programs.
   */
  readonly instance?: () => Exports;
  /** Whether the module, or one that it imports, has a top-level `await`. */
  readonly awaits?: boolean;
  /** The absolute path of the module. */
  readonly file: string;
  /** The files that have been loaded so far. */
  sources(): readonly SourceFile[];
  /** SHA-256 in hexadecimal of the program's own files, and of the versions of the packages that they name. */
  readonly hash: string;
  /** The source files, relative to the folder of `file`, sorted. */
  readonly modules: readonly string[];
  /** Absent unless some programs are binaries. */
  readonly builds?: Builds;
  /** The bugs that were planted in the module. */
  readonly mutants: readonly Mutant[];
}

/** Plants bugs in a file. They are numbered from `first`. */
export type Plant = (
  source: SourceFile,
  first: number,
) => Promise<{ readonly code: string; readonly mutants: readonly Mutant[] }>;

export interface ModuleOptions {
  /** The module must have one of these exports. */
  readonly wanted?: readonly string[];
  /** The base of relative paths. Default: the working directory. */
  readonly from?: string;
  /** Plants bugs in the module. They are active in instances that are created while the function `activeMutant` exists. */
  readonly plant?: Plant | undefined;
  /** Runs the module, and throws a `LoopError` if it does not end. */
  readonly watch?: <T>(task: () => Promise<T>) => Promise<T>;
}

const kinds = /\.[cm]?[jt]s$/;

const suffixHint = "a module's file name must end in .ts, .mts, .js or .mjs";
const bundled = fileURLToPath(new URL('dist', packageRoot));

/** Node loads skerry itself, so that a user's module and the simulator share their classes. */
export const isSkerry = (file: string): boolean => dirname(file) === bundled;

/**
 * Loads a module. Stack traces name lines of its sources.
 * @throws ModuleError it is missing, has a syntax error, throws or loops while loading, or lacks a wanted export
 */
export async function loadModule(path: string, options: ModuleOptions = {}): Promise<LoadedModule> {
  const file = resolve(options.from ?? '.', path);
  const name = near(file);
  const entry = await realFile(file);
  if (!kinds.test(file)) {
    const message = 'it is neither TypeScript nor JavaScript';
    throw new ModuleError([{ file: name, code: 'invalid-file', message, hint: suffixHint }]);
  }
  const sources = new SourceFiles();
  const { hash, modules, projectSources, outside } = survey(
    entry,
    sources,
    new ModuleGraph(sources, isSkerry),
    isSkerry,
  );
  const mutants = options.plant === undefined ? [] : await planted(projectSources, sources, options.plant);
  const imported = new Map<string, object>();
  for (const outsideFile of outside) imported.set(outsideFile, await import(pathToFileURL(outsideFile).href));
  const ofNode = (specifier: string) =>
    isSkerry(specifier) ? (imported.get(specifier) ?? createRequire(specifier)(specifier)) : undefined;
  const graph = new ModuleGraph(sources, isSkerry);
  const run = () => new Loader(inSharedRealm({ sources, graph }, ofNode)).run(entry);
  const evaluate = async () => {
    const { pending, exports } = run();
    await pending;
    return { exports: exports(), awaits: pending !== undefined };
  };
  const load = () => whileLoading(() => options.watch?.(evaluate) ?? evaluate());
  const { exports, awaits } = await load().catch((error) => {
    throw new ModuleError([loadProblem(error, name)]);
  });
  const instance = awaits
    ? fromStock(async () => (await load()).exports, exports)
    : () => whileInstantiating(() => run().exports());
  const { wanted } = options;
  if (wanted !== undefined && !wanted.some((key) => Object.hasOwn(exports, key))) {
    const found = Object.keys(exports);
    const message = `it exports no ${wanted.map((key) => `"${key}"`).join(' or ')}`;
    const hint = found.length === 0 ? 'it exports nothing' : `it exports ${found.join(', ')}`;
    throw new ModuleError([{ file: name, code: 'invalid-file', message, hint }]);
  }
  return { exports, instance, awaits, file, sources: () => sources.all, hash, modules, mutants };
}

/** How many instances are made at once. */
const stockSize = 64;

/**
 * A machine cannot wait for a top-level `await`, which may take real time. So instances of such a module are created between runs, and
 * a run that finds none left is restarted.
 * @param substitute the instance that such a run gets until it is restarted
 */
function fromStock(create: () => Promise<Exports>, substitute: Exports): () => Exports {
  const stock: Exports[] = [];
  const refill: Preparation = async (restarts) => {
    while (stock.length < stockSize << restarts) stock.push(await create());
  };
  return () => {
    if (stock.length === 0) restartRun(refill);
    return stock.pop() ?? substitute;
  };
}

async function planted(
  projectSources: readonly SourceFile[],
  sources: SourceFiles,
  plant: Plant,
): Promise<Mutant[]> {
  const all: Mutant[] = [];
  for (const source of projectSources) {
    const { code, mutants } = await plant(source, all.length);
    sources.replace(source, code);
    all.push(...mutants.map((mutant) => ({ ...mutant, file: near(mutant.file) })));
  }
  return all;
}

/**
 * The path of a file without symbolic links.
 * @throws ModuleError there is no such file
 */
export async function realFile(file: string): Promise<string> {
  const name = near(file);
  const found = await stat(file).catch((error: NodeJS.ErrnoException) => error);
  if (found instanceof Error) {
    const problem: ProblemDetails =
      found.code === 'ENOENT'
        ? {
            code: 'not-found',
            message: 'there is no such module',
            ...(extname(file) === '' && { hint: suffixHint }),
          }
        : { code: 'unreadable', message: `it cannot be read (${found.code})` };
    throw new ModuleError([{ file: name, ...problem }]);
  }
  if (found.isFile()) return realpath(file);
  throw new ModuleError([
    { file: name, code: 'invalid-file', message: 'it is a folder, not a module', hint: suffixHint },
  ]);
}

function loadProblem(error: unknown, name: string): Problem {
  if (error instanceof SourceError) return error.problem;
  const { message } = error instanceof Error ? error : { message: String(error) };
  const [said, where] =
    error instanceof LoopError
      ? ['it got stuck in an infinite loop while loading', whereItLoops(error.stack)]
      : [`it threw an error while loading: ${message.split('\n')[0]}`, whereOf(error)];
  return { file: name, ...where, code: 'invalid-file', message: said };
}
