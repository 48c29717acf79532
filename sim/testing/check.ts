/** Runs a scenario as a test. */

import { printableInColor, type SuggestedCommand } from '../../reports/index.ts';
import { propertiesOf } from '../check/plain.ts';
import { mustBeAwaited } from './current-test.ts';
import { type Arbitrary, type DrawnValues, Draws } from './draws.ts';
import { calledByTest } from './exits.ts';
import { GeneratedScenarios, hasArbitraries } from './generated-scenarios.ts';
import type { InputOptions, ScenarioValue } from './input.ts';
import { KeptScenarios } from './kept-scenarios.ts';
import { foreignFrames, type TestLocation } from './location.ts';
import type { ArbitraryScenario, IfUnknown, ProtocolChoice, WithArbitraries } from './names/types.ts';
import { checkOptionNames } from './option-names.ts';
import { runTest, type TestOptions, type TestResult } from './run-test.ts';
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

/**
 * Runs a scenario with many seeds, and rejects at the first one that fails. You can pass a file path or a scenario object.
 *
 * In an object, any value at any depth may be an arbitrary of fast-check, and so may the whole object. Each seed then decides those values,
 * and seeds that prove nothing are replaced with further ones.
 *
 * The failure is shrunk, which takes a few seconds, and saved in `.skerry/failures` as a failure file and an HTML report. If only the test
 * can run it, because it passes a `Protocol` object, it is also saved in `__skerry__` beside the test, and runs first from then on.
 *
 * @example
 * import { test } from 'node:test';
 * import * as fc from 'fast-check';
 * import { assertHolds } from 'skerry';
 *
 * test('the ledger survives crashes', () => assertHolds('ledger.yaml', { seeds: 200 }));
 * test('Raft works at any size', () => assertHolds({ protocol: 'raft', nodes: fc.constantFrom(3, 5) }));
 *
 * @throws SimulationError if the scenario does not end as expected. For a failing run, the message includes the seed, the
 *   counterexample, the paths to the failure file and HTML report, and a command that reproduces the failure.
 * @throws ScenarioError if the scenario is invalid.
 * @throws RangeError if `seeds` is invalid.
 */
export function assertHolds<const Protocol extends ProtocolChoice = string>(
  scenario:
    | string
    | ArbitraryScenario<Protocol>
    | Arbitrary<ScenarioValue>
    | IfUnknown<Protocol, ScenarioValue>,
  options?: AssertOptions & { workloads?: never; checks?: never },
): Promise<void>;
/** With workloads or checks of your own, the types accept any name. */
export function assertHolds(
  scenario: WithArbitraries<ScenarioValue>,
  options: AssertOptions &
    (Required<Pick<AssertOptions, 'workloads'>> | Required<Pick<AssertOptions, 'checks'>>),
): Promise<void>;
export function assertHolds(scenario: unknown, options: AssertOptions = {}): Promise<void> {
  return calledByTest((location) =>
    mustBeAwaited('assertHolds', () => assertHoldsAt(location, scenario, options)),
  );
}

async function assertHoldsAt(
  location: TestLocation,
  scenario: unknown,
  options: AssertOptions,
): Promise<void> {
  checkOptionNames('options', options, optionsOfCheck);
  const kept = new KeptScenarios(location, scenario, options.set);
  const generated = hasArbitraries(scenario)
    ? new GeneratedScenarios(location, scenario, options)
    : undefined;
  const first: DrawnValues = { seed: '1', paths: [] };
  const input = await (generated?.load(first) ?? loadForTest(location, scenario as ScenarioValue, options));
  const { isInMemory } = input.loaded;
  const kindFor = (draws: Draws) => (isInMemory ? kept.kindFor(draws) : {});
  const load = async (drawn: DrawnValues) =>
    generated?.load(drawn) ?? { loaded: input.loaded, draws: new Draws(drawn) };
  const result =
    (isInMemory && (await kept.replay(load))) ??
    (await (generated?.search(kindFor) ??
      runTest(location, input, { bail: true, ...options }, kindFor(new Draws(first)))));
  if (result !== undefined) throwUnlessOk(location, result);
}

/** @throws SimulationError the result is not ok */
function throwUnlessOk(
  { frames = [] }: TestLocation,
  { ok, text, commands, failure }: Pick<TestResult, 'ok' | 'text' | 'commands' | 'failure'>,
): void {
  if (ok) return;
  throw new SimulationError(text, { commands, frames, seed: failure?.outcome.seed });
}

export async function checkAt(
  location: TestLocation,
  scenario: string | ScenarioValue,
  options: AssertOptions,
): Promise<TestResult> {
  checkOptionNames('options', options, optionsOfCheck);
  return runTest(location, await loadForTest(location, scenario, options), options);
}
