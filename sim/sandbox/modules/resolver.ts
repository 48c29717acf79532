/**
 * Finds the file that `require` or `import` means, as Node does. It also accepts what compilers of TypeScript accept: imports
 * without a suffix, `.js` for `.ts`, and the `paths` of a tsconfig.json. `skerry` and `skerry/*` are always this installation.
 */
import { existsSync, realpathSync, statSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { basename, dirname, isAbsolute, join, resolve, sep } from 'node:path';
import { resolveOwn } from '../../platform/installation.ts';
import { isInPackage } from '../../platform/paths.ts';
import { readTextSync } from '../../platform/text.ts';
import { unguarded } from '../guards/guards.ts';
import { exported, type Manifest, mapped, splitSpecifier, type Way } from './packages.ts';
import { readTsconfig, type Tsconfig } from './tsconfig.ts';

/** Why a specifier cannot be resolved, as the code of Node's error. */
export type Miss =
  | 'MODULE_NOT_FOUND'
  | 'ERR_PACKAGE_PATH_NOT_EXPORTED'
  | 'ERR_PACKAGE_IMPORT_NOT_DEFINED'
  | 'ERR_UNKNOWN_BUILTIN_MODULE';

/** A real absolute path, or the name of a built-in module with `node:`. */
export type Resolution = string | { readonly miss: Miss };

const suffixes = ['.js', '.json', '.node', '.ts', '.tsx', '.mts', '.cts', '.mjs', '.cjs', '.jsx'];
const notFound = { miss: 'MODULE_NOT_FOUND' } as const;

export const isPath = (specifier: string): boolean => /^\.\.?(\/|$)/.test(specifier) || isAbsolute(specifier);

/** A folder and all above it. */
export const foldersFrom = (folder: string): string[] =>
  dirname(folder) === folder ? [folder] : [folder, ...foldersFrom(dirname(folder))];

/** Remembers every answer, so that all runs see the same files. */
export class Resolver {
  /** Files that replace other modules, keyed by specifier (without `node:`) or by real path. Must be filled before the first use. */
  readonly replacements = new Map<string, string>();
  readonly #known = { require: new Map<string, Resolution>(), import: new Map<string, Resolution>() };
  readonly #manifests = new Map<string, Manifest | undefined>();
  readonly #tsconfigs = new Map<string, Tsconfig | undefined>();

  /** @param folder the folder of the importing module */
  resolve(specifier: string, folder: string, way: Way): Resolution {
    const key = `${folder}\0${specifier}`;
    let found = this.#known[way].get(key);
    if (found === undefined) {
      found = this.replacementOf(specifier) ?? unguarded(() => this.#find(specifier, folder, way));
      if (typeof found === 'string') found = this.replacementOf(found) ?? found;
      this.#known[way].set(key, found);
    }
    return found;
  }

  replacementOf(specifier: string): string | undefined {
    return this.replacements.get(specifier.replace(/^node:/, ''));
  }

  /** The package to which the files of a folder belong. */
  packageAround(start: string): { readonly folder: string; readonly manifest: Manifest } | undefined {
    for (const folder of foldersFrom(start)) {
      if (basename(folder) === 'node_modules') break;
      const manifest = this.#manifestIn(folder);
      if (manifest !== undefined) return { folder, manifest };
    }
    return undefined;
  }

  /** The settings for the TypeScript files of a folder. Those of packages are ignored. */
  tsconfigAround(start: string): Tsconfig | undefined {
    if (!this.#tsconfigs.has(start)) {
      const files = isInPackage(start + sep)
        ? []
        : foldersFrom(start).map((ancestor) => join(ancestor, 'tsconfig.json'));
      const file = files.find(isFile);
      this.#tsconfigs.set(start, file === undefined ? undefined : readTsconfig(file));
    }
    return this.#tsconfigs.get(start);
  }

  #find(specifier: string, folder: string, way: Way): Resolution {
    if (isBuiltin(specifier)) return `node:${specifier.replace(/^node:/, '')}`;
    if (specifier.startsWith('node:')) return { miss: 'ERR_UNKNOWN_BUILTIN_MODULE' };
    if (isPath(specifier)) {
      const path = resolve(folder, specifier);
      return (/(^|\/)\.{0,2}$/.test(specifier) ? this.#asFolder(path) : this.#asEither(path)) ?? notFound;
    }
    if (splitSpecifier(specifier).name === 'skerry') {
      return asFile(resolveOwn(specifier) ?? '') ?? { miss: 'ERR_PACKAGE_PATH_NOT_EXPORTED' };
    }
    const { paths = [], belowBase = [] } = this.#usableTsconfigAround(folder)?.aliasesOf(specifier) ?? {};
    const first = (all: readonly string[]) => all.map((path) => this.#asEither(path)).find(Boolean);
    const found =
      first(paths) ??
      (specifier.startsWith('#')
        ? this.#imported(specifier, folder, way)
        : this.#inPackages(specifier, folder, way));
    return typeof found === 'string' ? found : (first(belowBase) ?? found);
  }

  /** Node runs JavaScript whatever is wrong with a tsconfig.json. For TypeScript, the mistake is reported when a file is compiled. */
  #usableTsconfigAround(folder: string): Tsconfig | undefined {
    try {
      return this.tsconfigAround(folder);
    } catch {
      return undefined;
    }
  }

  #imported(specifier: string, start: string, way: Way): Resolution {
    const enclosing = this.packageAround(start);
    const target = enclosing && mapped(enclosing.manifest.imports ?? {}, specifier, way);
    return enclosing && target
      ? this.#find(target, enclosing.folder, way)
      : { miss: 'ERR_PACKAGE_IMPORT_NOT_DEFINED' };
  }

  #inPackages(specifier: string, start: string, way: Way): Resolution {
    const { name, path } = splitSpecifier(specifier);
    const enclosing = this.packageAround(start);
    const itself =
      enclosing?.manifest.name === name && enclosing.manifest.exports != null ? [enclosing.folder] : [];
    for (const folder of [
      ...itself,
      ...foldersFrom(start).map((ancestor) => join(ancestor, 'node_modules', name)),
    ]) {
      // Most of these places have no node_modules, and trying every suffix in one takes two dozen system calls.
      if (!existsSync(dirname(folder))) continue;
      const exports = this.#manifestIn(folder)?.exports;
      if (exports != null) {
        const target = exported(exports, path, way);
        if (target === undefined) return { miss: 'ERR_PACKAGE_PATH_NOT_EXPORTED' };
        return asFile(join(folder, target)) ?? notFound;
      }
      const found = this.#asEither(join(folder, path));
      if (found !== undefined) return found;
    }
    return notFound;
  }

  #asEither(path: string): string | undefined {
    return asFile(path) ?? this.#asFolder(path);
  }

  #asFolder(folder: string): string | undefined {
    const main = this.#manifestIn(folder)?.main;
    const named = typeof main === 'string' && main !== '' ? [main, join(main, 'index')] : [];
    for (const name of [...named, 'index']) {
      const found = asFile(join(folder, name));
      if (found !== undefined) return found;
    }
    return undefined;
  }

  #manifestIn(folder: string): Manifest | undefined {
    if (!this.#manifests.has(folder)) this.#manifests.set(folder, readManifest(join(folder, 'package.json')));
    return this.#manifests.get(folder);
  }
}

function readManifest(file: string): Manifest | undefined {
  if (!isFile(file)) return undefined;
  try {
    return JSON.parse(readTextSync(file));
  } catch (error) {
    const invalid = new Error(`Invalid package config ${file}: ${(error as Error).message}`);
    throw Object.assign(invalid, { code: 'ERR_INVALID_PACKAGE_CONFIG' });
  }
}

function asFile(path: string): string | undefined {
  const typed = [path.replace(/\.([cm]?)js(x?)$/, '.$1ts$2'), path.replace(/\.js$/, '.tsx')];
  const file = [path, ...suffixes.map((suffix) => path + suffix), ...typed].find(isFile);
  return file && realpathSync.native(file);
}

function isFile(path: string): boolean {
  try {
    return statSync(path, { throwIfNoEntry: false })?.isFile() === true;
  } catch {
    // A part of the path is a file.
    return false;
  }
}
