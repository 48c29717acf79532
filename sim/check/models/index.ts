/** The built-in models. */

import { HistoryError, type Operation } from '../history.ts';
import { spelledAsKnown } from '../names/letter-case.ts';
import { withSuggestion } from '../names/nearest.ts';
import { counter } from './counter.ts';
import { risingIds, uniqueIds } from './ids.ts';
import { appendList } from './lists.ts';
import { fencingLock, mutex, readWriteLock, reentrantMutex, semaphore } from './locks.ts';
import type { Model } from './model.ts';
import { multiRegister } from './multi-register.ts';
import { priorityQueue, queue, stack } from './queues.ts';
import { appendKv, casRegister, kv, register } from './registers.ts';
import { growOnlySet, set } from './sets.ts';

export { illegal, type Model } from './model.ts';
export { casRegister, kv, register } from './registers.ts';

/** The built-in models by name. */
export const models: ReadonlyMap<string, Model> = new Map(
  [
    register,
    casRegister,
    multiRegister,
    kv,
    appendKv,
    counter,
    set,
    growOnlySet,
    appendList,
    queue,
    stack,
    priorityQueue,
    mutex,
    reentrantMutex,
    readWriteLock,
    fencingLock,
    semaphore,
    uniqueIds,
    risingIds,
  ].map((model) => [model.name, model]),
);

/** @throws RangeError listing all models if none has this name */
export function modelNamed(name: string): Model {
  const model = models.get(spelledAsKnown(name, models.keys()));
  if (model !== undefined) return model;
  throw new RangeError(
    `there is no model ${withSuggestion(name, models.keys())}; the models are ${[...models.keys()].join(', ')}`,
  );
}

/** Describes why a model does not understand an operation; undefined if it does. */
export function problemFor(model: Model, operation: Operation): string | undefined {
  if (Object.hasOwn(model.vocabulary, operation.f)) return model.problem?.(operation);
  return `the model "${model.name}" supports only ${Object.keys(model.vocabulary).join(', ')}`;
}

/** @throws HistoryError with the first operation that the model does not understand */
export function assertUnderstood(model: Model, history: readonly Operation[]): void {
  const assertKnown = understanding(model);
  for (let at = 0; at < history.length; at++) assertKnown(history[at]!, at);
}

/**
 * Returns a function that checks that the model understands an operation. It remembers the functions that it has seen:
 * histories have millions of operations, but only a few functions.
 */
export function understanding(model: Model): (operation: Operation, at: number) => void {
  const known = new Set<string>();
  return (operation, at) => {
    const { f } = operation;
    const isKnown = known.has(f);
    const problem = isKnown ? model.problem?.(operation) : problemFor(model, operation);
    if (problem !== undefined) throw new HistoryError(problem, { at, f });
    if (!isKnown) known.add(f);
  };
}
