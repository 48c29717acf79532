/** What a test runner tells about the test that is running. Only Vitest tells everything, and only while tests do not run concurrently. */

import { masked } from '../programs/secrets/secrets.ts';
import { originalOf } from '../sandbox/guards/guards.ts';
import { near } from '../sandbox/modules/module-error.ts';
import type { Untyped } from '../sandbox/modules/node-internals.ts';
import { isCalledByProperty } from './calling-property.ts';
import type { TestLocation } from './location.ts';
import { namesOf, type TestNames, type ToldName, titlesIn } from './test-names.ts';

export interface CurrentTest extends TestNames {
  /** Relative to the working directory if it is inside. */
  readonly file: string;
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
  /** The same once the test has passed, for a text that is not known yet. */
  annotateAtEnd(text: () => string): void;
}

const runners = globalThis as Untyped;
// Captured at load, because the guards of a run replace it.
const nowMs = originalOf(Date.now);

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
/** The results of the tests in which a property has seen a call through. fast-check abandons a later one on purpose when its time is up. */
const withAwaitedProperty = new WeakSet<object>();

/**
 * Does some work for the running test, and fails that test if it would pass before the work is done. Other runners than Vitest do not
 * tell when a test ends.
 * @param name the function that the test has called
 */
export async function mustBeAwaited<Result>(name: string, work: () => Promise<Result>): Promise<Result> {
  const [task, isInProperty] = [currentTask(), isCalledByProperty()];
  const mayBeAbandoned = () => isInProperty && withAwaitedProperty.has(task.result);
  // Vitest refuses further hooks once the test has a result.
  if (task?.result?.state !== 'run' || mayBeAbandoned()) return work();
  // Its stack must lead to the line of the test.
  const error = new TypeError(
    `the test has ended before ${name} has: return or await its promise${isInProperty ? ', in an fc.asyncProperty whose fc.assert is awaited too' : ''}`,
  );
  let isDone = false;
  tasksEndedEarly.delete(task);
  task.context?.onTestFinished?.(() => {
    if (isDone || mayBeAbandoned() || task.result.state !== 'pass') return;
    tasksEndedEarly.add(task);
    throw error;
  });
  try {
    return await work();
  } finally {
    isDone = true;
    if (isInProperty) withAwaitedProperty.add(task.result);
  }
}

/** The context of the running test of `node:test`. That module is only asked if the test has loaded it. */
const nodeTest = (): Untyped =>
  (process as Untyped).moduleLoadList?.includes('NativeModule test')
    ? (process.getBuiltinModule('node:test') as Untyped).getTestContext()
    : undefined;

/** The state of jest's runner, which keeps it under a symbol of its own. */
const jestState = (): Untyped =>
  runners[
    Object.getOwnPropertySymbols(runners).find(({ description }) => description === 'JEST_STATE_SYMBOL')!
  ];

/** The full names of the tests in a suite of Vitest or jest. */
const namesIn = (suite: Untyped, joint: string, prefix = ''): string[] =>
  (suite.tasks ?? suite.children).flatMap((child: Untyped) =>
    (child.tasks ?? child.children)
      ? namesIn(child, joint, prefix + child.name + joint)
      : prefix + child.name,
  );

/** Vitest's concurrent tests take their names from the source. */
const hasConcurrent = ({ concurrent, tasks = [] }: Untyped): boolean =>
  concurrent || tasks.some(hasConcurrent);

/** What the runners differ in. */
interface RunnerView extends Pick<CurrentTest, 'siblings' | 'annotate' | 'annotateAtEnd'> {
  readonly told: ToldName | undefined;
}

const withoutAnnotations = { annotate() {}, annotateAtEnd() {} };

function viewOfVitest(name: string | undefined): RunnerView {
  const [task, { current }] = [currentTask(), vitestWorker()];
  const namesOfFile = () => [
    ...namesIn(current.file, ' > '),
    ...(hasConcurrent(current.file) ? titlesIn(current.file.filepath) : []),
  ];
  const siblings = current?.file ? namesOfFile : 'unknown';
  if (task === undefined) return { ...withoutAnnotations, told: undefined, siblings };
  return {
    told: name === undefined ? undefined : { name, identity: task.id },
    siblings,
    // Vitest refuses annotations and hooks once the test has a result.
    annotate: (text) => task.result?.state === 'run' && task.context.annotate(text),
    annotateAtEnd(text) {
      if (task.result?.state !== 'run') return;
      task.context.onTestFinished(() => {
        if (task.result.state !== 'pass') return;
        task.result.state = 'run';
        const sent = task.context.annotate(text());
        task.result.state = 'pass';
        return sent;
      });
    },
  };
}

function viewOfJest({ rootDescribeBlock, currentlyRunningTest }: Untyped, state: Untyped): RunnerView {
  const name: string | undefined = state.currentConcurrentTestName?.() ?? state.currentTestName;
  const identity = currentlyRunningTest?.concurrent ? name : (currentlyRunningTest ?? name);
  return {
    ...withoutAnnotations,
    told: name === undefined ? undefined : { name, identity },
    siblings: () => namesIn(rootDescribeBlock, ' '),
  };
}

const viewOfNode = (context: Untyped): RunnerView => ({
  told: { name: context.fullName, identity: context },
  siblings: 'at exit',
  annotate: (text) => context.diagnostic(text),
  annotateAtEnd: (text) => context.after(() => context.error ?? context.diagnostic(text())),
});

/** @param state that of the runner's `expect` */
function viewOfRunner(state: Untyped): RunnerView {
  if (vitestWorker() !== undefined) return viewOfVitest(state.currentTestName);
  if (jestState() !== undefined) return viewOfJest(jestState(), state);
  if (nodeTest() !== undefined) return viewOfNode(nodeTest());
  return { ...withoutAnnotations, told: undefined, siblings: 'unknown' };
}

export function currentTest(location: TestLocation): CurrentTest {
  const expect = runners[Symbol.for('expect-global')] ?? runners.expect;
  const state = expect?.getState?.() ?? {};
  const [task, { told, ...view }] = [currentTask(), viewOfRunner(state)];
  const known = task?.result?.errors?.length ?? 0;
  const lateMs = task?.timeout > 0 ? task.result?.startTime + (1 - reservedShare) * task.timeout : Infinity;
  const file = state.testPath === undefined ? (location.file ?? 'test') : near(state.testPath);
  const formerlyTold = vitestWorker()?.current?.concurrent ? undefined : state.currentTestName;
  // Vitest makes the `expect` of a test's context when it is first read.
  const ownExpect = task?.context?._local ? task.context.expect : undefined;
  return {
    file,
    ...namesOf(file, location.frames ?? [], told, formerlyTold),
    siblings: view.siblings,
    annotate: (text) => view.annotate(masked(text)),
    annotateAtEnd: (text) => view.annotateAtEnd(() => masked(text())),
    assertionCount: () =>
      (expect?.getState?.().assertionCalls ?? 0) + (ownExpect?.getState().assertionCalls ?? 0),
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
