/**
 * Engines: algorithms for special kinds of histories. Each knows some models, decides the histories that satisfy its
 * preconditions in nearly linear time, and leaves all others to the next engine. The general search comes last and
 * can decide any history.
 */
import type { Operation } from '../history.ts';
import type { Model } from '../models/index.ts';
import type { RegisterHistory } from './engines/register-history.ts';

export type EngineDecision =
  | { readonly verdict: 'linearizable' }
  | Illegal
  /** The preconditions are not satisfied, or the budget ran out. */
  | {
      readonly verdict: 'undecided';
      readonly reason: string;
      /** The operations of a register as they were laid out, to save the next engine the work. */
      readonly register?: RegisterHistory;
    };

export interface Illegal {
  readonly verdict: 'illegal';
  /** The rule that was violated: `stale-read`. */
  readonly rule: string;
  /** A sentence with the values and times that contradict each other. */
  readonly why: string;
  /** A few operations that have no linearization on their own, by call. */
  readonly conflict: readonly Operation[];
}

export interface EngineLimits {
  /** From an engine that could not decide the same history. */
  readonly register?: RegisterHistory;
  /** Called now and then by engines that may take long: they give up if it returns true. */
  isOver?(): boolean;
}

/** Sound, and complete for the histories that satisfy its preconditions. */
export interface LinearizabilityEngine {
  readonly name: string;
  /** The names of the models that it knows. */
  readonly models: readonly string[];
  /** Judges the operations on one key, in any order and without those that failed. */
  judge(history: readonly Operation[], model: Model, limits?: EngineLimits): EngineDecision;
}

/** @param operations may contain duplicates */
export function illegalBecause(rule: string, why: string, operations: Iterable<Operation>): Illegal {
  const conflict = [...new Set(operations)].sort((left, right) => left.call - right.call);
  return { verdict: 'illegal', rule, why, conflict };
}
