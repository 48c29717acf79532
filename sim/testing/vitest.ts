/**
 * `skerry/vitest` lets you write simulations as Vitest tests. Importing it registers the matchers `toBeLinearizable`, `toHold`
 * and `toBeDeterministic`.
 *
 * Because test bodies and protocols are functions, a simulation runs in Vitest's own process or thread, whichever pool you use.
 * It runs in virtual time, so you do not need fake timers.
 *
 * @module skerry/vitest
 */

import { expect, type TestContext, test } from 'vitest';
import type { Model } from '../engine/index.ts';
import { near } from '../sandbox/modules/module-error.ts';
import type { TestWorld } from '../sweep/test-body/test-world.ts';
import { assertBodyAt, type BodyOptions } from './body.ts';
import type { AssertOptions } from './check.ts';
import { callingLocation } from './commands.ts';
import { matchDeterministic, matchHolds, matchLinearizable } from './matchers.ts';

/** Options for `simulate`. They configure the simulated world, the seeds and Vitest's timeout. */
export interface SimulationOptions extends BodyOptions {
  /** The timeout for the whole test, including all seeds, in real milliseconds. Default: two minutes. */
  readonly timeout?: number;
}

/**
 * A test body, which controls the simulated world for one seed. It may await only promises that `world` returns. Throw an error
 * to fail the test.
 */
export type SimulationBody = (world: TestWorld, context: TestContext) => unknown;

type Simulate = (name: string, options: SimulationOptions, body: SimulationBody) => void;

const timeoutMsDefault = 120_000;

const simulateBy =
  (api: (name: string, options: { timeout: number }, run: Run) => void): Simulate =>
  (name, { timeout = timeoutMsDefault, ...options }, body) => {
    const { frames = [] } = callingLocation();
    api(name, { timeout }, (context) => {
      const { task, signal } = context;
      const location = { file: near(task.file.filepath), test: name, id: task.id, frames };
      return assertBodyAt(location, name, { signal, ...options }, (world) => runBody(body, world, context));
    });
  };

/** `expect.soft` only notes its error in the test. The body must throw it, or no seed would be to blame. */
function runBody(body: SimulationBody, world: TestWorld, context: TestContext): Promise<unknown> {
  const known = context.task.result?.errors?.length ?? 0;
  return (async () => body(world, context))().finally(() => {
    const [soft] = context.task.result?.errors?.splice(known) ?? [];
    if (soft !== undefined) throw Object.assign(new Error(), soft);
  });
}

type Run = (context: TestContext) => Promise<void>;

const { only, skip } = test;

/**
 * Defines a test that runs its body in a fresh simulated world for each seed (20 by default), and stops at the first failure.
 *
 * skerry shrinks the failure and saves it in `.skerry/failures`. The test then fails with the body's error, the counterexample
 * and a command that reproduces it.
 *
 * Set `SKERRY_SEEDS=1..500` to run different seeds, or `SKERRY_SEED=17` to run a single seed and print its events.
 *
 * @example
 * import { simulate } from 'skerry/vitest';
 * import { expect } from 'vitest';
 *
 * simulate('a write survives its leader', { protocol: 'raft', seeds: 100 }, async (world) => {
 *   await world.client().put('x', 1);
 *   world.kill(await world.leader());
 *   await world.leader();
 *   expect(await world.client().get('x')).toBe(1);
 * });
 */
export const simulate: Simulate & { readonly only: Simulate; readonly skip: Simulate } = Object.assign(
  simulateBy(test),
  { only: simulateBy(only), skip: simulateBy(skip) },
);

expect.extend({
  toBeLinearizable(received: unknown, model: string | Model) {
    return matchLinearizable(received, model);
  },
  toHold(received: unknown, check?: string, options: AssertOptions = {}) {
    return matchHolds(callingLocation(), received, check, options);
  },
  toBeDeterministic(received: unknown, options: AssertOptions = {}) {
    return matchDeterministic(callingLocation(), received, options);
  },
});

interface SimulationMatchers {
  /**
   * Asserts that a history is linearizable, meaning that a single copy handling one operation at a time could have produced it.
   * The history can be a list of operations, a list of events, or text in any format that `skerry check` reads.
   *
   * @param model The name of a built-in model, or a `Model` object.
   */
  toBeLinearizable(model: string | Model): void;
  /**
   * Asserts that the named check passed, or that all checks passed if you omit the name. You can use it on an outcome, or
   * on a test's `world`. With a `world`, the name is required.
   *
   * You can also use it on a scenario file or object. The matcher then runs the scenario, so you must await it.
   */
  toHold(check?: string, options?: AssertOptions): void | Promise<void>;
  /**
   * Asserts that a scenario file or object is deterministic by running each seed twice. It uses three seeds by default. You must
   * await this matcher.
   */
  toBeDeterministic(options?: AssertOptions): Promise<void>;
}

declare module 'vitest' {
  // Without type parameters, because they differ between versions of vitest.
  interface Matchers extends SimulationMatchers {}
}

export type { HistoryInput } from './matchers.ts';
