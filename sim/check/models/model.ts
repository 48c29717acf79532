/**
 * Sequential specifications: small values that say what a single copy would do if it were asked one thing at a time.
 * A concurrent history is linearizable if it could have come from one.
 */
import type { Operation } from '../history.ts';

/** Returned by `step` if an operation cannot have happened in this state with this answer. */
export const illegal: unique symbol = Symbol.for('skerry: illegal');

/**
 * A sequential specification: what a single copy of the data would do if it were asked one thing at a time. `linearizable` judges
 * histories by it. States are plain JSON data, and every method is a pure function. Create one with `defineModel`.
 */
export interface Model {
  readonly name: string;
  readonly about: string;
  /** The state before the first operation. To start with another one, use `{ ...model, initial: 0 }`. */
  readonly initial: unknown;
  /** By function: what it takes as `value` and returns as `output`. */
  readonly vocabulary: Readonly<Record<string, string>>;
  /** Describes what is wrong with the arguments or the answer of an operation; undefined if nothing is. */
  problem?(operation: Operation): string | undefined;
  /**
   * The part of the state that an operation belongs to. Parts are judged separately, each starting from `initial`.
   */
  key(operation: Operation): string | undefined;
  /**
   * The state after an operation, or `illegal`. The answer of an operation of unknown outcome is not known: where it
   * would change the state it must be legal; where it would not, it may be `illegal`.
   */
  step(state: unknown, operation: Operation): unknown;
  /** Whether the result depends on the process that asks. Default: false. */
  readonly isPersonal?: boolean;
  /** Whether an operation, wherever it is legal, leaves the state unchanged. */
  isReadOnly(operation: Operation): boolean;
  /** Whether an operation is legal in every state, and leads to the same state from each. */
  isOverwrite(operation: Operation): boolean;
  /**
   * Returns a function that says which operations of unknown outcome could help to explain the answers in a history.
   * Leaving out the others must not change the verdict, neither of the history nor of any part of it. Default: all
   * could.
   */
  mattering?(history: readonly Operation[]): (operation: Operation) => boolean;
  /**
   * Whether an operation is illegal in this state, and in every state that can follow without an overwrite, so that a
   * search can give up early. Default: false.
   */
  isLost?(state: unknown, operation: Operation): boolean;
  /**
   * Whether two operations can always be exchanged: if one is legal and then the other, so are they the other way
   * round, and lead to the same state. Default: false.
   */
  commute?(left: Operation, right: Operation): boolean;
  /**
   * Returns a function that replaces states which the answers in a history cannot tell apart by one of them, so that a
   * search has fewer states to explore. Default: none are replaced.
   */
  simplify?(history: readonly Operation[]): (state: unknown) => unknown;
  /**
   * Whether an operation leads to the same state from wherever it is legal, so that nothing before it matters after
   * it. Default: only overwrites do.
   */
  settles?(operation: Operation): boolean;
  /** Why `step` returned `illegal`: the end of a sentence that begins with the operation. */
  why(state: unknown, operation: Operation): string;
}

/** Fills in the defaults of a model: operations belong to their key, and none is an overwrite. */
export function defineModel(
  specification: Omit<Model, 'key' | 'isOverwrite'> & Partial<Pick<Model, 'key' | 'isOverwrite'>>,
): Model {
  return { key: (operation) => operation.key, isOverwrite: () => false, ...specification };
}

/** Whether an operation was answered with `false`. */
export const isRefused = (operation: Operation): boolean =>
  operation.type === 'ok' && operation.output === false;

/** A text that is longer than all of these values, so that no value equals it or begins with it. */
export function unlike(values: Iterable<unknown>): string {
  let length = 1;
  for (const value of values) if (typeof value === 'string') length = Math.max(length, value.length + 1);
  return '?'.repeat(length);
}

export const isNothing = (value: unknown): value is null | undefined => value === null || value === undefined;
