/** What a loader needs from the process or protocol whose modules it loads. */
import type { PathRules } from '../../platform/paths.ts';
import type { ModuleGraph } from './graph.ts';
import type { Miss } from './resolver.ts';
import type { Compiled, SourceFiles } from './sources.ts';

export interface ModuleEnvironment {
  readonly sources: SourceFiles;
  readonly graph: ModuleGraph;
  /** The global object of the realm in which modules run. */
  readonly global: typeof globalThis;
  /** Variables that every module gets besides the global ones. */
  readonly scope: { readonly names: string; readonly values: readonly unknown[] };
  /** Evaluates the text of a function in that realm. */
  evaluate(compiled: Compiled): (...parameters: unknown[]) => unknown;
  /** @param name without `node:` */
  builtin(name: string): unknown;
  /** Loads a native addon. */
  addon(file: string): unknown;
  /** Runs the code of a module. */
  loading<T>(file: string, run: () => T): T;
  /** Called when the code of a module has run, before others use its exports. */
  loaded?(file: string, exports: () => unknown): void;
  /** The exports of a module that is not loaded from its file, such as skerry itself; undefined for all others. */
  outside(file: string): object | undefined;
  /** The rules for the paths that the program sees. */
  readonly paths: PathRules;
  /** The path by which the program knows a real file. */
  pathOf(file: string): string;
  /** The real file that the program knows by a path. */
  fileOf(path: string): string;
  /** The present value of the environment variable `NODE_PATH`. */
  nodePath?(): string | undefined;
  /** The content of a file on the program's own disk, where it may have written it; undefined if it is not there. */
  read(path: string): string | undefined;
}

/**
 * The error that Node throws when a specifier cannot be resolved.
 * @param importer the path of the importing module
 */
export function missError(miss: Miss, specifier: string, importer: string, isImport: boolean): Error {
  const kind = /^[./]|^file:/.test(specifier) ? 'module' : 'package';
  const message = {
    MODULE_NOT_FOUND: isImport
      ? `Cannot find ${kind} '${specifier}' imported from ${importer}`
      : `Cannot find module '${specifier}'\nRequire stack:\n- ${importer}`,
    ERR_PACKAGE_PATH_NOT_EXPORTED: `Package subpath '${specifier}' is not defined by "exports", imported from ${importer}`,
    ERR_PACKAGE_IMPORT_NOT_DEFINED: `Package import specifier "${specifier}" is not defined, imported from ${importer}`,
    ERR_UNKNOWN_BUILTIN_MODULE: `No such built-in module: ${specifier}`,
  }[miss];
  if (miss !== 'MODULE_NOT_FOUND') return Object.assign(new Error(message), { code: miss });
  const details = isImport ? { code: 'ERR_MODULE_NOT_FOUND' } : { code: miss, requireStack: [importer] };
  return Object.assign(new Error(message), details);
}
