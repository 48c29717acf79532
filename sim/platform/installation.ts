/** The location and version of this installation. */
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { relativePath, withSlashes } from './paths.ts';

/** True in tests. The published package is bundled into `dist`, with all files in one folder. */
export const runsFromSource: boolean = import.meta.url.endsWith('.ts');

/** The folder of package.json. */
export const packageRoot = new URL(runsFromSource ? '../../' : '../', import.meta.url);

/** The folder of the entry points, from which workers start. */
export const entryFolder = new URL(runsFromSource ? 'sim/' : 'dist/', packageRoot);

/** A file or folder of the package as messages name it: relative to the working directory, if it can be reached from there. */
export function shippedPath(name: string): string {
  const installed = `node_modules/skerry/${name}`;
  if (existsSync(installed)) return installed;
  const file = fileURLToPath(new URL(name, packageRoot));
  const path = relativePath('.', file);
  return path.startsWith('..') ? withSlashes(file) : path;
}

interface Manifest {
  readonly version: string;
  readonly exports: Readonly<Record<string, string | { readonly types: string; readonly default: string }>>;
}
let manifest: Manifest | undefined;

function readManifest(): Manifest {
  const found: Manifest = manifest ?? JSON.parse(readFileSync(new URL('package.json', packageRoot), 'utf8'));
  manifest = found;
  return found;
}

export const version = (): string => readManifest().version;

/**
 * Resolves an import of skerry itself to the file that it means in this installation.
 * @param specifier `skerry` or `skerry/…`
 * @returns an absolute path, or undefined if the package has no such export
 */
export function resolveOwn(specifier: string): string | undefined {
  const subpath = `.${specifier.slice('skerry'.length)}`;
  for (const [key, target] of Object.entries(readManifest().exports)) {
    const file = fileOf(target);
    if (key === subpath) return fileURLToPath(new URL(file, packageRoot));
    const [before = '', after] = key.split('*');
    if (after === undefined || !subpath.startsWith(before) || !subpath.endsWith(after)) continue;
    const name = subpath.slice(before.length, subpath.length - after.length);
    if (name === '' || name.includes('..')) continue;
    return fileURLToPath(new URL(file.replaceAll('*', name), packageRoot));
  }
  return undefined;
}

/** The declarations in `dist/types` are laid out like the sources. */
function fileOf(target: Manifest['exports'][string]): string {
  if (typeof target === 'string') return target;
  return runsFromSource
    ? target.types.replace('./dist/types/', './').replace(/\.d\.ts$/, '.ts')
    : target.default;
}
