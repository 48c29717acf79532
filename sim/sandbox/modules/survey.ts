/** Looks at a program before it runs: which files it consists of, and whether they compile. */

import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isInPackage, relativePath } from '../../platform/paths.ts';
import type { ModuleGraph } from './graph.ts';
import { ModuleError, near, SourceError } from './module-error.ts';
import { splitSpecifier } from './packages.ts';
import { foldersFrom, isPath, type Miss } from './resolver.ts';
import { kindOf, type SourceFile, type SourceFiles } from './sources.ts';
import type { ModuleRequest } from './syntax.ts';

/** The modules that a program imports by literal names. Those with computed names are not known before it runs. */
export interface Survey {
  /**
   * SHA-256 in hexadecimal of the program's own files and the versions of its packages. It does not depend on where
   * they are.
   */
  readonly hash: string;
  /** The program's own files, relative to the folder of the entry, sorted. */
  readonly modules: readonly string[];
  /** The files among `modules` that contain code. */
  readonly projectSources: readonly SourceFile[];
  /** The files that the program names, but that are not part of it. */
  readonly outside: readonly string[];
}

/** Matches calls of `require` and `import` with a literal name. Only a run shows whether they are made. */
const calls = /\b(require|import)\s*\(\s*(['"`])([^'"`\n$]+)\2\s*[,)]/g;

/**
 * @param entry a real absolute path
 * @param isOutside whether a file is no part of the program
 * @param mocks files that belong to the program, although perhaps only its packages import them
 * @throws ModuleError a file that it imports is missing or has a syntax error
 */
export function survey(
  entry: string,
  sources: SourceFiles,
  graph: ModuleGraph,
  isOutside: (file: string) => boolean,
  mocks: readonly string[] = [],
): Survey {
  const files = new Set([entry, ...mocks]);
  const needed = new Set(files);
  const packages = new Set<string>();
  const outside = new Set<string>();
  const projectSources: SourceFile[] = [];
  const add = (file: string) => {
    if (isOutside(file)) outside.add(file);
    if (kindOf(file) === 'builtin' || outside.has(file)) return;
    // A program that is itself installed as a package consists of the files of that package.
    const manifest =
      packageFolderOf(file) !== packageFolderOf(entry) &&
      isInPackage(file) &&
      sources.resolver.packageAround(dirname(file))?.manifest;
    if (manifest === false) files.add(file);
    else packages.add(`${manifest?.name}@${manifest?.version}`);
  };
  for (const file of files) {
    if (kindOf(file) !== 'code') continue;
    try {
      const source = sources.get(file);
      projectSources.push(source);
      for (const [index, found] of (source.interface ? graph.requestsOf(source) : []).entries()) {
        const request = source.interface!.requests[index]!;
        if (typeof found === 'string') add(found);
        else if (!/^(data:|file:|\/)/.test(request.specifier)) throw missing(found.miss, request, file);
        if (typeof found === 'string' && needed.has(file)) needed.add(found);
      }
      for (const [, way, , specifier] of source.code.matchAll(calls)) {
        const found = sources.resolver.resolve(specifier!, source.folder, way as 'require' | 'import');
        if (typeof found === 'string') add(found);
      }
    } catch (error) {
      // Not a problem for a file that is loaded dynamically: the program may never load it, or may catch the error.
      if (!needed.has(file)) continue;
      const message = error instanceof Error ? error.message : String(error);
      throw new ModuleError([
        error instanceof SourceError ? error.problem : { file: near(file), code: 'invalid-file', message },
      ]);
    }
  }
  const named = [...files].map((file) => [relativePath(dirname(entry), file), file] as const).sort();
  // Normalise line endings, so that a checkout on Windows has the same hash.
  const contents = named.map(([name, file]) => [name, sources.text(file).replaceAll('\r\n', '\n')]);
  const hash = createHash('sha256').update(JSON.stringify([contents, [...packages].sort()]));
  return {
    hash: hash.digest('hex'),
    modules: named.map(([name]) => name),
    projectSources,
    outside: [...outside],
  };
}

const packageFolderOf = (file: string) => /^.*[\\/]node_modules[\\/](@[^\\/]+[\\/])?[^\\/]+/.exec(file)?.[0];

function missing(miss: Miss, { specifier, line, column }: ModuleRequest, file: string): SourceError {
  const error = (message: string, hint?: string) => new SourceError(message, file, line, column, hint);
  const { name } = splitSpecifier(specifier);
  if (miss === 'ERR_PACKAGE_PATH_NOT_EXPORTED') return error(`${name} exports no "${specifier}"`);
  if (miss === 'ERR_UNKNOWN_BUILTIN_MODULE')
    return error(`Node ${process.version} has no module "${specifier}"`);
  if (miss !== 'MODULE_NOT_FOUND' || isPath(specifier))
    return error(`the module "${specifier}" was not found`);
  if (foldersFrom(dirname(file)).some((folder) => existsSync(join(folder, 'node_modules', name))))
    return error(
      `the module "${specifier}" was not found, although its package is installed`,
      'if that package is yours, build it first',
    );
  // A package of a workspace has nothing to do with the one of that name in the registry.
  const isInPnpmWorkspace = foldersFrom(dirname(file)).some((folder) =>
    existsSync(join(folder, 'pnpm-workspace.yaml')),
  );
  return error(
    `the package "${name}" was not found`,
    isInPnpmWorkspace ? 'run pnpm install' : `run npm install ${name}`,
  );
}
