/** Bugs that `skerry analyze mutate` plants in a protocol, and what became of them. */
import type { FaultKind } from '../world/spec.ts';

/**
 * - `sync`, `write`, `statement`: a sync, another change of the disk, or any other call or assignment is left out.
 * - `await`: the program does not wait for an asynchronous step.
 * - `negated`: a condition, `true` or `false` is negated.
 * - `true`, `false`: a condition, or a part of it, always has this value.
 * - `replaced`: another arithmetic operator or method is used, such as `max` for `min`, or a method such as `filter` is left out.
 * - `limit`: `<` and `<=` are exchanged, and so are `>` and `>=`.
 * - `one`: 1 is not added or subtracted.
 * - `repeat`: each message of a kind is handled again, after two others.
 * - `stale`: a call that fails returns the last reply to a call of its kind.
 */
export type MutationKind =
  | 'sync'
  | 'write'
  | 'statement'
  | 'await'
  | 'negated'
  | 'true'
  | 'false'
  | 'replaced'
  | 'limit'
  | 'one'
  | 'repeat'
  | 'stale';

/** A planted bug. */
export interface Mutant {
  readonly kind: MutationKind;
  /** The path, relative to the working directory if the file is in it. */
  readonly file: string;
  /** From 1, like `column`. */
  readonly line: number;
  readonly column: number;
  /** The code that the mutant changes, on one line. */
  readonly code: string;
  /** For the kind `replaced`: the code that runs in its place. */
  readonly replacement?: string;
}

/**
 * - `caught`: a run failed, or the runs did less than the scenario requires.
 * - `survived`: runs changed, but no check failed.
 * - `unchanged`: the code was executed, but every run was the same as without the mutant.
 * - `not executed`: no run without mutants executes this code.
 * - `inconclusive`: not tried, because the time ran out before, or after an interrupt.
 */
type MutantStatus = 'caught' | 'survived' | 'unchanged' | 'not executed' | 'inconclusive';

export interface JudgedMutant extends Mutant {
  readonly status: MutantStatus;
  /** Set if the mutant has not run with all seeds, because its time ran out or the search was interrupted. */
  readonly isCutShort?: true;
  /** The first failure; absent if the runs did less than a scenario requires. */
  readonly by?: { readonly scenario: string; readonly seed: string; readonly check: string };
}

export interface Mutation {
  readonly scenarios: readonly string[];
  /** How many seeds of each scenario a surviving mutant has run, unless it was cut short. */
  readonly seeds: number;
  /** The kinds of faults that occurred without mutants. */
  readonly faults: readonly FaultKind[];
  /** The mutants, in the order in which they appear in the code. */
  readonly mutants: readonly JudgedMutant[];
}
