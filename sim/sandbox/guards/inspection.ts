/** Questions to the debugger of this thread. During a run, ask them through `modules/inspector.ts`, which lifts the guards. */

import { Session } from 'node:inspector';
import { constants, createContext } from 'node:vm';
import { mainGlobal } from './main-realm.ts';

/** An answer of the debugger, or a value that it has found. */
// biome-ignore lint/suspicious/noExplicitAny: the type of an answer depends on the name of the method
export type Inspected = any;

interface Inspection {
  readonly session: Session;
  /** The inspector's id for the inspected value. */
  readonly objectId: string | undefined;
  post(method: string, parameters?: object): Inspected;
  /** The value for which one of the inspector's ids stands. */
  resolve(objectId: string | undefined): Inspected;
}

/** The global variable through which values pass to and from the inspector. */
const slot = '__skerryInspected';

/** The inspector knows a context by its name, and not by its global object. */
const contextNames = new WeakMap<object, string>();
let contextCount = 0;

/** Creates a context whose objects `findHeirs` can find, and returns its global object. */
export function createInspectableContext(): typeof globalThis {
  contextCount += 1;
  const name = `skerry process ${contextCount}`;
  const global = createContext(constants.DONT_CONTEXTIFY, { name }) as typeof globalThis;
  contextNames.set(global, name);
  return global;
}

function inspect<T>(global: object, value: unknown, use: (inspection: Inspection) => T): T {
  const session = new Session();
  // A session that is connected to its own thread answers synchronously.
  const post: Inspection['post'] = (method, parameters) => {
    let answer: unknown;
    session.post(method, parameters, (_, result) => (answer = result));
    return answer;
  };
  const passed: { value: unknown; result?: unknown } = { value };
  const resolve: Inspection['resolve'] = (objectId) => {
    post('Runtime.callFunctionOn', {
      objectId,
      functionDeclaration: `function () { ${slot}.result = this; }`,
    });
    return passed.result;
  };
  // Node crashes if it evaluates in a context that is being collected, so this must not try the others.
  let contextId: number | undefined;
  session.on('Runtime.executionContextCreated', ({ params: { context } }) => {
    if (context.name === contextNames.get(global)) contextId = context.id;
  });
  session.connect();
  Reflect.set(global, slot, passed);
  try {
    if (global !== mainGlobal) post('Runtime.enable');
    const expression = `this.${slot}?.value`;
    const objectId = post('Runtime.evaluate', { expression, contextId })?.result.objectId;
    return use({ session, objectId, post, resolve });
  } finally {
    Reflect.deleteProperty(global, slot);
    session.disconnect();
  }
}

const internalProperty = ({ post, objectId }: Inspection, wanted: string): Inspected =>
  post('Runtime.getProperties', { objectId, ownProperties: true })?.internalProperties?.find(
    ({ name }: Inspected) => name === wanted,
  )?.value;

/** The live objects of a context that inherit from a prototype. Costs a full garbage collection. */
export const findHeirs = (global: object, prototype: object): object[] =>
  inspect(global, prototype, ({ post, objectId, resolve }) =>
    resolve(post('Runtime.queryObjects', { prototypeObjectId: objectId })?.objects.objectId),
  ) ?? [];

/** The variables of each scope around a function, from the outermost one inwards. Global variables are left out. */
export function readScopes(closure: object): Record<string, Inspected>[] {
  const scopes = inspect(mainGlobal, closure, (inspection) =>
    inspection.resolve(internalProperty(inspection, '[[Scopes]]')?.objectId),
  );
  return Array.from<Inspected>(scopes ?? [])
    .slice(0, -1)
    .map(({ object }) => Object.fromEntries(Object.keys(object).flatMap((name) => initialized(object, name))))
    .reverse();
}

/** A variable and its value. Nothing if it is not initialized yet, in which case newer versions of V8 throw. */
function initialized(scope: Inspected, name: string): [string, Inspected][] {
  try {
    return [[name, scope[name]]];
  } catch {
    return [];
  }
}
