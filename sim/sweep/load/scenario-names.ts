/** The short names of scenarios in reports, and how a command finds the file for such a name. */
import { type Dirent, existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { packageRoot } from '../../platform/installation.ts';
import { joinPath } from '../../platform/paths.ts';
import { near } from '../../sandbox/modules/module-error.ts';

export const builtInFolder = fileURLToPath(new URL('scenarios', packageRoot));

/** Most modules and JSON files in a folder are something else, so a scenario among them says so in its name. */
export const isScenarioName = (path: string): boolean =>
  /(\.ya?ml|(^|[./\\])scenario\.json)$/i.test(path) || /\.scenario\.[cm]?[jt]s$/.test(path);

/** Whether a folder of this name is searched for scenarios. */
export const isSearched = (name: string): boolean => name !== 'node_modules' && !name.startsWith('.');

/** `scenarios/raft/partition.yaml` is `raft/partition`. */
export function nameOf(file: string): string {
  const name = basename(file).replace(/(\.scenario)?\.[a-z]+$/i, '');
  const folder = basename(dirname(resolve(file)));
  return folder === 'scenarios' || folder === '' ? name : `${folder}/${name}`;
}

/** A name is looked for in this many levels of folders below the working directory, which may be a large one. */
const depthMax = 3;

/** Finds scenarios by their names. It reads each folder only once, so it does not notice later changes. */
export class ScenarioNames {
  #inProject: readonly string[] | undefined;
  #builtIn: readonly string[] | undefined;

  /** The scenario files that have this name: those of the project, or else the built-in ones. */
  filesNamed(name: string): string[] {
    const isNamed = (file: string) => nameOf(file) === name;
    this.#inProject ??= filesBelow('.', depthMax);
    if (this.#inProject.some(isNamed)) return this.#inProject.filter(isNamed);
    this.#builtIn ??= filesBelow(builtInFolder, Number.POSITIVE_INFINITY);
    return this.#builtIn.filter(isNamed).map((file) => near(file));
  }

  /** What a heading calls a scenario: its name if a command would find only this file by that, and otherwise its path. */
  headingOf({ name, file }: { readonly name: string; readonly file: string }): string {
    // A scenario that a command has made up, as for Maelstrom, has no file to name.
    if (name !== nameOf(file)) return name;
    // Commands prefer a path, and then a built-in family or scenario.
    const paths = [name, join(builtInFolder, name), join(builtInFolder, `${name}.yaml`)];
    const preferred = paths.find((path) => existsSync(path));
    const found = preferred === undefined ? this.filesNamed(name) : [preferred];
    return found.length === 1 && resolve(found[0]!) === resolve(file) ? name : file;
  }
}

function filesBelow(folder: string, depth: number): string[] {
  return entriesOf(folder).flatMap((entry) => {
    const path = joinPath(folder, entry.name);
    if (!entry.isDirectory()) return isScenarioName(path) ? [path] : [];
    return depth > 0 && isSearched(entry.name) ? filesBelow(path, depth - 1) : [];
  });
}

/** Empty if the folder cannot be read. */
function entriesOf(folder: string): Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    return [];
  }
}
