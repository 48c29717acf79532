/** Runs a scenario as a test. */

import { printableInColor, type SuggestedCommand } from '../../reports/index.ts';
import { propertiesOf } from '../check/plain.ts';
import type { InputOptions, ScenarioValue } from './input.ts';
import { foreignFrames, type TestCall } from './location.ts';
import { checkOptionNames } from './option-names.ts';
import { runTest, type TestOptions, type TestResult } from './run-test.ts';
import { ScenarioCases } from './scenario-cases.ts';
import { loadForTest } from './test-inputs.ts';

/** Options for `assertHolds`. */
export interface AssertOptions extends TestOptions, InputOptions {}

const optionsOfCheck = Object.keys({
  seeds: true,
  seed: true,
  priorities: true,
  jobs: true,
  budgetMs: true,
  bail: true,
  twice: true,
  shrink: true,
  signal: true,
  set: true,
  workloads: true,
  checks: true,
  models: true,
} satisfies Record<keyof AssertOptions, true>);

/**
 * Thrown when a simulation does not end as expected. The message explains how the failure happened and how to reproduce it.
 *
 * @example
 * import { assertHolds, SimulationError } from 'skerry';
 *
 * await assertHolds('ledger.yaml').catch((error) => {
 *   if (error instanceof SimulationError) console.log(`seed ${error.seed} fails`);
 *   throw error;
 * });
 */
export class SimulationError extends Error {
  override readonly name: string = 'SimulationError';
  /** The failing seed, or `undefined` if no single seed is responsible. */
  readonly seed: string | undefined;
  /** Commands that reproduce the failure. */
  readonly commands: readonly SuggestedCommand[];
  constructor(message: string, { seed, commands = [], frames = [] }: Blame = {}) {
    super(message);
    this.seed = seed;
    this.commands = commands;
    // Frames inside skerry do not help.
    if (frames.length > 0) this.stack = `${this.name}: ${this.message}\n${frames.join('\n')}`;
  }
}

interface Blame {
  readonly seed?: string | undefined;
  readonly commands?: readonly SuggestedCommand[];
  /** Stack lines that replace those of this error. */
  readonly frames?: readonly string[];
}

/** Resembles the error that a test has thrown, so that runners show its line and its diff, and adds a report. */
export function errorLike(thrown: unknown, text: string, blame: Blame): SimulationError {
  if (!(thrown instanceof Error)) return new SimulationError(text, blame);
  const frames = foreignFrames(thrown.stack ?? '');
  const error = new SimulationError(`${printableInColor(thrown.message)}\n\n${text}`, {
    ...blame,
    ...(frames.length > 0 && { frames }),
  });
  for (const key of ['actual', 'expected', 'showDiff', 'operator', 'diff'])
    if (key in thrown) Object.assign(error, { [key]: propertiesOf(thrown)[key] });
  return error;
}

export async function assertHoldsAt(
  location: TestCall,
  scenario: unknown,
  options: AssertOptions,
): Promise<void> {
  checkOptionNames('options', options, optionsOfCheck);
  const result = await new ScenarioCases(location, scenario, options).run();
  if (result !== undefined) throwUnlessOk(location, result);
}

/** @throws SimulationError the result is not ok */
function throwUnlessOk(
  { frames = [] }: TestCall,
  { ok, text, commands, failure }: Pick<TestResult, 'ok' | 'text' | 'commands' | 'failure'>,
): void {
  if (ok) return;
  throw new SimulationError(text, { commands, frames, seed: failure?.outcome.seed });
}

export async function checkAt(
  location: TestCall,
  scenario: string | ScenarioValue,
  options: AssertOptions,
): Promise<TestResult> {
  checkOptionNames('options', options, optionsOfCheck);
  return runTest(location, await loadForTest(location, scenario, options), options);
}
