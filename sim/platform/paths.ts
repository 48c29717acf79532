/**
 * There are two kinds of paths. Those of real files follow the rules of this computer. Those that a simulated program sees are POSIX paths
 * everywhere. A real path gets forward slashes before it is matched, stored or shown, and Windows accepts it in that form, too.
 */
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

type PlatformPath = typeof path.posix;

/** The functions of `node:path` for one kind of path, and its file URLs. */
export interface PathRules extends PlatformPath {
  toUrl(path: string): URL;
  fromUrl(url: string | URL): string;
}

const withUrls = (rules: PlatformPath, windows = rules.sep === '\\'): PathRules => ({
  ...rules,
  toUrl: (file) => pathToFileURL(file, { windows }),
  fromUrl: (url) => fileURLToPath(url, { windows }),
});

export const realPaths = withUrls(path);
export const simulatedPaths = withUrls(path.posix);

/** A real path with forward slashes. */
export const withSlashes = (file: string, { sep } = path): string =>
  sep === '/' ? file : file.replaceAll(sep, '/');

/** Like `path.join`, with forward slashes. */
export const joinPath = (...parts: string[]): string => withSlashes(path.join(...parts));

/** Like `path.relative`, with forward slashes. The result is absolute if the two are on different drives. */
export const relativePath = (from: string, to: string, rules = path): string =>
  withSlashes(rules.relative(from, to), rules);

/** Whether a real file is in a folder, at any depth. */
export function isInFolder(file: string, folder: string): boolean {
  const relative = relativePath(folder, file);
  return !path.isAbsolute(relative) && relative.split('/')[0] !== '..';
}

/** Whether a path of either kind, or a stack frame, is inside `node_modules`. */
export const isInPackage = (file: string): boolean => /[\\/]node_modules[\\/]/.test(file);
