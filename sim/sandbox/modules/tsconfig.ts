/** Reads what a tsconfig.json says about single files. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, resolve } from 'node:path';
import { parse } from 'acorn';
import { bestMatch } from './packages.ts';

export interface Tsconfig {
  /** The `compilerOptions` of the file, including those that it inherits. */
  readonly options: { readonly emitDecoratorMetadata?: boolean; readonly [name: string]: unknown };
  /** The absolute paths that a specifier may stand for: because of `paths`, and because of `baseUrl`. */
  aliasesOf(specifier: string): { readonly paths: string[]; readonly belowBase: string[] };
}

/** @throws SyntaxError the file is malformed, or extends one that is missing */
export function readTsconfig(file: string): Tsconfig {
  // Projects without a tsconfig.json need not wait for the package to load.
  const { createPathsMatcher, parseTsconfig } = createRequire(import.meta.url)(
    'get-tsconfig',
  ) as typeof import('get-tsconfig');
  try {
    // The package skips whatever it cannot parse. JSON with comments is also JavaScript, so acorn can point out the mistake.
    // The package reads the file itself, as UTF-8, so acorn must see the same text.
    parse(`[${readFileSync(file, 'utf8')}\n]`, { ecmaVersion: 'latest' });
    const config = parseTsconfig(file);
    const options = { ...config.compilerOptions };
    const { baseUrl, paths } = options;
    const match = createPathsMatcher({ path: file, config });
    return {
      options,
      aliasesOf: (specifier) => ({
        // Without a matching pattern, the package falls back on `baseUrl`, which must not hide an installed package.
        paths: bestMatch(Object.keys(paths ?? {}), specifier) === undefined ? [] : match!(specifier),
        belowBase: baseUrl == null ? [] : [resolve(dirname(file), baseUrl, specifier)],
      }),
    };
  } catch (error) {
    throw new SyntaxError(`${file} is invalid: ${(error as Error).message}`);
  }
}
