/** The predicate that runs a generated scenario. */

import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { reasonText, sweepFailureText } from '../../reports/index.ts';
import { nearest } from '../check/names/nearest.ts';
import { hasRandomFaults } from '../engine/scenario/scenario.ts';
import { methodOf } from '../engine/search/method.ts';
import { seedsBetween } from '../engine/search/seeds.ts';
import { withVariable } from '../platform/shell.ts';
import type { Loaded } from '../sweep/load/load.ts';
import type { GeneratedScenario } from './arbitraries/scenarios.ts';
import { type AssertOptions, optionsOfCheck, SimulationError, throwUnlessOk } from './check.ts';
import { callingLocation, identifyTest, showTrace, type TestLocation, testCommand } from './commands.ts';
import { ScenarioError, type ScenarioValue } from './input.ts';
import { checkOptionNames } from './option-names.ts';
import { endsProperty, PropertyRuns } from './property-runs.ts';
import { runTest, type TestResult } from './run-test.ts';
import { numberInFocus, type SeedOptions, seedInFocus, seedsFor } from './seeds.ts';
import { loadForTest } from './test-inputs.ts';

/** Counts the scenarios that fast-check has generated for a predicate. Those that it tries while shrinking are left out. */
export interface ScenarioCounts {
  readonly passed: number;
  readonly failed: number;
  /**
   * The number of scenarios that proved nothing, for example because no operation succeeded. fast-check generates
   * others in their place.
   */
  readonly discarded: number;
}

/** A fast-check predicate, as returned by `holds`. It runs scenarios and counts their results. */
export interface Predicate {
  (scenario: GeneratedScenario): Promise<void>;
  readonly counts: ScenarioCounts;
}

/** Options for `holds`. They are those of `assertHolds`, except that fast-check decides which seeds run, and for how long. */
export type HoldsOptions = Omit<AssertOptions, keyof SeedOptions | 'bail' | 'budgetMs'>;

/**
 * Creates the predicate of a property whose values come from `scenario`. Each run of the property is one seed of `skerry run`, with
 * the same defaults and search strategies. Use one predicate for each property.
 *
 * After a failure, fast-check shrinks your arbitraries, and then skerry shrinks the faults and operations once. The error is that of
 * `assertHolds`. It has a command with `SKERRY_SEED`, which generates the same scenario again, and runs only that one. Arbitraries outside of `scenario` do not follow that seed.
 *
 * A property cannot pass without evidence. A run only counts if it was judged, and if the judged runs so far would together pass
 * `skerry run`. Other runs are discarded. The property fails if further runs do not help, and at once if a run could hide a
 * violation or the scenario has a mistake.
 *
 * @example
 * import * as fc from 'fast-check';
 * import { holds, scenario } from 'skerry/fast-check';
 *
 * const predicate = holds();
 * await fc.assert(fc.asyncProperty(scenario({ protocol: 'raft' }), predicate));
 * console.log(`${predicate.counts.discarded} scenarios proved nothing`);
 *
 * @throws TypeError if you pass `seed` or `seeds`.
 */
export function holds(options: HoldsOptions = {}): Predicate {
  if (typeof options === 'string')
    throw new TypeError(
      `holds() applies the checks of its scenario: write scenario({ checks: ['${options}'] })`,
    );
  if (Object.keys(options).some((name) => nearest(name, optionsOfCheck)?.startsWith('seed')))
    throw new TypeError('fast-check chooses the seeds of holds(): pass seed or numRuns to fc.assert instead');
  checkOptionNames('holds()', options, optionsOfCheck);
  const property = new Property(callingLocation(), options);
  return Object.assign((value: GeneratedScenario) => property.run(value), { counts: property.counts });
}

/** A simpler value changes the whole run, so the seed that has failed may now miss the bug. The following seeds get a chance, too. */
const seedsWhileShrinking = { randomFaults: 10, givenFaults: 2 };

class Property {
  readonly counts = { passed: 0, failed: 0, discarded: 0 };
  readonly #location: TestLocation;
  readonly #options: HoldsOptions;
  readonly #runs = new PropertyRuns();
  /** The latest scenario that has not failed. If the next one is the same, it is not loaded and measured again. */
  #previous: { readonly written: ScenarioValue; readonly loaded: Loaded } | undefined;
  /** The scenario that has passed with the seed in `SKERRY_SEED`. Nothing is left to do for the remaining runs. */
  #passedInFocus: ScenarioValue | undefined;
  /** The seed of a failure that is not worth shrinking. */
  #finalSeed: number | undefined;

  constructor(location: TestLocation, options: HoldsOptions) {
    this.#location = location;
    this.#options = options;
  }

