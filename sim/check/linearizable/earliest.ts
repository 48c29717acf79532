/** From a contradiction to the first one: what had been called when an operation returned, and was already wrong. */
import { endOf, type Operation } from '../history.ts';
import type { Model } from '../models/index.ts';
import type { Illegal, LinearizabilityEngine } from './engine.ts';

/** The operations that engines may be asked about again, for each key. */
const workMax = 2_000_000;

/** A copy of an operation with its outcome unknown. */
export function asOptional(operation: Operation): Operation {
  const { output: _, ...request } = operation;
  return { ...request, type: 'info', return: null };
}

/**
 * What is known when only some operations have returned: of all others the outcome is unknown. Those that were called
 * later cannot have helped. They stay, so that an engine does not say that a value was never written.
 */
const until = (history: readonly Operation[], time: number): Operation[] =>
  history.map((operation) =>
    operation.type === 'ok' && endOf(operation) > time ? asOptional(operation) : operation,
  );

/**
 * Finds the operation whose return first contradicts the others, by binary search: what has no linearization does not
 * get one by going on. So all explanations of a history start with the same operation.
 */
export function earliest(
  history: readonly Operation[],
  model: Model,
  judge: LinearizabilityEngine['judge'],
  found: Illegal,
): Illegal {
  const last = Math.max(...found.conflict.map(endOf).filter(Number.isFinite));
  const returns = Float64Array.from(history.map(endOf).filter((end) => end <= last)).sort();
  let first = found;
  let work = workMax;
  for (let [low, high] = [0, returns.length - 1]; low < high && work > 0;) {
    const middle = (low + high) >>> 1;
    const known = until(history, returns[middle]!);
    work -= known.length;
    const decision = judge(known, model);
    if (decision.verdict === 'illegal') [first, high] = [decision, middle];
    else low = middle + 1;
  }
  if (first === found) return found;
  const included = new Set(history);
  return { ...first, conflict: first.conflict.filter((operation) => included.has(operation)) };
}
