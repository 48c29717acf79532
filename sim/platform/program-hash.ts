/** Identifies the code that affects a run, so that failure files can tell whether it has changed. */

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { packageRoot, runsFromSource } from './installation.ts';

const sources = ['protocols/', 'scenarios/', 'sim/check/', 'sim/engine/', 'sim/http/'];

let known: Promise<string> | undefined;

/** The top-level folders of the registered plug-ins. It reads `sim/plugins.ts`, so it only works in a checkout. */
export function pluginFolders(): string[] {
  const registry = readFileSync(new URL('sim/plugins.ts', packageRoot), 'utf8');
  return [...registry.matchAll(/ from '\.\.\/(\w+)\/plugin\.ts'/g)].map(([, folder]) => folder!);
}

/** SHA-256 in hexadecimal of the simulator, the checkers, the built-in protocols and the plug-ins. */
export function ownProgramHash(): Promise<string> {
  known ??= runsFromSource
    ? hashOfFolders([...sources, ...pluginFolders().map((folder) => `${folder}/`)])
    : hashOfBundle();
  return known;
}

let ofDatabases: Promise<string> | undefined;

/** Changes whenever the code that prepares databases does. */
export function databaseCodeHash(): Promise<string> {
  ofDatabases ??= runsFromSource
    ? hashOfFolders(['sim/programs/databases/', 'sim/sweep/load/migrations/'])
    : ownProgramHash();
  return ofDatabases;
}

/** The names of bundled chunks contain hashes of their content, so hashing the importers is enough. */
async function hashOfBundle(): Promise<string> {
  return sha256(await readFile(new URL('dist/job.js', packageRoot)));
}

async function hashOfFolders(folders: readonly string[]): Promise<string> {
  const hash = createHash('sha256');
  for (const folder of folders) {
    for (const path of (await filesIn(folder)).filter(
      (name) => /(?<!\.d)\.ts$/.test(name) && !/^\w+\/(test|examples)\//.test(name),
    )) {
      hash.update(path);
      hash.update(await readFile(new URL(path, packageRoot)));
    }
  }
  return hash.digest('hex');
}

/**
 * The files below a folder of this package, without installed packages. Paths are sorted, and relative to the package.
 * @param folder ends with a slash
 */
export async function filesIn(folder: string): Promise<string[]> {
  const entries = await readdir(new URL(folder, packageRoot), { withFileTypes: true });
  const paths = entries
    .filter(({ name }) => name !== 'node_modules')
    .map((entry) => (entry.isDirectory() ? filesIn(`${folder}${entry.name}/`) : [folder + entry.name]));
  return (await Promise.all(paths)).flat().sort();
}

/** The SHA-256 hash of some data, in hexadecimal. */
export const sha256 = (data: string | Buffer): string => createHash('sha256').update(data).digest('hex');
