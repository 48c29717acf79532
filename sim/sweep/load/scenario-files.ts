/** Finds the scenario files that arguments refer to. */
import { readdir, stat } from 'node:fs/promises';
import { basename, normalize } from 'node:path';
import type { Problem } from '../../engine/scenario/problem.ts';
import { joinPath, relativePath, withSlashes } from '../../platform/paths.ts';
import { fileProblem, near } from '../../sandbox/modules/module-error.ts';
import { acceptedFileName } from '../findings/accepted-findings.ts';
import { isFailureFile } from '../findings/failure-file.ts';
import { builtInFolder, isScenarioName, isSearched } from './scenario-names.ts';

export interface FoundScenarios {
  /** The files without duplicates, in the order of the arguments, and sorted within a folder. */
  readonly files: readonly string[];
  /** One problem for each argument or folder that could not be found or read. */
  readonly problems: readonly Problem[];
  /** The arguments that do not exist; each has a problem, too. */
  readonly missing: readonly string[];
}

/** What `skerry init` writes for an application, and what is meant if no scenario is named. */
export const defaultScenario = 'skerry.yaml';

/** The file in which `skerry init` keeps what it has learnt for a scenario: `skerry.learnt.yaml`. */
export const learntFileOf = (scenario: string): string => scenario.replace(/(\.ya?ml)?$/, '.learnt.yaml');

/** These YAML files accompany scenarios. */
const isCompanion = (path: string): boolean =>
  basename(path) === acceptedFileName || path.endsWith(learntFileOf(''));

const byName = /\.(ya?ml|[cm]?[jt]s|json)$/i;
const kinds = 'scenarios end in .yaml, .yml, .scenario.json or .scenario.ts, failure files in .json';

/**
 * Finds scenarios: files named by an argument, and in folders at any depth YAML files, files called
 * `*.scenario.ts` or `*.scenario.json`, and failure files. Ignores `node_modules` and folders that start with a dot.
 */
export async function findScenarios(paths: readonly string[]): Promise<FoundScenarios> {
  const files = new Set<string>();
  const problems: Problem[] = [];
  const missing: string[] = [];
  // A pattern such as *.yaml also matches skerry-accepted.yaml and the learnt requests.
  for (const path of paths.filter((given) => !isCompanion(given))) {
    const name = withSlashes(normalize(path)).replace(/(.)[/\\]$/, '$1');
    const found = await stat(path).catch((error: NodeJS.ErrnoException) => error);
    if (found instanceof Error) {
      if (found.code === 'ENOENT' || found.code === 'ENOTDIR') missing.push(path);
      problems.push({ file: path, ...fileProblem(found) });
    } else if (!found.isDirectory()) {
      if (byName.test(path)) files.add(name);
      else {
        const message = 'it is not a scenario file';
        problems.push({ file: path, code: 'invalid-file', message, hint: kinds });
      }
    } else {
      const before = problems.length;
      const inside = await walk(name, problems);
      for (const file of inside) files.add(file);
      if (inside.length === 0 && problems.length === before) {
        const message = 'there is no scenario in this folder';
        problems.push({ file: path, code: 'not-found', message, hint: kinds });
      }
    }
  }
  return { files: [...files], problems, missing };
}

async function walk(folder: string, problems: Problem[]): Promise<string[]> {
  const entries = await readdir(folder, { withFileTypes: true }).catch((error: NodeJS.ErrnoException) => {
    problems.push({ file: folder, ...fileProblem(error) });
    return [];
  });
  entries.sort((a, b) => (a.name < b.name ? -1 : 1));
  const files: string[] = [];
  for (const entry of entries.filter(({ name }) => !isCompanion(name))) {
    const path = joinPath(folder, entry.name);
    if (entry.isDirectory()) {
      if (isSearched(entry.name)) files.push(...(await walk(path, problems)));
    } else if (isScenarioName(entry.name) || (/\.json$/i.test(entry.name) && (await isFailureFile(path)))) {
      files.push(path);
    }
  }
  return files;
}

export interface BuiltInScenario {
  /** `raft/partition`. */
  readonly name: string;
  readonly file: string;
}

/** Failure files are not listed. */
const regressions = 'regressions/';

/** The scenarios that come with the package. */
export async function builtInScenarios(): Promise<BuiltInScenario[]> {
  const { files } = await findScenarios([builtInFolder]);
  return files
    .map((file) => ({
      name: relativePath(builtInFolder, file).replace(/\.ya?ml$/, ''),
      file: near(file),
    }))
    .filter(({ name }) => !name.startsWith(regressions));
}
