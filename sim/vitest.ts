/**
 * Importing `skerry/vitest` registers the matchers `toBeLinearizable`, `toHold` and `toBeDeterministic` with Vitest.
 *
 * @module skerry/vitest
 */

import { expect } from 'vitest';
import type { Model, Outcome } from './engine/index.ts';
import { plugins } from './plugins.ts';
import type { AssertOptions } from './testing/check.ts';
import { calledByTest } from './testing/exits.ts';
import { matchDeterministic, matchHolds, matchLinearizable } from './testing/matchers.ts';
import type { Sim } from './testing/simulate/types.ts';

expect.extend({
  toBeLinearizable(received: unknown, model: string | Model) {
    return calledByTest(() => matchLinearizable(received, model));
  },
  toHold(received: unknown, check?: string, options: AssertOptions = {}) {
    return calledByTest((location) => matchHolds({ ...location, plugins }, received, check, options));
  },
  toBeDeterministic(received: unknown, options: AssertOptions = {}) {
    return calledByTest((location) => matchDeterministic({ ...location, plugins }, received, options));
  },
});

/** What `toHold` judges at once, without running anything. */
type Judged = Outcome | Pick<Sim, 'machines'> | undefined;

interface SimulationMatchers<Received> {
  /**
   * Asserts that a history is linearizable, meaning that a single copy handling one operation at a time could have produced it.
   * The history can be a list of operations, a list of events, or text in any format that `skerry check` reads.
   *
   * @param model The name of a built-in model, or a `Model` object.
   */
  toBeLinearizable(model: string | Model): void;
  /**
   * Asserts that the named check passed, or that all checks passed if you omit the name. You can use it on an outcome, or
   * on the `sim` of a test. With a `sim`, the name is required.
   *
   * You can also use it on a scenario file or object. The matcher then runs the scenario, so you must await it.
   */
  toHold(check?: string, options?: AssertOptions): Received extends Judged ? void : Promise<void>;
  /**
   * Asserts that a scenario file or object is deterministic by running each seed twice. It uses three seeds by default. You must
   * await this matcher.
   */
  toBeDeterministic(options?: AssertOptions): Promise<void>;
}

declare module 'vitest' {
  interface Matchers<R, T> extends SimulationMatchers<T> {}
}

export type { HistoryInput } from './testing/matchers.ts';
