/**
 * Remembers which files the scenarios of each test have loaded. A test runner cannot see that in the test's imports, so
 * `vitest-plugin.ts` tells it. Tests run in other processes than the plugin, which is why this is kept on disk.
 */
import { appendFileSync, existsSync, mkdirSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { Catalogue } from '../engine/index.ts';
import type { Loaded } from '../sweep/load/load.ts';
import { type Input, type InputOptions, loadInput, ScenarioError, type ScenarioValue } from './input.ts';
import { inputsVariable, listOf, readInputs } from './input-lists.ts';
import type { TestCall } from './location.ts';

/**
 * Loads a scenario, and notes its files as inputs of the test. If it is invalid, those are the files with the problems.
 * @throws ScenarioError
 */
export async function loadForTest(
  { file: caller, plugins }: TestCall,
  given: string | ScenarioValue,
  options: InputOptions,
  replacement?: Catalogue,
): Promise<Input> {
  try {
    const input = await loadInput(plugins, given, options, replacement);
    recordInputs(caller, () => filesOf(input.loaded));
    return input;
  } catch (error) {
    if (error instanceof ScenarioError)
      recordInputs(caller, () => [
        ...(typeof given === 'string' ? [given] : []),
        ...error.problems.map(({ file }) => file),
      ]);
    throw error;
  }
}

export function recordInputs(caller: string | undefined, files: () => readonly string[]): void {
  const folder = process.env[inputsVariable];
  if (folder === undefined || caller === undefined) return;
  const known = readInputs(folder, caller);
  const added = [caller, ...files()]
    .map((file) => resolve(file))
    .filter((file) => !known?.has(file) && existsSync(file));
  mkdirSync(folder, { recursive: true });
  appendFileSync(listOf(folder, caller), added.map((file) => `${file}\n`).join(''));
}

function filesOf({ scenarioFiles, module = '.', modules }: Loaded): string[] {
  const folder = statSync(module).isDirectory() ? module : dirname(module);
  return [...scenarioFiles, ...modules.map((file) => resolve(folder, file))];
}
