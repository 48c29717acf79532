/**
 * The lists of files that tests have loaded. Each begins with the *caller*, the module that has called skerry. `test-inputs.ts` writes
 * them, and `vitest-plugin.ts` reads them.
 */
import { createHash } from 'node:crypto';
import { existsSync, globSync, readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';

/** The plugin sets this environment variable to the folder for the lists. Without it, none is written. */
export const inputsVariable = 'SKERRY_TEST_INPUTS';

const nameFor = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 16);
const textOf = (file: string): string | undefined =>
  existsSync(file) ? readFileSync(file, 'utf8') : undefined;

/** A run that selects tests by their names learns nothing about the others, so it has lists of its own. */
export const listFolder = (root: string, testNames: RegExp | undefined): string =>
  resolve(root, '.skerry/test-inputs', testNames === undefined ? 'all' : nameFor(testNames.source));

/** @param caller the file that has called skerry. After an edit it may load other files, so it then gets a new list */
export const listOf = (folder: string, caller: string): string =>
  join(folder, `${nameFor(`${resolve(caller)}\n${textOf(caller)}`)}.txt`);

/** The absolute paths of the files that the caller's scenarios have loaded so far. Undefined if none has run yet. */
export function readInputs(folder: string, caller: string): ReadonlySet<string> | undefined {
  const text = textOf(listOf(folder, caller));
  return text === undefined ? undefined : new Set(text.split('\n').filter(Boolean));
}

/** The inputs of every caller that has run since it was edited. The lists of its earlier versions are deleted. */
export function inputsByCaller(folder: string): ReadonlyMap<string, ReadonlySet<string>> {
  const all = new Map<string, ReadonlySet<string>>();
  for (const list of globSync('*.txt', { cwd: folder }).map((name) => join(folder, name))) {
    const [caller, ...inputs] = textOf(list)?.split('\n').filter(Boolean) ?? [];
    // A worker may be about to write the first line.
    if (caller === undefined) continue;
    if (listOf(folder, caller) === list) all.set(caller, new Set(inputs));
    else rmSync(list, { force: true });
  }
  return all;
}
