/**
 * Tells what skerry has written into a project from the project's own files. Programs must not see it, or saving a failure would change the
 * run that it is meant to repeat. A report may have any name, so each leaves a mark in the user's cache.
 */
import { existsSync, realpathSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { cacheFolder, digest } from './user-cache.ts';

const ownFolders = ['.skerry', '__skerry__'];

let cache: string | undefined;

/** A file that later takes the place of a report has another mark. */
function markOf(file: string): string {
  const { ino, birthtimeMs } = statSync(file);
  cache ??= cacheFolder();
  return join(cache, `output-${digest(realpathSync(file), `${ino} ${birthtimeMs}`)}`);
}

/** To be called when a report has been written. If that fails, programs see the report, which then counts as a change of their files. */
export function markAsOwnOutput(file: string): void {
  try {
    if (statSync(file).isFile()) writeFileSync(markOf(file), '');
  } catch {
    // The report itself is complete.
  }
}

/** Whether a path is one of skerry's folders, or a report. */
export function isOwnOutput(path: string): boolean {
  if (ownFolders.includes(basename(path))) return true;
  try {
    return existsSync(markOf(path));
  } catch {
    return false;
  }
}

/** The folder of packages has no reports, and too many names to look at each. */
export const withoutOwnOutput = (folder: string, names: readonly string[]): string[] =>
  basename(folder) === 'node_modules' ? [...names] : names.filter((name) => !isOwnOutput(join(folder, name)));