  async run(value: GeneratedScenario): Promise<void> {
    if (value.seed === undefined)
      throw new TypeError(
        'holds() needs the values of scenario(), as in scenario({ protocol, faults: faultSchedule() })',
      );
    fc.pre(value.shrinking === undefined || value.seed !== this.#finalSeed);
    this.#finalSeed = undefined;
    try {
      await this.#search(value);
    } catch (error) {
      if (!(error instanceof ScenarioError)) throw error;
      // A simpler value that is invalid must not take the place of the failure.
      fc.pre(value.shrinking === undefined);
      this.#finalSeed = value.seed;
      error.stack = [`${error.name}: ${error.message}`, ...(this.#location.frames ?? [])].join('\n');
      throw error;
    }
  }

  async #search(value: GeneratedScenario): Promise<void> {
    const { seed: number, shrinking, ...written } = value;
    const isInFocus = number === numberInFocus();
    const passed = this.#passedInFocus;
    if (shrinking === undefined && passed !== undefined && (!isInFocus || isDeepStrictEqual(written, passed)))
      return;
    const isKnown = shrinking === undefined && isDeepStrictEqual(written, this.#previous?.written);
    const loaded = isKnown ? this.#previous!.loaded : await this.#load(written);
    const { scenario } = loaded;
    if (choosesOwnSeeds(loaded)) {
      const result = isKnown ? undefined : await this.#sweep(value, loaded, seedsFor({}, scenario, {}));
      if (result?.ok === false) this.#fail(value, result);
      this.#previous = { written, loaded };
      if (shrinking === undefined) this.counts.passed += 1;
      return;
    }
    const count = shrinking
      ? seedsWhileShrinking[hasRandomFaults(scenario) ? 'randomFaults' : 'givenFaults']
      : 1;
    const asked = isInFocus && seedInFocus()!.includes('+') ? [seedInFocus()!] : [];
    const seeds = [...asked, ...seedsBetween(number, number + count - 1, scenario)].slice(0, count);
    let result!: TestResult;
    for (const seed of [...(isKnown ? [] : scenario.seeds), ...seeds]) {
      result = await this.#sweep(value, loaded, seed);
      if (seed === seeds[0] && isInFocus && shrinking === undefined) await showTrace(loaded, seed);
      if (hasFailed(result)) this.#fail(value, result);
    }
    this.#previous = { written, loaded };
    if (shrinking !== undefined) return;
    if (!isInFocus) return this.#count(value, loaded, result);
    // No other run follows that could make up for this one.
    if (result.outcomes[0]?.verdict === 'inconclusive') this.#fail(value, result);
    this.#passedInFocus = written;
    this.counts.passed += 1;
  }

  /** All scenarios of a property have one owner, so a smaller failure replaces the file of a larger one with the same seed. */
  async #load(written: ScenarioValue): Promise<Loaded> {
    const owner = identifyTest(this.#location);
    return { ...(await loadForTest(this.#location, written, this.#options)).loaded, owner };
  }

  /** A single seed is one run. A list is a whole sweep, to which skerry may add seeds. */
  #sweep(
    { seed, shrinking }: GeneratedScenario,
    loaded: Loaded,
    seeds: string | readonly string[],
  ): Promise<TestResult> {
    const options = {
      // As in any sweep, only the first seed runs twice.
      ...(this.#previous !== undefined && { twice: false }),
      ...this.#options,
      ...(typeof seeds === 'string' && { seed: seeds }),
      bail: true,
      shrink: shrinking === 'run' && this.#options.shrink !== false,
    };
    const command = withVariable('SKERRY_SEED', String(seed), testCommand(this.#location));
    return runTest(this.#location, { loaded }, options, { seeds: [seeds].flat(), command });
  }

  #count(value: GeneratedScenario, loaded: Loaded, result: TestResult): void {
    const outcome = result.outcomes[0]!;
    const fate = this.#runs.add(loaded, outcome);
    if (typeof fate !== 'string') {
      this.#finalSeed = value.seed;
      const text = sweepFailureText(loaded.name, 'inconclusive', fate.map(reasonText), []);
      throw new SimulationError(`${text}\n  ${this.#progress()}`, { frames: this.#location.frames ?? [] });
    }
    this.counts[fate] += 1;
    fc.pre(fate === 'passed');
  }

  #fail({ seed, shrinking }: GeneratedScenario, result: TestResult): void {
    const isViolation = result.verdict === 'failed';
    // Only a violation may take the place of a failure.
    fc.pre(isViolation || shrinking === undefined);
    if (shrinking === undefined) this.counts.failed += 1;
    // Only violations can be shrunk, and not those that hang: each attempt would take seconds.
    if (!isViolation || result.failure?.outcome.isAborted) this.#finalSeed = seed;
    throwUnlessOk(this.#location, { ...result, text: `${result.text}\n  ${this.#progress()}` });
  }

  #progress(): string {
    const { passed, failed, discarded } = this.counts;
    return `scenarios so far: ${passed} passed, ${failed} failed, ${discarded} discarded`;
  }
}

/** Whether no single seed can judge a scenario. It then gets a whole sweep, and there is no point in repeating that. */
function choosesOwnSeeds(loaded: Loaded): boolean {
  const { expect, regression } = loaded.scenario;
  return expect.verdict === 'failed' || regression !== undefined || methodOf(loaded).plan !== undefined;
}

/** Whether the result of one seed ends the property, whatever the other seeds show. */
const hasFailed = ({ verdict, nondeterministic, outcomes }: TestResult): boolean =>
  verdict === 'failed' || nondeterministic.length > 0 || outcomes.some(endsProperty);
