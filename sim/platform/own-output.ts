/**
 * Tells what skerry has written into a project from the project's own files. Programs must not see it, or saving a failure would change the
 * run that it is meant to repeat. A report or a trace may have any name, so each leaves a mark in the user's cache.
 */
import { existsSync, readFileSync, realpathSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { cacheFolder, digest } from './user-cache.ts';

const ownFolders = ['.skerry', '__skerry__'];

let cache: string | undefined;

/** Each path has one mark, however often it is written. */
function markOf(file: string): string {
  cache ??= cacheFolder();
  return join(cache, `output-${digest(realpathSync(file))}`);
}

/** What a mark holds. It differs for a file that later takes the place of a report. */
function identityOf(file: string): string {
  const { ino, birthtimeMs } = statSync(file);
  return `${ino} ${birthtimeMs}`;
}

/** To be called when a report has been written. If that fails, programs see the report, which then counts as a change of their files. */
export function markAsOwnOutput(file: string): void {
  try {
    if (statSync(file).isFile()) writeFileSync(markOf(file), identityOf(file));
  } catch {
    // The report itself is complete.
  }
}

/** Whether a path is one of skerry's folders, or a report. */
export function isOwnOutput(path: string): boolean {
  if (ownFolders.includes(basename(path))) return true;
  try {
    const mark = markOf(path);
    return existsSync(mark) && readFileSync(mark, 'utf8') === identityOf(path);
  } catch {
    return false;
  }
}

/** The folder of packages has no reports, and too many names to look at each. */
export const withoutOwnOutput = (folder: string, names: readonly string[]): string[] =>
  basename(folder) === 'node_modules' ? [...names] : names.filter((name) => !isOwnOutput(join(folder, name)));
