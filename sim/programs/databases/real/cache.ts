/** Files that are expensive to make and the same for every project: the compiled library, and the result of `initdb`. */
import { createHash, randomUUID } from 'node:crypto';
import { accessSync, chmodSync, constants, renameSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { isPrivateFile, privateFolder } from '../../../platform/private-folder.ts';
import { temporaryFolder } from './temporary.ts';

export const digest = (...parts: readonly (string | Uint8Array)[]): string =>
  parts
    .reduce((hash, part) => hash.update(part).update('\0'), createHash('sha256'))
    .digest('hex')
    .slice(0, 24);

/**
 * The path of a file in the user's cache, which is made if it is missing, or if another account could have written it.
 * @param name changes with everything from which the file follows
 */
export function cachedFile(name: string, write: (path: string) => void): string {
  const path = join(cacheFolder(), name);
  if (isPrivateFile(path)) return path;
  writeAtomically(path, (unfinished) => {
    write(unfinished);
    // The account of the servers must be able to load the library.
    chmodSync(unfinished, 0o755);
  });
  return path;
}

/** Other threads and processes see the whole file, or none. */
export function writeAtomically(path: string, write: (path: string) => void): void {
  const unfinished = `${path}.${randomUUID()}.tmp`;
  try {
    write(unfinished);
    renameSync(unfinished, path);
  } finally {
    rmSync(unfinished, { force: true });
  }
}

export function cacheFolder(): string {
  try {
    const folder = privateFolder(join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'skerry'));
    if (folder === undefined) return temporaryFolder();
    accessSync(folder, constants.W_OK);
    return folder;
  } catch {
    // A user without a home makes the files each time.
    return temporaryFolder();
  }
}
