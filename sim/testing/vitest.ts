/**
 * `skerry/vitest`: simulations as tests, and matchers for what they show. Importing it registers the matchers.
 *
 * A test runs in vitest's own process or thread, whatever the pool, because a body and a protocol are functions. It takes
 * virtual time only, so it needs no fake timers.
 *
 * @module skerry/vitest
 */
import { expect, type TestContext, test } from 'vitest';
import type { Model, TestWorld } from '../index.ts';
import { near } from '../loader/module-error.ts';
import { assertBodyAt, type BodyOptions } from './body.ts';
import type { CheckOptions } from './check.ts';
import { callingLocation } from './commands.ts';
import { matchDeterministic, matchHolds, matchLinearizable } from './matchers.ts';

/** The options of `simulate`: the world of the body, its seeds, and vitest's timeout. */
export interface SimulationOptions extends BodyOptions {
  /** Real milliseconds for all seeds together. Default: two minutes. */
  readonly timeout?: number;
}

/** Controls the world of one seed. It may await only what `world` returns, and fails by throwing. */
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
 * Declares a test that runs a body in a new world for each of the `seeds` (default: 20), up to the first that fails. That failure is
 * shrunk and saved in `.skerry/failures`; the test fails with the body's error, the counterexample and the command that repeats it.
 * `SKERRY_SEEDS=1..500` runs other seeds, and `SKERRY_SEED=17` runs that one alone and prints its events.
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
  toHold(received: unknown, check?: string, options: CheckOptions = {}) {
    return matchHolds(callingLocation(), received, check, options);
  },
  toBeDeterministic(received: unknown, options: CheckOptions = {}) {
    return matchDeterministic(callingLocation(), received, options);
  },
});

interface SimulationMatchers {
  /**
   * A history (operations, events, or text in any format that `skerry check` reads) could have come from one copy that
   * does one thing at a time. `model`: the name of one, or your own.
   */
  toBeLinearizable(model: string | Model): void;
  /**
   * A check has passed, or all of them: in the world of a simulation, an outcome, the result of `check`; or in a scenario (a
   * file or a value), which is run for it, so that the matcher must be awaited.
   */
  toHold(check?: string, options?: CheckOptions): void | Promise<void>;
  /** Runs a scenario (a file or a value) twice with each of three seeds; to be awaited. */
  toBeDeterministic(options?: CheckOptions): Promise<void>;
}

declare module 'vitest' {
  // Without type parameters, because they differ between versions of vitest.
  interface Matchers extends SimulationMatchers {}
}

export type { HistoryInput } from './matchers.ts';
