/** What only a debugger can see: the live objects of a thread, and the variables around a function. */

import { unguarded } from '../guards/guards.ts';
import { findHeirs, type Inspected, readScopes } from '../guards/inspection.ts';
import { expectSlowEvent } from '../guards/pump.ts';

function duringRun<T>(question: () => T): T {
  expectSlowEvent();
  return unguarded(question);
}

/** The live objects and functions of a thread, except event emitters (skerry shares their class). Costs a full garbage collection. */
export const objectsOf = (global: typeof globalThis): object[] =>
  duringRun(() => findHeirs(global, global.Object.prototype));

/** The variables of each scope around a function, from the outermost one inwards. Global variables are left out. */
export const scopesOf = (closure: object): Record<string, Inspected>[] =>
  duringRun(() => readScopes(closure));

/** The variables of enclosing scopes that a function mentions, by their names. */
export function capturedBy(closure: unknown): Record<string, Inspected> {
  if (typeof closure !== 'function') return {};
  const words = new Set(Function.prototype.toString.call(closure).match(/(?<![\w$.])[\w$]+/g));
  return Object.fromEntries(
    scopesOf(closure).flatMap((scope) => Object.entries(scope).filter(([name]) => words.has(name))),
  );
}
