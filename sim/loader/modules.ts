/** Loads users' modules (protocols and scenarios) in TypeScript or JavaScript. */
import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { whileInstantiating, whileLoading } from '../guards/guards.ts';
import { whereOf } from '../guards/nondeterminism.ts';
import type { Problem, ProblemDetails } from '../scenario/problem.ts';
import type { Mutant } from '../search/mutation.ts';
import { bundle, type Plant } from './bundle.ts';
import { ModuleError, near } from './module-error.ts';

export interface LoadedModule {
  /** What it exports. */
  readonly exports: Readonly<Record<string, unknown>>;
  /** Runs the module again and returns its exports, which share no variables with others. Absent if that is impossible. */
  readonly instance?: () => LoadedModule['exports'];
  /** Its absolute path. */
  readonly file: string;
  /** The bundle that was imported. */
  readonly url: string;
  /** SHA-256 in hexadecimal of the module and everything it imports by relative path. */
  readonly hash: string;
  /** The source files, relative to the folder of `file`, sorted. */
  readonly modules: readonly string[];
  /** The bugs that were planted in it. */
  readonly mutants: readonly Mutant[];
}

export interface LoadOptions {
  /** The module must have one of these exports. */
  readonly wanted?: readonly string[];
  /** The base of relative paths. Default: the working directory. */
  readonly from?: string;
  /** Plants bugs in it. They are active in instances that are created while the function `activeMutant` exists. */
  readonly plant?: Plant | undefined;
}

const kinds = /\.[cm]?[jt]s$/;

/**
 * Loads a module. Stack traces name lines of its sources. Unchanged sources give the same instance.
 * @throws ModuleError it is missing, has a syntax error, throws while loading, or lacks a wanted export
 */
export async function loadModule(path: string, options: LoadOptions = {}): Promise<LoadedModule> {
  const file = resolve(options.from ?? '.', path);
  const name = near(file);
  await mustExist(file, name);
  const { url, hash, modules, isFunction, mutants } = await bundle(file, true, options.plant);
  process.setSourceMapsEnabled(true);
  let exports: LoadedModule['exports'];
  let instance: LoadedModule['instance'];
  try {
    exports = (await whileLoading(() => import(url))) as LoadedModule['exports'];
    if (isFunction) {
      const run = exports.instance as NonNullable<LoadedModule['instance']>;
      instance = () => whileInstantiating(run);
      exports = instance();
    }
  } catch (error) {
    throw new ModuleError([loadProblem(error, name)]);
  }
  const { wanted } = options;
  if (wanted !== undefined && !wanted.some((key) => Object.hasOwn(exports, key))) {
    const found = Object.keys(exports);
    const message = `it exports no ${wanted.map((key) => `"${key}"`).join(' or ')}`;
    const hint = found.length === 0 ? 'it exports nothing' : `it exports ${found.join(', ')}`;
    throw new ModuleError([{ file: name, code: 'invalid-file', message, hint }]);
  }
  return { exports, ...(instance && { instance }), file, url, hash, modules, mutants };
}

async function mustExist(file: string, name: string): Promise<void> {
  const found = await stat(file).catch((error: NodeJS.ErrnoException) => error);
  if (found instanceof Error) {
    const problem: ProblemDetails =
      found.code === 'ENOENT'
        ? { code: 'not-found', message: 'there is no such module' }
        : { code: 'unreadable', message: `it cannot be read (${found.code})` };
    throw new ModuleError([{ file: name, ...problem }]);
  }
  if (!found.isFile() || !kinds.test(file)) {
    const message = found.isFile()
      ? 'it is neither TypeScript nor JavaScript'
      : 'it is a folder, not a module';
    throw new ModuleError([
      { file: name, code: 'invalid-file', message, hint: 'a module ends in .ts, .mts, .js or .mjs' },
    ]);
  }
}

function loadProblem(error: unknown, name: string): Problem {
  const { message } = error instanceof Error ? error : { message: String(error) };
  const said = `it threw while it was loaded: ${message.split('\n')[0]}`;
  const [, file, line, column] = /^(.+):(\d+):(\d+)$/.exec(whereOf(error) ?? '') ?? [];
  if (file === undefined) return { file: name, code: 'invalid-file', message: said };
  return { file, line: Number(line), column: Number(column), code: 'invalid-file', message: said };
}
