/**
 * Sequential specifications: small values that say what a single copy would do if it were asked one thing at a time.
 * A concurrent history is linearizable if it could have come from one.
 */
import type { Operation } from '../history.ts';

/** Return this from a model's `step` if the operation could not have produced its result in the given state. */
export const illegal: unique symbol = Symbol.for('skerry: illegal');

/**
 * A sequential specification, which describes how a single copy of the data behaves when it handles one operation at a time.
 * `linearizable` checks histories against a model.
 *
 * States must be plain JSON data, and every method must be a pure function. Use `defineModel` to create a model.
 */
export interface Model {
  readonly name: string;
  readonly about: string;
  /** The state before the first operation. To start from a different state, use `{ ...model, initial: 0 }`. */
  readonly initial: unknown;
  /** Maps each function name to a description of the `value` that it takes and the `output` that it returns. */
  readonly vocabulary: Readonly<Record<string, string>>;
  /** Returns a description of what is wrong with an operation's argument or result, or `undefined` if both are valid. */
  problem?(operation: Operation): string | undefined;
  /**
   * Returns the key of the part of the state that an operation applies to. Each part is checked separately, starting from
   * `initial`.
   */
  key(operation: Operation): string | undefined;
  /**
   * Returns the state after an operation, or `illegal` if the operation is impossible in this state.
   *
   * An operation with an unknown outcome has no result to check. You must treat it as legal if it would change the state.
   * Otherwise, you may return `illegal`.
   */
  step(state: unknown, operation: Operation): unknown;
  /** Whether an operation's result depends on which process performs it. Default: `false`. */
  readonly isPersonal?: boolean;
  /** Returns whether an operation leaves the state unchanged whenever it is legal. */
  isReadOnly(operation: Operation): boolean;
  /** Returns whether an operation is legal in every state and always produces the same new state. */
  isOverwrite(operation: Operation): boolean;
  /**
   * Returns a filter for operations with unknown outcomes, which keeps those that could help explain the results in a history.
   * Removing the others must not change the verdict for the history or for any part of it. By default, all are kept.
   */
  mattering?(history: readonly Operation[]): (operation: Operation) => boolean;
  /**
   * Returns whether an operation is illegal in this state and in every state reachable from it without an overwrite. This lets
   * the search give up early. Default: `false`.
   */
  isLost?(state: unknown, operation: Operation): boolean;
  /**
   * Returns whether two operations commute. This means that whenever they are legal in one order, they are also legal in the
   * other and produce the same state. Default: `false`.
   */
  commute?(left: Operation, right: Operation): boolean;
  /**
   * Returns a function that maps equivalent states to a single representative, so that the search has fewer states to explore.
   * States are equivalent if the results in the history cannot tell them apart. By default, no states are replaced.
   */
  simplify?(history: readonly Operation[]): (state: unknown) => unknown;
  /**
   * Returns whether an operation produces the same state whenever it is legal, so that earlier operations no longer matter. By
   * default, this is true only for overwrites.
   */
  settles?(operation: Operation): boolean;
  /**
   * Explains why `step` returned `illegal`. The text completes a sentence whose subject is the operation, as in
   * `returned 2 although 3 was stored`.
   */
  why(state: unknown, operation: Operation): string;
}

/** Fills in the defaults of a model: operations belong to their key, and none is an overwrite. */
export function defineModel(
  specification: Omit<Model, 'key' | 'isOverwrite'> & Partial<Pick<Model, 'key' | 'isOverwrite'>>,
): Model {
  return { key: (operation) => operation.key, isOverwrite: () => false, ...specification };
}

/** Whether an operation was answered with `false`. */
export const answeredFalse = (operation: Operation): boolean =>
  operation.type === 'ok' && operation.output === false;

/** A text that is longer than all of these values, so that no value equals it or begins with it. */
export function unlike(values: Iterable<unknown>): string {
  let length = 1;
  for (const value of values) if (typeof value === 'string') length = Math.max(length, value.length + 1);
  return '?'.repeat(length);
}

export const isNothing = (value: unknown): value is null | undefined => value === null || value === undefined;
