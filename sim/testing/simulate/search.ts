/** What the two kinds of tests have in common: those whose body makes the calls, and those with a workload. */
import type { Finding, Outcome } from '../../engine/index.ts';
import type { MethodRecord } from '../../programs/objects/methods.ts';
import type { Draws } from '../draws.ts';
import type { TestCase } from '../saved-failures.ts';
import type { Survivor } from './survivors.ts';

/** What a body has done in one run, as far as the verdict or the line of a pass depends on it. */
export interface BodyUsage {
  readonly hasDefaultFaults: boolean;
  /** Whether a machine has used its `storage` or its disk. */
  readonly usesStorage: boolean;
  /** The groups that the default faults have spared. */
  readonly standIns: readonly string[];
  /** The groups that have the option `without`. */
  readonly exempted: readonly string[];
  readonly survivor: Survivor | undefined;
  readonly methods: readonly MethodRecord[];
  /** Of the faults that have had an effect. */
  readonly longestFaultUs: number;
  /** See `Eventually.cutHoldUs`. */
  readonly cutHoldUs: number | undefined;
}

export interface TestRun<Plan> {
  /** What repeats it. */
  readonly testCase: TestCase<Plan>;
  readonly outcome: Outcome;
  readonly hasFailed: boolean;
  /** Whether `fc.pre` has discarded it. */
  readonly isCutShort: boolean;
  /** Whether a failure has ended it before the body had, so that the body's last assertions were never reached. */
  readonly isPreempted: boolean;
  /** Whether it has failed because the body never ended. */
  readonly isStuck: boolean;
  /** Whether the test asks for random faults, and none has had an effect. */
  readonly lacksFaults: boolean;
  /** Undefined if the body never began. */
  readonly usage: BodyUsage | undefined;
  readonly draws: Draws;
  /** The error that has ended it, if the body or a machine has thrown one. */
  readonly thrown: { readonly error: unknown } | undefined;
  /** If that error is one of `eventually` after its hold: how long the hold was. */
  readonly relapseUs?: number | undefined;
  /** For a failure that has been shrunk: how long the longest of its faults has lasted. */
  readonly neededFaultUs?: number;
  /** Only for a recorded run that has failed. */
  explain(): Finding;
}

/** Limits the work of shrinking, and hears of its progress. */
export interface ShrinkControl<Plan> {
  /** Whether it must stop before its budget is spent. */
  isStopped(): boolean;
  onGain(run: Pick<TestRun<Plan>, 'testCase' | 'draws' | 'outcome'>): void;
}

export interface Search<Plan> {
  /** The names of the seeds with these numbers. */
  seedsBetween(from: number, to: number): string[];
  /** A run that only finds mistakes in how the test is set up. */
  tryOut?(): Promise<TestRun<Plan>>;
  run(testCase: TestCase<Plan>, record?: 'full'): Promise<TestRun<Plan>>;
  /** Returns the smallest failure that it finds, recorded. That run passes if the failure cannot be repeated. */
  shrink(failed: TestRun<Plan>, shrinking: ShrinkControl<Plan>): Promise<TestRun<Plan>>;
  /** Similar cases, for a failure that may come at another step once the values of the test have changed. */
  variantsOf(testCase: TestCase<Plan>): TestCase<Plan>[];
  /** A failure that was saved under other options, as it can run under the present ones. A text says why it cannot. */
  adapt(saved: TestCase<Plan>): TestCase<Plan> | string;
  /** Whether some faults of a saved failure had no effect when it was run again. */
  isDisarmed(saved: TestCase<Plan>, run: TestRun<Plan>): boolean;
}

export const caseOf = <Plan>(seed: string): TestCase<Plan> => ({
  seed,
  drawn: { seed: seed.split('+')[0]!, paths: [] },
});

/** Whether a run is inconclusive for a reason that other seeds will not cure. */
export const isHopeless = ({ unsupported, nondeterminismSource, reasons }: Outcome): boolean =>
  (unsupported ?? nondeterminismSource) !== undefined || reasons.some(({ type }) => type === 'set-up');

/** How much work a run has been, in events of objects. An event of a program takes far longer. */
export const costOf = ({ outcome: { events, processes } }: TestRun<unknown>): number =>
  processes === undefined ? events : 20 * events;
