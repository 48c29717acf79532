/** Compares an engine with the definition of linearizability, on many small histories. */
import { expect } from 'vitest';
import type { Operation } from '../../../../sim/check/history.ts';
import type { EngineDecision, LinearizabilityEngine } from '../../../../sim/check/linearizable/engine.ts';
import type { Model } from '../../../../sim/check/models/index.ts';
import { casesOf, type Random, randomNumbers } from '../../random.ts';
import { isLinearizable, type SpecificationName } from './definition.ts';
import { lines, type Shape, smallHistory } from './histories.ts';
import type { SequentialObject } from './objects.ts';

/** An engine, and the definition that it must agree with. */
export interface Subject {
  readonly engine: LinearizabilityEngine;
  readonly model: Model;
  readonly specification: SpecificationName;
  /** The state before the first operation, as the specification writes it. Default: that of the model. */
  readonly initial?: unknown;
}

export interface Comparison extends Subject {
  /** The number of histories; see `casesOf`. */
  readonly count: number;
  readonly shape: Pick<Shape, 'unknownOneIn' | 'wrongOneIn'>;
  object(random: Random): SequentialObject;
  /** Whether the engine may leave a history undecided. Default: never. */
  mayPass?(history: readonly Operation[]): boolean;
}

/** Projected to `count` histories. */
export interface Tally {
  linearizable: number;
  illegal: number;
  undecided: number;
  /** How often each rule was violated. */
  readonly rules: Map<string, number>;
}

/** @throws Error with the history, if the engine contradicts the definition or passes without a reason */
export function compared({ count, shape, object, mayPass = () => false, ...subject }: Comparison): Tally {
  const tally: Tally = { linearizable: 0, illegal: 0, undecided: 0, rules: new Map() };
  const total = casesOf(count);
  const weight = count / total;
  for (let seed = 0; seed < total; seed++) {
    const random = randomNumbers(seed);
    const size = { operations: 3 + random(6), width: 1 + random(10) };
    const history = smallHistory(random, object(random), { ...shape, ...size });
    const decision = subject.engine.judge(history, subject.model);
    tally[decision.verdict] += weight;
    const mistake =
      decision.verdict === 'undecided' && !mayPass(history)
        ? 'it should not pass'
        : mistakeIn(decision, history, subject);
    if (mistake !== undefined) {
      const text = history.map((operation) => JSON.stringify(operation)).join('\n');
      throw new Error(`seed ${seed}: ${mistake}\n${JSON.stringify(decision)}\n${text}`);
    }
    if (decision.verdict === 'illegal') {
      tally.rules.set(decision.rule, (tally.rules.get(decision.rule) ?? 0) + weight);
    }
  }
  return tally;
}

/**
 * A decision must agree with the definition, and the operations that it blames must contradict each other on their
 * own.
 */
function mistakeIn(
  decision: EngineDecision,
  history: readonly Operation[],
  { model, specification, initial = model.initial }: Subject,
): string | undefined {
  if (decision.verdict === 'undecided') return undefined;
  const expected = isLinearizable(specification, history, initial) ? 'linearizable' : 'illegal';
  if (decision.verdict !== expected) return `by definition it is ${expected}`;
  if (decision.verdict !== 'illegal') return undefined;
  const { conflict, why } = decision;
  if (conflict.length === 0) return 'it blames no operation';
  if (!conflict.every((operation) => history.includes(operation))) return 'it blames unknown operations';
  if (isLinearizable(specification, conflict, initial))
    return 'the operations that it blames are linearizable';
  return /undefined|NaN|Infinity/.test(why) ? 'its reason contains a missing value' : undefined;
}

/** Judges a history written as lines, and compares the decision with the definition. */
export function judged(subject: Subject, text: string): EngineDecision {
  const history = lines(text);
  const decision = subject.engine.judge(history, subject.model);
  expect(mistakeIn(decision, history, subject)).toBeUndefined();
  return decision;
}

/** The operations that a decision blames; none if it is not `illegal`. */
export const conflictOf = (decision: EngineDecision): readonly Operation[] =>
  decision.verdict === 'illegal' ? decision.conflict : [];
