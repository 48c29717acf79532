/** What the pool and its workers exchange. */
import type { Coverage, Difference, Outcome, RunOptions, Scenario, ShrinkBudget, Shrunk } from '../index.ts';

/** The element of `progress` that is 1 once the search has to stop. */
export const shrinkIsStopped = 4;
export const shrinkProgressBytes = 5 * Int32Array.BYTES_PER_ELEMENT;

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
  readonly record?: 'lean' | 'full';
  readonly operation?: string;
  readonly replay?: RunOptions['replay'];
  readonly untilUs?: number;
  /** See `RunOptions`. */
  readonly observe?: RunOptions['observe'];
  /** Run the seed again, at once or after another seed, and compare. The latter takes longer, and finds more. */
  readonly twice?: 'at once' | 'after another';
  /** Shrink the failure of this seed. */
  readonly shrink?: {
    readonly budget: Partial<ShrinkBudget>;
    /** Shared memory: runs, faults, operations and servers so far, and whether to stop. */
    readonly progress: Int32Array;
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
