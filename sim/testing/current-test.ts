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
  /** With those of its suites, if the runner tells them. A further test of that name, or a call from a further line, gets a number. */
  readonly name: string;
  /** The name under which release 0.1.0 saved its failures. Several tests may have had the same. */
  readonly formerName: string;
  /** The names of all tests in its file, if the runner has collected them. With `at exit`, they only become known as the tests run. */
  readonly siblings: (() => string[]) | 'at exit' | 'unknown';
  /** Is aborted when the test has timed out, or the user has cancelled it. */
  readonly signal?: AbortSignal | undefined;
  /** Whether the test is about to time out. */
  isLate(): boolean;
  /** Removes the errors that `expect.soft` has noted since the last call, and returns the first of them. */
  takeSoftError(): unknown;
  /** Grows with each call of the runner's `expect`. */
  assertionCount(): number;
  /** Attaches a text to the test, if the runner has a place for that. */
  annotate(text: string): unknown;
}

const runners = globalThis as Untyped;
// Captured at load, because the guards of a run replace it.
const nowMs = originalOf(Date.now);

/** For each file and each name of a test: who has called under that name, in order. */
const callersByFile = new Map<
  string,
  Map<string, { readonly test: unknown; readonly line: string | undefined }[]>
>();

/** The names of the tests of a file that have called so far, without their numbers. */
export const namesCalledIn = (file: string): string[] => [...(callersByFile.get(file)?.keys() ?? [])];

/** The name that a test has if none can be found. */
export const namelessTest = 'a test';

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

/** The context of the running test of `node:test`. That module is only asked if the test has loaded it. */
const nodeTest = (): Untyped =>
  (process as Untyped).moduleLoadList?.includes('NativeModule test')
    ? (process.getBuiltinModule('node:test') as Untyped).getTestContext()
    : undefined;

/** The full names of the tests in one of Vitest's suites. */
const namesIn = ({ tasks }: Untyped, prefix = ''): string[] =>
  tasks.flatMap((task: Untyped) =>
    task.tasks === undefined ? prefix + task.name : namesIn(task, `${prefix}${task.name} > `),
  );

/** Concurrent tests take their names from the source, so their entries need not have those of the runner. */
const hasConcurrent = ({ concurrent, tasks = [] }: Untyped): boolean =>
  concurrent || tasks.some(hasConcurrent);

/** A name with the number of this caller among those who have used it, counting only their lines or also their tests. */
function numbered(file: string, name: string, test: unknown, line: string | undefined) {
  const callers = getOrCreate(
    getOrCreate(callersByFile, file, () => new Map()),
    name,
    () => [],
  ) as { test: unknown; line: unknown }[];
  const isThis = (caller: (typeof callers)[number]) => caller.test === test && caller.line === line;
  if (!callers.some(isThis)) callers.push({ test, line });
  const withIndex = (index: number) => (index === 0 ? name : `${name} (${index + 1})`);
  return {
    byTest: withIndex(callers.findIndex(isThis)),
    byLine: withIndex([...new Set(callers.map((caller) => caller.line))].indexOf(line)),
  };
}

export function currentTest(location: TestLocation): CurrentTest {
  const { current } = vitestWorker() ?? {};
  const expect = runners[Symbol.for('expect-global')] ?? runners.expect;
  const state = expect?.getState?.() ?? {};
  const [task, ofNode] = [currentTask(), state.testPath === undefined ? nodeTest() : undefined];
  const known = task?.result?.errors?.length ?? 0;
  const lateMs = task?.timeout > 0 ? task.result?.startTime + (1 - reservedShare) * task.timeout : Infinity;
  const file = state.testPath === undefined ? (location.file ?? 'test') : near(state.testPath);
  const { frames = [] } = location;
  const told: string | undefined = current?.concurrent ? undefined : state.currentTestName;
  // The outermost line in the file is that of the test, even if it calls through a helper.
  const outermost = frames.findLast((frame) => whereIn(framesOf(frame))?.file === file) ?? frames[0];
  const name = told ?? ofNode?.fullName ?? nameInSource(outermost);
  const identity = task?.id ?? ofNode ?? (told === undefined ? outermost : undefined);
  // Vitest makes the `expect` of a test's context when it is first read.
  const ownExpect = task?.context?._local ? task.context.expect : undefined;
  return {
    file,
    name: numbered(file, name, identity, frames[0]).byTest,
    formerName: numbered(file, told ?? nameInSource(frames[0]), identity, frames[0]).byLine,
    siblings:
      current?.file && !hasConcurrent(current.file)
        ? () => namesIn(current.file)
        : ofNode
          ? 'at exit'
          : 'unknown',
    assertionCount: () =>
      (expect?.getState?.().assertionCalls ?? 0) + (ownExpect?.getState().assertionCalls ?? 0),
    // Vitest refuses an annotation once the test has a result.
    annotate: (text) =>
      task?.result?.state === 'run' ? task.context.annotate(text) : ofNode?.diagnostic(text),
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
function nameInSource(frame = ''): string {
  const where = whereIn(framesOf(frame));
  if (where === undefined || !existsSync(where.file)) return namelessTest;
  const before = readTextSync(where.file).split('\n').slice(0, where.line).join('\n');
  return [...before.matchAll(/\b(?:test|it)(?:\.\w+)*\(\s*(['"`])(.*?)\1/g)].at(-1)?.[2] ?? namelessTest;
}
