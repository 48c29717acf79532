/** Runs scenarios in tests: `check` returns the result, `assertHolds` throws if it is not as expected. */
import type { SuggestedCommand } from '../../reports/index.ts';
import { callingLocation, type TestLocation } from './commands.ts';
import { type InputOptions, loadInput, type ScenarioValue } from './input.ts';
import { type CheckResult, runTest, type TestOptions } from './run-test.ts';

/** How `check` and `assertHolds` run a scenario. */
export interface CheckOptions extends TestOptions, InputOptions {}

/**
 * A simulation did not end as expected. The message explains how the failure came about and how to repeat it.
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
  /** Undefined if the failure does not belong to a single seed. */
  readonly seed: string | undefined;
  /** Commands that repeat the failure. */
  readonly commands: readonly SuggestedCommand[];
  constructor(message: string, { seed, commands = [], frames = [] }: Blame = {}) {
    super(message);
    this.seed = seed;
    this.commands = commands;
    // Frames inside skerry do not help.
    if (frames.length > 0) this.stack = `${this.name}: ${message}\n${frames.join('\n')}`;
  }
}

interface Blame {
  readonly seed?: string | undefined;
  readonly commands?: readonly SuggestedCommand[];
  /** Stack lines that replace those of this error. */
  readonly frames?: readonly string[];
}

/**
 * Runs a scenario, given as a file or a value, with many seeds. A failure is a result, not an error. The first unexpected
 * one is shrunk, and saved in `.skerry/failures` as a failure file and a page.
 *
 * @example
 * import { check } from 'skerry';
 *
 * const { failing } = await check({ protocol: 'raft', checks: ['linearizable'] }, { seeds: 500 });
 * console.log(`${failing.length} seeds fail`);
 *
 * @throws ScenarioError the scenario is invalid; RangeError `seeds` is invalid
 */
export function check(scenario: string | ScenarioValue, options: CheckOptions = {}): Promise<CheckResult> {
  return checkAt(callingLocation(), scenario, options);
}

/**
 * Like `check`, but stops at the first seed that fails, and throws. A test that fails needs some seconds more, for shrinking.
 *
 * @example
 * import { test } from 'node:test';
 * import { assertHolds } from 'skerry';
 *
 * test('the ledger survives crashes', () => assertHolds('ledger.yaml', { seeds: 200 }));
 *
 * @throws SimulationError its message has the seed, the counterexample, the failure file, the page and a command that repeats the failure
 * @throws ScenarioError the scenario is invalid
 */
export function assertHolds(scenario: string | ScenarioValue, options: CheckOptions = {}): Promise<void> {
  const location = callingLocation();
  return checkAt(location, scenario, { bail: true, ...options }).then((result) =>
    throwUnlessOk(location, result),
  );
}

/** @throws SimulationError the result is not ok */
export function throwUnlessOk(
  { frames = [] }: TestLocation,
  { ok, text, commands, failure }: CheckResult,
): void {
  if (ok) return;
  throw new SimulationError(text, { commands, frames, seed: failure?.outcome.seed });
}

export async function checkAt(
  location: TestLocation,
  scenario: string | ScenarioValue,
  options: CheckOptions,
): Promise<CheckResult> {
  return runTest(location, await loadInput(scenario, options), options);
}
