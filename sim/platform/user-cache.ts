/** Files that are expensive to make and that outlast a command, such as the result of `initdb` and the binaries of Go programs. */
import { createHash, randomUUID } from 'node:crypto';
import { accessSync, chmodSync, constants, renameSync, rmSync } from 'node:fs';
import module from 'node:module';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { isPrivateFile, privateFolder } from './private-folder.ts';
import { createTemporaryFolder } from './temporary-folder.ts';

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
    // Database servers run under another account, and load a library from here.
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
    if (folder === undefined) return substituteFolder();
    accessSync(folder, constants.W_OK);
    return folder;
  } catch {
    // A user without a home makes the files each time.
    return substituteFolder();
  }
}

/** Speeds up whatever this thread imports from here on. Workers do not inherit the setting. */
export function cacheCompiledModules(): void {
  // Node's own default is a folder that any account can create.
  const folder = privateFolder(join(tmpdir(), `skerry-compiled-${process.getuid?.() ?? 'all'}`));
  if (folder !== undefined) module.enableCompileCache(folder);
}

let substitute: string | undefined;

/** Stands in for the cache until this thread ends. */
function substituteFolder(): string {
  if (substitute !== undefined) return substitute;
  substitute = createTemporaryFolder(join(tmpdir(), 'skerry-files-'));
  // The account of database servers must be able to pass through it.
  chmodSync(substitute, 0o711);
  return substitute;
}
