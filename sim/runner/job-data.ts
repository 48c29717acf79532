/** What the pool and its workers exchange. */
import type { Coverage, Difference, Outcome, RunSettings, Scenario, ShrinkBudget, Shrunk } from '../index.ts';

/** Shared by all jobs of a sweep. */
export interface Shared {
  readonly scenario: Scenario;
  /** See `Loaded`. */
  readonly module?: string;
  /** Plant bugs in that module. Shared memory: runs set the elements of the mutants that they execute to 1. */
  readonly executed?: Int32Array;
}

export interface Job {
  readonly seed: string;
  /** The index of the planted bug that is active. */
  readonly mutant?: number;
  /** Also measure what the runs of this seed exercise. All jobs of a worker must agree. */
  readonly coverage?: true;
  /** Also report functions that were never called before. Not together with `coverage`. */
  readonly findsCode?: true;
  readonly settings?: RunSettings;
  /** Run the seed again, at once or after another seed, and compare. The latter takes longer, and finds more. */
  readonly twice?: 'at once' | 'after another';
  /** Shrink the failure of this seed. */
  readonly shrink?: {
    readonly budget: Partial<ShrinkBudget>;
    /** The memory of a `SharedShrinkProgress`. */
    readonly memory: SharedArrayBuffer;
    /** See `ShrinkOptions`. */
    readonly abortedRuns: readonly number[];
  };
}

export interface JobResult {
  readonly coverage?: Coverage;
  /** The places of functions that the worker called for the first time. This depends on what it has done before. */
  readonly newCode?: readonly string[];
  readonly outcome: Outcome;
  /** How the second run differed from the first. */
  readonly difference?: Difference;
  /** Absent if the failure could not be shrunk. */
  readonly shrunk?: Shrunk;
}
