/** What a test runner tells about the test that is running. Only Vitest tells everything, and only while tests do not run concurrently. */

import { existsSync } from 'node:fs';
import { getOrCreate } from '../check/collections.ts';
import { readTextSync } from '../platform/text.ts';
import { originalOf } from '../sandbox/guards/guards.ts';
import { framesOf, whereIn } from '../sandbox/guards/nondeterminism.ts';
import { near } from '../sandbox/modules/module-error.ts';
import type { Untyped } from '../sandbox/modules/node-internals.ts';
import { isCalledByProperty } from './calling-property.ts';
import type { TestLocation } from './location.ts';

export interface CurrentTest {
  /** Relative to the working directory if it is inside. */
  readonly file: string;
  /** With those of its suites, if the runner tells them. A test that calls from several lines gets a number for each further one. */
  readonly name: string;
  /** Is aborted when the test has timed out, or the user has cancelled it. */
  readonly signal?: AbortSignal | undefined;
  /** Whether the test is about to time out. */
  isLate(): boolean;
  /** Removes the errors that `expect.soft` has noted since the last call, and returns the first of them. */
  takeSoftError(): unknown;
}

const runners = globalThis as Untyped;
// Captured at load, because the guards of a run replace it.
const nowMs = originalOf(Date.now);

/** The lines from which each test has called, in order. */
const callersByTest = new Map<string, Set<string | undefined>>();

/** This share of a timeout is kept for the report. */
const reservedShare = 0.2;

/** The state of Vitest's worker; undefined in other runners. */
export const vitestWorker = (): Untyped => runners.__vitest_worker__;

/** Vitest's task for the running test. Undefined in other runners, in hooks of suites, and while tests run concurrently. */
function currentTask(): Untyped {
  const { current } = vitestWorker() ?? {};
  return current?.type === 'test' && !current.concurrent ? current : undefined;
}

/** The tests that `mustBeAwaited` has failed. Their work goes on, and must not take that error for one of `expect.soft`. */
const tasksEndedEarly = new WeakSet<object>();

/**
 * Does some work for the running test, and fails that test if it would pass before the work is done. Other runners than Vitest do not
 * tell when a test ends, and fast-check abandons a call on purpose when its time is up.
 * @param name the function that the test has called
 */
export async function mustBeAwaited(name: string, work: () => Promise<void>): Promise<void> {
  const task = currentTask();
  // Vitest refuses further hooks once the test has a result.
  if (task?.result?.state !== 'run' || isCalledByProperty()) return work();
  // Its stack must lead to the line of the test.
  const error = new TypeError(`the test has ended before ${name} has: return or await its promise`);
  let isDone = false;
  tasksEndedEarly.delete(task);
  task.context?.onTestFinished?.(() => {
    if (isDone || task.result.state !== 'pass') return;
    tasksEndedEarly.add(task);
    throw error;
  });
  try {
    await work();
  } finally {
    isDone = true;
  }
}

export function currentTest(location: TestLocation): CurrentTest {
  const { current } = vitestWorker() ?? {};
  const state = (runners[Symbol.for('expect-global')] ?? runners.expect)?.getState?.() ?? {};
  const task = currentTask();
  const known = task?.result?.errors?.length ?? 0;
  const lateMs = task?.timeout > 0 ? task.result?.startTime + (1 - reservedShare) * task.timeout : Infinity;
  const file = state.testPath === undefined ? (location.file ?? 'test') : near(state.testPath);
  const name = (current?.concurrent ? undefined : state.currentTestName) ?? nameInSource(location);
  const callers = getOrCreate(callersByTest, `${file} ${name}`, () => new Set()).add(location.frames?.[0]);
  const ordinal = [...callers].indexOf(location.frames?.[0]) + 1;
  return {
    file,
    name: ordinal === 1 ? name : `${name} (${ordinal})`,
    signal: task?.context?.signal,
    isLate: () => nowMs() > lateMs,
    takeSoftError() {
      // The error of a timeout is in the same list.
      if (task?.context?.signal?.aborted || vitestWorker()?.current !== task) return undefined;
      if (tasksEndedEarly.has(task)) return undefined;
      const [soft] = task?.result?.errors?.splice(known) ?? [];
      if (soft !== undefined && known === 0) task.result.state = 'run';
      return soft && Object.assign(new Error(), soft);
    },
  };
}

/** The title of the last `test(…)` or `it(…)` that begins before the call. Unlike a line, it survives edits of the file. */
function nameInSource({ frames = [] }: TestLocation): string {
  const where = whereIn(framesOf(frames[0] ?? ''));
  if (where === undefined || !existsSync(where.file)) return 'a test';
  const before = readTextSync(where.file).split('\n').slice(0, where.line).join('\n');
  return [...before.matchAll(/\b(?:test|it)(?:\.\w+)*\(\s*(['"`])(.*?)\1/g)].at(-1)?.[2] ?? 'a test';
}
