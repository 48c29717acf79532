/** Finds and loads the scenarios that arguments refer to. */

import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { distinctBy } from '../check/collections.ts';
import { didYouMean } from '../check/names/nearest.ts';
import type { Problem } from '../engine/index.ts';
import { joinPath } from '../platform/paths.ts';
import { badScenarios, UsageError } from '../platform/usage-error.ts';
import { type Loaded, loadScenario } from '../sweep/load/load.ts';
import type { Plugins } from '../sweep/load/plugins.ts';
import { builtInScenarios, defaultScenario, findScenarios } from '../sweep/load/scenario-files.ts';
import { ScenarioNames } from '../sweep/load/scenario-names.ts';
import { forgottenOption } from './arguments.ts';

/** `--set network.loss=5%`. */
export const setOption = {
  value: 'KEY=VALUE',
  about: 'Override a value in the scenario',
  example: 'network.loss=5%',
  repeatable: true,
};

/**
 * Loads scenarios: files, all files in folders, and others by name. Without duplicates.
 * @throws UsageError with all problems of all files: nothing runs unless all are valid
 */
export async function loadScenarios(
  plugins: Plugins,
  targets: readonly string[],
  options: { readonly set?: readonly string[] } = {},
): Promise<Loaded[]> {
  const loaded: Loaded[] = [];
  const problems: Problem[] = [];
  for (const file of await scenarioFiles(targets)) {
    const loading = await loadScenario(plugins, file, options);
    if (loading.ok) loaded.push(loading.loaded);
    else problems.push(...loading.problems);
  }
  if (problems.length > 0) throw badScenarios(distinctBy(problems));
  return loaded;
}

/**
 * Loads a single scenario.
 * @param verb for the error message: `replayed`
 */
export async function oneScenario(
  plugins: Plugins,
  target: string,
  set: readonly string[],
  verb: string,
): Promise<Loaded> {
  const scenarios = await loadScenarios(plugins, [target], { set });
  const [loaded] = scenarios;
  if (loaded !== undefined && scenarios.length === 1) return loaded;
  const names = scenarios.map(({ file }) => file).join(', ');
  throw new UsageError(
    `${target} contains ${scenarios.length} scenarios, but only one can be ${verb} at a time`,
    names,
  );
}

/** @throws UsageError nothing was named, or a name does not exist */
export async function scenarioFiles(targets: readonly string[]): Promise<string[]> {
  if (targets.length === 0) {
    if (existsSync(defaultScenario)) return [defaultScenario];
    throw new UsageError(
      'no scenario was specified',
      'Pass files or folders: skerry run scenarios/raft',
      'skerry list shows the built-in ones; skerry init writes a new one.',
    );
  }
  const files = new Set<string>();
  const problems: Problem[] = [];
  for (const target of targets) {
    if (target === '') throw new UsageError('the scenario name is empty');
    const found = await findScenarios([target]);
    const isMissing = found.missing.includes(target);
    const named = isMissing ? await scenariosNamed(target) : [];
    for (const file of [...found.files, ...named]) files.add(file);
    if (named.length > 0) continue;
    for (const problem of found.problems) problems.push(isMissing ? await explained(problem) : problem);
  }
  if (problems.length > 0) throw badScenarios(problems);
  return [...files];
}

/** A built-in scenario or family, or else the scenario that reports call by this name. */
async function scenariosNamed(target: string): Promise<string[]> {
  const lower = target.toLowerCase();
  const folder = `${lower.replace(/\/$/, '')}/`;
  const scenarios = await builtInScenarios();
  const builtIn = scenarios.filter(({ name }) => name === lower || name.startsWith(folder));
  return builtIn.length > 0 ? builtIn.map(({ file }) => file) : new ScenarioNames().filesNamed(target);
}

/** Adds a similar name to the problem: a file in the same folder, or a built-in scenario. */
async function explained(problem: Problem): Promise<Problem> {
  const folder = dirname(problem.file);
  const neighbours = await readdir(folder).catch(() => []);
  const paths = neighbours.map((name) => (folder === '.' ? name : joinPath(folder, name)));
  const names = await scenarioNames();
  const families = names.map(dirname).filter((family) => family !== '.');
  const hint =
    forgottenOption(problem.file)?.hint ??
    (paths.includes(`${problem.file}.yaml`) ? `did you mean "${problem.file}.yaml"?` : undefined) ??
    didYouMean(problem.file, [...paths, ...families, ...names]) ??
    'skerry list shows the built-in scenarios';
  return { ...problem, hint };
}

export const scenarioNames = async (): Promise<string[]> =>
  (await builtInScenarios()).map(({ name }) => name);
