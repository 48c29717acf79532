/** Applies the allow list: what a process gets for a built-in module, and for a global variable of Node. */

import { isPrimitive } from '../../../check/plain.ts';
import { findDescriptor, originalOf, unguarded } from '../../../sandbox/guards/guards.ts';
import { mainGlobal } from '../../../sandbox/guards/main-realm.ts';
import { insteadDefault, unsupported } from '../../../sandbox/guards/unsupported.ts';
import { nodeInternals } from '../../../sandbox/modules/node-internals.ts';
import { defineLazy } from '../node-library.ts';
import { type AllowListEntry, globals, handMade, languageGlobals, modules, namesIn } from './allow-list.ts';
import type { Global } from './intrinsics.ts';
import { watch } from './shared-objects.ts';
import { ownNames } from './start-up.ts';

/** Gives a member to the module of one process. */
type Step = (module: object) => void;

/**
 * By module, the steps that complete it after a process has made its simulated part. They are the same for all
 * processes.
 */
const plans = new Map<string, readonly Step[]>();
const refusals = new WeakSet<object>();

export const isUnsupportedStub = (value: unknown): boolean => refusals.has(value as object);

/**
 * @param name without `node:`
 * @param simulated what the process simulates of it; Node's module or undefined if nothing
 */
export function completeModule(name: string, simulated: object | undefined): object {
  if (handMade.includes(name)) return simulated!;
  const entry = modules[name] ?? { isAvoided: true };
  const real: object | undefined = entry.isAvoided
    ? undefined
    : unguarded(() => nodeInternals().require(name));
  // `events` and `stream` are classes, which must be the ones that Node's other modules extend.
  if (typeof real === 'function' && simulated === real) {
    watch(real);
    return real;
  }
  const module =
    (simulated === real ? undefined : simulated) ?? (name === 'test' ? refusal('node:test', entry) : {});
  if (!plans.has(name))
    plans.set(
      name,
      unguarded(() => planFor(name, entry, real ?? {}, module)),
    );
  for (const step of plans.get(name)!) step(module);
  if (!entry.isAvoided || entry.simulated !== undefined || entry.pure !== undefined) return module;
  // All of this module is refused, and without loading it there is no telling which members it has.
  return new Proxy(module, {
    get: (_, key) =>
      key in module || typeof key === 'symbol' || key === 'then' || key === '__esModule'
        ? Reflect.get(module, key)
        : refusalFor(`${name}.${key}`, entry, undefined),
  });
}

/** Gives the `process` of a thread a refusal for each function of the real one that it lacks. */
export function refuseMissing(process: object): void {
  for (const name of ownNames().process) {
    if (!(name in process)) defineLazy(process, name, () => refusal(`process.${name}`, {}));
  }
}

/** The names of the members of a module. */
const membersOf = (module: object): string[] =>
  Object.getOwnPropertyNames(module).filter(
    (key) =>
      typeof module !== 'function' || !['length', 'name', 'prototype', 'arguments', 'caller'].includes(key),
  );

/** Whether a member is pure without being listed. */
const isData = (key: string, value: unknown): boolean =>
  key === 'constants' || (value != null && isPrimitive(value));

function planFor(name: string, entry: AllowListEntry, real: object, sample: object): Step[] {
  const [simulated, pure] = [entry.simulated, entry.pure].map((list) => new Set(namesIn(list))) as [
    Set<string>,
    Set<string>,
  ];
  const keys = entry.isAvoided ? namesIn(entry.refused) : membersOf(real);
  return keys.flatMap((key): Step[] => {
    const theirs = Object.getOwnPropertyDescriptor(real, key) ?? { enumerable: true };
    const ours = findDescriptor(sample, key, real);
    const isOwn =
      ours !== undefined &&
      (ours.get ? ours.get !== theirs.get : originalOf(ours.value) !== originalOf(theirs.value));
    const isListed = pure.has(key) || simulated.has(key);
    // A member that is null in the main thread need not be null in a worker.
    if ((isOwn || ours?.value === null) && isListed) return [];
    // Reading some members prints a warning.
    const value = theirs.get && isListed ? undefined : quietly(() => Reflect.get(real, key));
    // Some members exist but are undefined, such as `fs.lchmod`, which Linux does not have.
    if ('value' in theirs && theirs.value === undefined) return [];
    const isPure = pure.has(key) || isData(key, value);
    if (isPure && (isOwn || (ours !== undefined && isPrimitive(value) && !theirs.get))) return [];
    const { enumerable } = theirs;
    if (!isPure)
      return [
        (module) => defineLazy(module, key, () => refusalFor(`${name}.${key}`, entry, value), enumerable),
      ];
    if (theirs.get) return [(module) => defineLazy(module, key, () => shared(real, key), enumerable)];
    const descriptor = {
      value: shared(real, key),
      writable: true,
      configurable: true,
      enumerable: enumerable === true,
    };
    return [(module) => Reflect.defineProperty(module, key, descriptor)];
  });
}

function quietly<T>(read: () => T): T {
  const { noDeprecation } = mainGlobal.process;
  Reflect.set(mainGlobal.process, 'noDeprecation', true);
  try {
    return read();
  } finally {
    Reflect.set(mainGlobal.process, 'noDeprecation', noDeprecation);
  }
}

function shared(owner: object, key: string): unknown {
  return unguarded(() => {
    const value = originalOf(Reflect.get(owner, key));
    watch(value);
    return value;
  });
}

/**
 * A function that refuses to be called. It may be inspected and extended, because packages do both without ever using
 * it.
 */
function refusal(capability: string, { instead = insteadDefault }: AllowListEntry): object {
  function refused(): never {
    return unsupported(capability, instead);
  }
  refusals.add(refused);
  return Object.defineProperty(refused, 'name', { value: capability.slice(capability.lastIndexOf('.') + 1) });
}

/** @param real what Node has there; of an object, the methods are refused */
function refusalFor(capability: string, entry: AllowListEntry, real: unknown): unknown {
  if (real === null) return null;
  const refused = refusal(capability, entry);
  if (typeof real === 'function') return refused;
  const members = new Proxy(refused, {
    get: (_, key) =>
      key in refused || typeof key === 'symbol' || key === 'then'
        ? Reflect.get(refused, key)
        : refusal(`${capability}.${key}`, entry),
  });
  refusals.add(members);
  return members;
}

const pureGlobals = new Set(namesIn(globals.pure));
const listedGlobals = [...namesIn(globals.simulated), ...pureGlobals].filter((name) => name in mainGlobal);
const enumerableGlobals = new Set(Object.keys(mainGlobal));

/**
 * Adds Node's global variables to a new context. Those that are not listed are refused, even if JavaScript itself has brought them.
 * @param simulated those that the process simulates; getters are called on first use
 */
export function completeGlobals(global: Global, simulated: object): void {
  const { language, globals: ofNode } = ownNames();
  const unknown = language.filter((name) => !languageGlobals.has(name));
  for (const name of new Set([...listedGlobals, ...ofNode, ...unknown, ...Object.keys(simulated)])) {
    const create = () => {
      if (name in simulated) return Reflect.get(simulated, name);
      return pureGlobals.has(name) ? shared(mainGlobal, name) : refusalFor(name, globals, undefined);
    };
    defineLazy(global, name, create, enumerableGlobals.has(name));
  }
}
