/** Runs a scenario in which some values are arbitraries. Each seed decides those values, and then runs as it would in `skerry run`. */
import { isDeepStrictEqual } from 'node:util';
import { reasonText, sweepFailureText } from '../../reports/index.ts';
import { hasRandomFaults } from '../engine/scenario/scenario.ts';
import { methodOf } from '../engine/search/method.ts';
import { seedsBetween } from '../engine/search/seeds.ts';
import { withVariable } from '../platform/shell.ts';
import type { Loaded } from '../sweep/load/load.ts';
import { runOne } from '../sweep/runner/one-run.ts';
import { callingThread } from '../sweep/runner/perform.ts';
import { identifyTest, showTrace, testCommand } from './commands.ts';
import { type DrawnValues, Draws, isArbitrary } from './draws.ts';
import { type InputOptions, ScenarioError, type ScenarioValue } from './input.ts';
import type { TestCall } from './location.ts';
import { endsProperty, PropertyRuns } from './property-runs.ts';
import { runTest, type TestKind, type TestOptions, type TestResult } from './run-test.ts';
import { seedInFocus, seedsFor } from './seeds.ts';
import { loadForTest } from './test-inputs.ts';

type AssertOptions = TestOptions & InputOptions;

/** Parts without an arbitrary are not copied, so protocols and checks keep their identity. */
function withValues(
  written: unknown,
  draw: (arbitrary: never) => unknown,
  parents: readonly unknown[] = [],
): unknown {
  if (typeof written !== 'object' || written === null || parents.includes(written)) return written;
  if (isArbitrary(written)) return draw(written as never);
  const parts = Object.entries(written).map(
    ([key, part]) => [key, withValues(part, draw, [...parents, written]), part] as const,
  );
  if (parts.every(([, value, part]) => Object.is(value, part))) return written;
  return Object.assign(
    Array.isArray(written) ? [] : {},
    Object.fromEntries(parts.map(([key, value]) => [key, value])),
  );
}

export const hasArbitraries = (written: unknown): boolean => withValues(written, () => null) !== written;

/** A simpler value changes the whole run, so the seed that has failed may now miss the bug. The following seeds get a chance, too. */
const seedsWhileShrinking = { randomFaults: 10, givenFaults: 2 };
const shrinkingRunsMax = 300;

export interface Generated {
  readonly draws: Draws;
  readonly loaded: Loaded;
}

export class GeneratedScenarios {
  readonly #location: TestCall;
  readonly #written: unknown;
  readonly #options: AssertOptions;
  /** If the next scenario is the same, it is not loaded and measured again. */
  #previous: { readonly value: unknown; readonly loaded: Loaded } | undefined;

