/** Finds the objects and variables of a running program as a debugger does. */
import { Session } from 'node:inspector';
import { runInThisContext } from 'node:vm';
import { unguarded } from '../guards/guards.ts';
import { expectSlowEvent } from '../guards/pump.ts';
import type { Untyped } from './node-library.ts';

type Post = (method: string, parameters?: object) => Untyped;

/** The global variable through which values pass to and from the inspector. */
const slot = '__skerryInspected';

/** In jest, `globalThis` is a sandbox. */
const realGlobal = runInThisContext('globalThis');

/** `lookUp` gets the inspector's id for `value`, and returns its id for the result. */
function inspect(global: Untyped, value: unknown, lookUp: (post: Post, id: string) => string | undefined) {
  expectSlowEvent();
  return unguarded((): Untyped => {
    const session = new Session();
    // A session that is connected to its own thread answers synchronously.
    const post: Post = (method, parameters) => {
      let answer: unknown;
      session.post(`Runtime.${method}`, parameters, (_, result) => (answer = result));
      return answer;
    };
    const contexts: (number | undefined)[] = [undefined];
    session.on('Runtime.executionContextCreated', ({ params }) => contexts.push(params.context.id));
    session.connect();
    global[slot] = { value };
    try {
      if (global !== realGlobal) post('enable');
      const id = contexts
        .map(
          (contextId) => post('evaluate', { expression: `this.${slot}?.value`, contextId })?.result.objectId,
        )
        .find(Boolean);
      const functionDeclaration = `function () { ${slot}.result = this; }`;
      post('callFunctionOn', { objectId: lookUp(post, id), functionDeclaration });
      return global[slot].result;
    } finally {
      delete global[slot];
      session.disconnect();
    }
  });
}

/** The live objects and functions of a thread, except event emitters (skerry shares their class). Costs a full garbage collection. */
export const objectsOf = (global: typeof globalThis): object[] =>
  inspect(
    global,
    global.Object.prototype,
    (post, prototypeObjectId) => post('queryObjects', { prototypeObjectId })?.objects.objectId,
  ) ?? [];

/** The variables of enclosing scopes that a function mentions, by their names. */
export function capturedBy(closure: unknown): Record<string, Untyped> {
  if (typeof closure !== 'function') return {};
  const scopes = inspect(realGlobal, closure, (post, objectId) => {
    const { internalProperties = [] } = post('getProperties', { objectId, ownProperties: true });
    return internalProperties.find(({ name }: Untyped) => name === '[[Scopes]]')?.value.objectId;
  });
  const words = new Set(Function.prototype.toString.call(closure).match(/(?<![\w$.])[\w$]+/g));
  // The last scope is the global one.
  const outermostFirst = Array.from<Untyped>(scopes ?? [])
    .slice(0, -1)
    .reverse();
  return Object.fromEntries(
    outermostFirst.flatMap(({ object }) => Object.entries(object).filter(([name]) => words.has(name))),
  );
}
