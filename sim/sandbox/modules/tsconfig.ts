/** Reads what a tsconfig.json says about single files. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { bestMatch } from './packages.ts';

export interface Tsconfig {
  /** The `compilerOptions` of the file, including those that it inherits. `baseUrl` is absolute. */
  readonly options: {
    readonly baseUrl?: string;
    readonly paths?: Readonly<Record<string, readonly string[]>>;
    readonly emitDecoratorMetadata?: boolean;
    readonly [name: string]: unknown;
  };
  /** The folder of the file that has `paths`. */
  readonly pathsFolder?: string;
}

/** @param find resolves the name of a file in a package */
export function readTsconfig(file: string, find: (specifier: string, folder: string) => unknown): Tsconfig {
  const folder = dirname(file);
  const { extends: bases = [], compilerOptions: ownOptions = {} } = withComments(file);
  let all: Tsconfig = { options: {} };
  const add = (next: Tsconfig) => {
    all = { ...all, ...next, options: { ...all.options, ...next.options } };
  };
  for (const base of [bases].flat()) {
    const places = [base, `${base}.json`, `${base}/tsconfig.json`].map((name) =>
      /^[./]/.test(base) ? resolve(folder, name) : find(name, folder),
    );
    const found = places.find(
      (place) => typeof place === 'string' && place.endsWith('.json') && existsSync(place),
    );
    if (found !== undefined && found !== file) add(readTsconfig(found as string, find));
  }
  add({
    options: {
      ...ownOptions,
      ...(ownOptions.baseUrl !== undefined && { baseUrl: resolve(folder, ownOptions.baseUrl) }),
    },
    ...(ownOptions.paths && { pathsFolder: folder }),
  });
  return all;
}

/** The absolute paths that a specifier may stand for: because of `paths`, and because of `baseUrl`. */
export function aliasesOf(
  config: Tsconfig | undefined,
  specifier: string,
): { paths: string[]; belowBase: string[] } {
  const { baseUrl, paths = {} } = config?.options ?? {};
  const match = bestMatch(Object.keys(paths), specifier);
  const base = baseUrl ?? config?.pathsFolder ?? '';
  return {
    paths:
      match === undefined
        ? []
        : paths[match.key]!.map((path) => resolve(base, path.replace('*', match.star))),
    belowBase: baseUrl === undefined ? [] : [resolve(baseUrl, specifier)],
  };
}

/** JSON that may have comments, and commas at the ends of lists. */
function withComments(file: string): { extends?: string | string[]; compilerOptions?: Tsconfig['options'] } {
  const keepStrings = (_: string, text = '') => text;
  const json = readFileSync(file, 'utf8')
    .replace(/("(?:\\.|[^"\\])*")|\/\/.*|\/\*[\s\S]*?\*\//g, keepStrings)
    .replace(/("(?:\\.|[^"\\])*")|,(?=\s*[\]}])/g, keepStrings)
    .trim();
  try {
    return JSON.parse(json || '{}');
  } catch (error) {
    throw new SyntaxError(`${file} is invalid: ${(error as Error).message}`);
  }
}