  constructor(location: TestCall, written: unknown, options: AssertOptions) {
    [this.#location, this.#written, this.#options] = [location, written, options];
  }

  /** @throws ScenarioError */
  async load(drawn: DrawnValues): Promise<Generated> {
    const draws = new Draws(drawn);
    const value = withValues(this.#written, (arbitrary) => draws.next(arbitrary));
    if (!isDeepStrictEqual(value, this.#previous?.value)) {
      const { loaded } = await loadForTest(this.#location, value as ScenarioValue, this.#options);
      // With one owner, a smaller failure replaces the file of a larger one.
      this.#previous = { value, loaded: { ...loaded, owner: identifyTest(this.#location) } };
    }
    return { draws, loaded: this.#previous!.loaded };
  }

  /**
   * Runs seeds until as many have counted as were asked for. Returns the result that ends the test, unless it passes.
   * @param kindFor how a failure with these values is treated
   */
  async search(
    kindFor: (draws: Draws) => TestKind,
  ): Promise<Pick<TestResult, 'ok' | 'text' | 'commands' | 'failure'> | undefined> {
    const first = (await this.load({ seed: '1', paths: [] })).loaded.scenario;
    const numbers = seedsFor(this.#options, { ...first, seeds: [] }).map((seed) => Number.parseInt(seed, 10));
    if (numbers.some(Number.isNaN))
      throw new RangeError('the seeds of a scenario with arbitraries must be numbers');
    const isOneRun = (this.#options.seed ?? seedInFocus()) !== undefined;
    const [runs, swept] = [new PropertyRuns(), new Set<string>()];
    for (let [at, passed] = [0, 0]; passed < numbers.length; at += 1) {
      const number = numbers[at] ?? numbers.at(-1)! + 1 + at - numbers.length;
      const generated = await this.load({ seed: String(number), paths: [] });
      const { loaded } = generated;
      const isNew = !swept.has(loaded.hash);
      swept.add(loaded.hash);
      if (choosesOwnSeeds(loaded)) {
        const result = isNew
          ? await this.#sweep(generated, seedsFor({}, loaded.scenario, {}), { shrink: this.#options.shrink })
          : undefined;
        if (result?.ok === false) return result;
        passed += 1;
        continue;
      }
      const numbered = seedsBetween(number, number, loaded.scenario)[0]!;
      let result!: TestResult;
      for (const seed of [...(isNew ? loaded.scenario.seeds : []), numbered]) {
        // As in any sweep, only the first seed runs twice.
        result = await this.#sweep(generated, [seed], {
          shrink: false,
          ...(at > 0 && { twice: this.#options.twice ?? false }),
        });
        if (seed === numbered && seedInFocus() !== undefined) await showTrace(loaded, seed);
        if (result.verdict === 'failed') return this.#shrink(generated, seed, result, kindFor);
        if (result.nondeterministic.length > 0 || result.outcomes.some(endsProperty)) return result;
      }
      if (isOneRun) return result.outcomes[0]!.verdict === 'inconclusive' ? result : undefined;
      const fate = runs.add(loaded, result.outcomes[0]!);
      if (typeof fate !== 'string')
        return {
          ok: false,
          commands: [],
          text: sweepFailureText(loaded.name, 'inconclusive', fate.map(reasonText), []),
        };
      if (fate === 'passed') passed += 1;
    }
    return undefined;
  }

  /** Shrinks the values, and then the faults and operations. */
  async #shrink(
    found: Generated,
    seed: string,
    result: TestResult,
    kindFor: (draws: Draws) => TestKind,
  ): Promise<TestResult> {
    const { outcome } = result.failure ?? {};
    // A run that hangs would take seconds each time.
    if (this.#options.shrink === false || outcome === undefined || outcome.isAborted) return result;
    kindFor(found.draws).onFailure?.(seed);
    let [best, bestSeed, runs] = [found, seed, 0];
    const fails = async (drawn: DrawnValues) => {
      // A simpler value that is invalid must not take the place of the failure.
      const simpler = await this.load(drawn).catch((error) =>
        error instanceof ScenarioError ? undefined : Promise.reject(error),
      );
      runs += 1;
      if (simpler === undefined) return undefined;
      const { scenario } = simpler.loaded;
      const number = Number.parseInt(bestSeed, 10) || 1;
      const count = seedsWhileShrinking[hasRandomFaults(scenario) ? 'randomFaults' : 'givenFaults'];
      for (const other of new Set([bestSeed, ...seedsBetween(number + 1, number + count - 1, scenario)])) {
        runs += 1;
        const { violations } = (
          await runOne(simpler.loaded, { type: 'run', seed: other }, { pool: callingThread })
        ).outcome;
        if (!violations.some(({ check }) => check === outcome.violations[0]!.check)) continue;
        [best, bestSeed] = [simpler, other];
        return simpler.draws;
      }
      return undefined;
    };
    await found.draws.shrink(fails, () => runs >= shrinkingRunsMax || this.#options.signal?.aborted === true);
    const smallest = await this.#sweep(best, [bestSeed], { twice: false }, kindFor(best.draws));
    return smallest.verdict === 'failed' ? smallest : result;
  }

  #sweep(
    { loaded, draws }: Generated,
    seeds: readonly string[],
    more: AssertOptions,
    kind: TestKind = {},
  ): Promise<TestResult> {
    const { seeds: _, ...given } = this.#options;
    const options = { ...given, ...more, ...(seeds.length === 1 && { seed: seeds[0]! }), bail: true };
    const command = withVariable('SKERRY_SEED', draws.drawn.seed, testCommand(this.#location));
    return runTest(this.#location, { loaded }, options, { ...kind, seeds, command, values: draws.texts });
  }
}

/** Whether no single seed can judge a scenario. It then gets a whole sweep. */
function choosesOwnSeeds(loaded: Loaded): boolean {
  const { expect, regression } = loaded.scenario;
  return expect.verdict === 'failed' || regression !== undefined || methodOf(loaded).plan !== undefined;
}
