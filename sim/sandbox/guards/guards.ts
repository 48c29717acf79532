/**
 * Keeps protocol code from using real time, real randomness and the outside world. A *quantum* is an uninterrupted piece of
 * a run.
 *
 * Invariants
 * 1. Nothing is guarded outside a quantum: globals are restored (but see `keepWrappers` and `installWrappers`), and wrappers pass calls through.
 * 2. A wrapper reports to `armed`, the guard of the current quantum. It is never set after `off`.
 * 3. Afterwards everything is as it was before, including fake timers of a test. Only modules with fixed imports keep their wrappers.
 */

import { createRequire, syncBuiltinESMExports } from 'node:module';
import { allowed, type Forbidden, globals, harmless, members, modules, outsideTurn } from './forbidden.ts';
import { type GlobalsSource, machineGlobals } from './machine-globals.ts';
import { isMainRealm, mainGlobal, mainProcess } from './main-realm.ts';
import { hasFixedImports, updateFixedImports } from './named-imports.ts';
import {
  framesOf,
  isOwnFrame,
  NondeterminismError,
  type NondeterminismReport,
  stackHere,
  whereIn,
} from './nondeterminism.ts';
import { type Platform, platformPlaces } from './platform.ts';
import { running } from './running.ts';

/** Switched on while virtual time runs, and off while Node's event loop has its turn. */
export interface Guards {
  on(): void;
  off(): void;
}

/** Guards for one run, or for several runs in sequence. */
export interface HeldGuards extends Guards {
  /** Unwraps Node's modules unless other guards are held. Further calls do nothing. */
  release(): void;
}

type AnyFunction = (...args: unknown[]) => unknown;
type Owner = Record<PropertyKey, unknown>;

interface Sentry {
  /** Reports the first forbidden call in a quantum, even if the program catches the error. Without it, nothing is forbidden. */
  report?(report: NondeterminismReport): void;
  machineInTurn(): GlobalsSource | undefined;
  readonly platform?: Platform | undefined;
}

/** The guard of the current quantum. */
let armed: Sentry | undefined;
/** The guards of open quanta; more than one only if asynchronous runs overlap. */
const onDuty: Sentry[] = [];
let holders = 0;
let swaps: readonly Swap[] | undefined;
/** Counts open quanta and modules that are being loaded. */
let swappers = 0;
let restoreGlobals = () => {};
/** The built-in modules whose functions are wrapped, each with a function that restores them. */
const wrappedModules = new Map<string, () => void>();

/**
 * Wraps the functions of Node's modules, including named imports such as `import { readFileSync } from 'node:fs'`, and
 * returns the guards that a pump switches on and off around each quantum.
 * @param onNondeterminism hears of the first source of nondeterminism only; what it does itself is not guarded
 * @param machineInTurn the machine whose protocol code is running, if any
 * @param platform it needs `installWrappers`. Globals then stay as they are, so that the mocks of a test count
 */
export function holdGuards(
  onNondeterminism: (report: NondeterminismReport) => void,
  machineInTurn: Sentry['machineInTurn'] = () => undefined,
  platform?: Platform,
): HeldGuards {
  // Streams that are created while `fs` is wrapped would keep the wrappers.
  void process.stdout;
  void process.stderr;
  wrapModules();
  // Node loads the classes of `fetch` when they are first used, which must not happen during a run.
  void globalThis.Response;
  holders += 1;
  let held = true;
  let isReported = false;
  const sentry: Sentry = {
    machineInTurn,
    platform,
    report(first) {
      if (isReported) return;
      isReported = true;
      onNondeterminism(first);
    },
  };
  return {
    on() {
      if (platform === undefined) swapIn();
      onDuty.push(sentry);
      armed = sentry;
    },
    off() {
      const index = onDuty.lastIndexOf(sentry);
      if (index < 0) return;
      onDuty.splice(index, 1);
      armed = onDuty.at(-1);
      if (platform === undefined) swapOut();
    },
    release() {
      if (!held) return;
      held = false;
      this.off();
      holders -= 1;
      if (holders === 0) restoreModules();
    },
  };
}

/**
 * Loads a program so that copies it makes while loading (`const { now } = Date`) are guarded in its quanta, too.
 * Nothing is forbidden while it loads.
 */
export async function whileLoading<T>(load: () => Promise<T>): Promise<T> {
  const guards = holdGuards(() => {});
  swapIn();
  try {
    return await load();
  } finally {
    swapOut();
    guards.release();
  }
}

/**
 * Leaves the wrappers of global variables in place between quanta, where they pass calls through, until the returned function is called.
 * Only for a thread in which no other code runs meanwhile.
 */
export function keepWrappers(): () => void {
  swapIn();
  return swapOut;
}

let installations = 0;
let uninstall = () => {};

/**
 * Puts all wrappers in place until the returned function is called, so that a library which copies `Date.now` while it loads gets one.
 * Outside a quantum, they pass every call through. Unlike with `keepWrappers`, other code may replace them meanwhile.
 */
export function installWrappers(): () => void {
  if (installations++ === 0) {
    const guards = holdGuards(() => {});
    swaps ??= prepareSwaps();
    const further = platformPlaces().flatMap(([owner, key, what]) => {
      const current = loadedDescriptor(owner, key);
      return current
        ? { owner: owner as Owner, key, guarded: forbiddenProperty(current, what, harmless) }
        : [];
    });
    const restore = [
      swapAll([...swaps, ...further]),
      swapAll(constructorSwaps([...[...wrappedModules.keys()].flatMap(modulePlaces), ...swaps, ...further])),
    ];
    syncBuiltinESMExports();
    uninstall = () => {
      for (const step of restore) step();
      guards.release();
      syncBuiltinESMExports();
    };
  }
  return () => {
    if (--installations === 0) uninstall();
  };
}

/** Keeps `new Date().constructor === Date` true. If a class has two wrappers, the last one counts. */
const constructorSwaps = (done: readonly Pick<Swap, 'owner' | 'key'>[]): Swap[] =>
  done.flatMap(({ owner, key }) => {
    const wrapper = /^[A-Z]/.test(key) ? (owner[key] as AnyFunction | undefined) : undefined;
    const guarded = { value: wrapper, writable: true, configurable: true };
    // A class may be exported under a second name, too.
    const isClass = wrapper?.name === key && wrapper.prototype?.constructor === originalOf(wrapper);
    return isClass ? { owner: wrapper.prototype, key: 'constructor', guarded } : [];
  });

/** Like `whileLoading`, for an instance of a program that is created in the middle of a quantum. It gets the globals of its machine. */
export function whileInstantiating<T>(create: () => T): T {
  const sentry = armed;
  swapIn();
  armed = sentry && { machineInTurn: sentry.machineInTurn, platform: sentry.platform };
  try {
    return create();
  } finally {
    armed = sentry;
    swapOut();
  }
}

function swapIn(): void {
  swaps ??= prepareSwaps();
  if (swappers === 0) restoreGlobals = swapAll(swaps);
  swappers += 1;
}

function swapOut(): void {
  swappers -= 1;
  if (swappers === 0) restoreGlobals();
}

/** Runs a task without guards. */
export function unguarded<T>(task: () => T): T {
  const sentry = armed;
  armed = undefined;
  try {
    return task();
  } finally {
    armed = sentry;
  }
}

/** Reports a forbidden call and returns the error to throw; undefined if no quantum is open, or if Node itself made the call. */
function caught(what: string, instead: string): NondeterminismError | undefined {
  const tell = armed?.report;
  if (tell === undefined || isCalledByNode()) return undefined;
  return unguarded(() => {
    const where = whereIn(framesOf(stackHere()));
    const advice = what in machineGlobals ? outsideTurn : instead;
    const report = { what, instead: advice, ...(where !== undefined && { where }) };
    tell(report);
    return new NondeterminismError(report);
  });
}

/** For example, Node calls setImmediate through the public module when it handles an uncaught error, and `assert` reads the line that has failed. */
export function isCalledByNode(): boolean {
  const caller = unguarded(() => framesOf(stackHere())).find((frame) => !isOwnFrame(frame));
  return /^node:internal\/(process|assert)\//.test(caller?.file ?? '');
}

/** What the running process or machine has in place of the real world in this call; undefined if there is nothing. */
function substituteFor(what: string): ((...args: never[]) => unknown) | undefined {
  const ofProcess = running()?.substituteFor(what);
  if (ofProcess !== undefined) return ofProcess;
  // Stack traces are slow, and Node needs no other of these functions for itself.
  if (!(what in machineGlobals) || (what === 'timers.setImmediate' && isCalledByNode())) return undefined;
  const machine = armed?.machineInTurn();
  return machine && ((...args) => machineGlobals[what]!(machine, ...args));
}

const machineInTurn = (): GlobalsSource | undefined => armed?.machineInTurn();

const originals = new WeakMap<object, unknown>();

/** The function behind a wrapper. A module that copies a function while it loads needs this, since `installWrappers` may have come first. */
export const originalOf = <F>(wrapper: F): F =>
  typeof wrapper === 'function' ? ((originals.get(wrapper) as F | undefined) ?? wrapper) : wrapper;

/** A wrapper for a function or class: forbidden during a quantum, transparent otherwise. */
function forbid<F extends AnyFunction>(
  original: F,
  what: string,
  { instead, when, forbidsResult, bind, onMachine }: Forbidden,
): F {
  const wrapper = new Proxy(original, {
    apply(target, self, args) {
      if (onMachine !== undefined) {
        const real = () => Reflect.apply(target, self, args);
        const refuse = () => {
          const error = caught(what, instead);
          if (error !== undefined) throw error;
          return real();
        };
        return machineInTurn() === undefined
          ? real()
          : onMachine({ self, args, machineInTurn, originalOf, real, refuse });
      }
      const replacement = armed?.platform?.replacementFor(what);
      if (replacement !== undefined)
        return replacement({ args, real: (...given) => Reflect.apply(target, self, given) });
      if (armed !== undefined && (when === undefined || when(args, false))) {
        const substitute = substituteFor(what);
        if (substitute !== undefined) return Reflect.apply(substitute, self, args);
        const error = caught(what, instead);
        if (error !== undefined) throw error;
      }
      const result = Reflect.apply(target, self, args);
      return forbidsResult ? forbid(result as AnyFunction, `${what}()`, { instead }) : result;
    },
    construct(target, args, newTarget) {
      const replacement = armed?.platform?.replacementFor(`new ${what}`);
      const real = (...given: unknown[]) => Reflect.construct(target, given, newTarget);
      if (replacement !== undefined) return replacement({ args, real }) as object;
      if (armed !== undefined && (when === undefined || when(args, true))) {
        const substitute = substituteFor(`new ${what}`);
        if (substitute !== undefined) return real(...(substitute(...(args as never[])) as unknown[]));
        const error = caught(`new ${what}`, instead);
        if (error !== undefined) throw error;
      }
      const made = Reflect.construct(target, args, newTarget);
      const machine = bind && armed?.machineInTurn();
      if (machine !== undefined) bind!(made, target, machine);
      return made;
    },
  });
  originals.set(wrapper, original);
  return wrapper;
}

/** A property that is replaced during a quantum. */
interface Swap {
  readonly owner: Owner;
  readonly key: string;
  /** Created once, or from the current value at the start of a quantum, so that a test's spy keeps its calls. */
  readonly guarded: PropertyDescriptor | (() => PropertyDescriptor | undefined);
}

function prepareSwaps(): Swap[] {
  const prepared: Swap[] = [];
  const paths = Object.keys(globals).map((path): [string, object] => [path, globalThis]);
  // Node's `FormData` makes its files with the class of the main realm.
  if (!isMainRealm) paths.unshift(['File', mainGlobal]);
  for (const [path, root] of paths) {
    const place = placeOf(path, root);
    const current = place && loadedDescriptor(place.owner, place.key);
    if (place === undefined || current === undefined) continue;
    prepared.push({ ...place, guarded: forbiddenProperty(current, path, globals[path]!) });
  }
  for (const path of allowed) {
    const place = placeOf(path);
    if (place !== undefined)
      prepared.push({ ...place, guarded: () => allowedProperty(path, place.owner[place.key]) });
  }
  return prepared;
}

const allowedProperties = new WeakMap<object, PropertyDescriptor>();

function allowedProperty(path: string, original: unknown): PropertyDescriptor | undefined {
  if (typeof original !== 'function' || originals.has(original)) return undefined;
  if (!allowedProperties.has(original)) {
    const value = new Proxy(original, {
      apply(target, self, args) {
        const real = (...given: unknown[]) => unguarded(() => Reflect.apply(target, self, given));
        const replacement = armed?.platform?.replacementFor(path);
        return replacement === undefined ? real(...args) : replacement({ args, real });
      },
    });
    originals.set(value, original);
    allowedProperties.set(original, { value, writable: true, configurable: true, enumerable: true });
  }
  return allowedProperties.get(original);
}

function forbiddenProperty(
  current: PropertyDescriptor,
  path: string,
  forbidden: Forbidden,
): PropertyDescriptor {
  const { configurable = true, enumerable = true } = current;
  if (typeof current.value === 'function') {
    return { value: forbid(current.value, path, forbidden), writable: true, configurable, enumerable };
  }
  const { get = () => current.value } = current;
  return {
    get(this: unknown) {
      const value = Reflect.apply(get, this, []);
      // `DateTimeFormat.format` is a getter that returns a function.
      if (typeof value === 'function') return forbid(value, path.replace('.prototype.', '().'), forbidden);
      const replacement = armed?.platform?.replacementFor(path);
      if (replacement !== undefined) return replacement({ args: [this], real: () => value });
      const substitute = armed && substituteFor(path);
      if (substitute !== undefined) return substitute(this as never);
      const error = caught(path, forbidden.instead);
      if (error !== undefined) throw error;
      return value;
    },
    configurable,
    enumerable,
  };
}

function placeOf(path: string, root: unknown = globalThis): { owner: Owner; key: string } | undefined {
  const steps = path.split('.');
  const key = steps.pop()!;
  let owner = root;
  for (const step of steps) owner = (owner as Owner | undefined)?.[step];
  return owner === undefined ? undefined : { owner: owner as Owner, key };
}

/** Some globals begin as getters, which replace themselves when they are first read, and would then replace a wrapper. */
function loadedDescriptor(owner: object, key: string): PropertyDescriptor | undefined {
  if (owner === globalThis || owner === mainGlobal) Reflect.get(owner, key);
  return findDescriptor(owner, key);
}

/** The descriptor of an own or inherited property. The search ends before the prototype `end`. */
export function findDescriptor(owner: object, key: string, end?: object): PropertyDescriptor | undefined {
  for (let link = owner; link !== null && link !== end; link = Object.getPrototypeOf(link)) {
    const descriptor = Object.getOwnPropertyDescriptor(link, key);
    if (descriptor !== undefined) return descriptor;
  }
  return undefined;
}

/** Replaces all properties, and returns a function that restores them. */
function swapAll(all: readonly Swap[]): () => void {
  const undo = all.map(swap).reverse();
  return () => {
    for (const step of undo) step();
  };
}

function swap({ owner, key, guarded }: Swap): () => void {
  const before = Object.getOwnPropertyDescriptor(owner, key);
  const descriptor = typeof guarded === 'function' ? guarded() : guarded;
  // Assigning a property is several times as fast as defining it.
  const isPlain = before?.writable === true && descriptor?.writable === true;
  if (isPlain) owner[key] = descriptor.value;
  else if (descriptor !== undefined) Reflect.defineProperty(owner, key, descriptor);
  return () => {
    if (before === undefined) Reflect.deleteProperty(owner, key);
    else if (isPlain && owner[key] === descriptor.value) owner[key] = before.value;
    else Reflect.defineProperty(owner, key, before);
  };
}

interface ModulePlace {
  readonly owner: Owner;
  readonly key: string;
  readonly what: string;
  readonly forbidden: Forbidden;
}

/** The forbidden functions of one of Node's modules. */
function modulePlaces(name: string): ModulePlace[] {
  const module = createRequire(import.meta.url)(`node:${name}`) as Owner;
  const rule = modules[name]!;
  const keys =
    rule.only ??
    Object.keys(module).filter((key) => Object.getOwnPropertyDescriptor(module, key)!.get === undefined);
  const rules = [
    ...Object.entries(members).filter(([path]) => path.startsWith(`${name}.`)),
    // A function that is also a global variable follows the same rule.
    ...keys.map((key) => [`${name}.${key}`, (name === 'timers' && globals[key]) || rule] as const),
  ];
  return rules.flatMap(([path, forbidden]) => {
    const place = forbidden.owner
      ? placeOf(path.split('.').at(-1)!, forbidden.owner)
      : placeOf(path.slice(name.length + 1), module);
    const what = forbidden.name ?? path.replace('/', '.');
    return typeof place?.owner[place.key] === 'function' ? { ...place, what, forbidden } : [];
  });
}

/** Wraps the functions of those of Node's modules that are not wrapped yet. */
function wrapModules(): void {
  const loaded: readonly string[] = Reflect.get(mainProcess, 'moduleLoadList');
  const isLoaded = (name: string) => name === 'process' || loaded.includes(`NativeModule ${name}`);
  const isDue = (name: string) => !modules[name]!.isOnDemand || isLoaded(name);
  const due = Object.keys(modules).filter((name) => !wrappedModules.has(name) && isDue(name));
  if (due.length === 0) return;
  const stale = due.filter((name) => hasFixedImports(name) && isLoaded(name));
  for (const name of due) {
    const undo = modulePlaces(name).map(wrap).reverse();
    wrappedModules.set(name, () => {
      for (const step of undo) step();
    });
  }
  syncBuiltinESMExports();
  unguarded(() => updateFixedImports(stale, isWrapperOf));
}

const isWrapperOf = (wrapper: unknown, value: unknown): boolean =>
  wrapper !== value && originalOf(wrapper) === value;

/** A module with fixed imports stays wrapped, because an import between two runs would keep the real functions. */
function restoreModules(): void {
  for (const [name, restore] of [...wrappedModules].reverse()) {
    if (hasFixedImports(name)) continue;
    restore();
    wrappedModules.delete(name);
  }
  syncBuiltinESMExports();
}

/** Returns a function that puts the original back. */
function wrap({ owner, key, what, forbidden }: ModulePlace): () => void {
  const before = Object.getOwnPropertyDescriptor(owner, key);
  const value = forbid(owner[key] as AnyFunction, what, forbidden);
  Reflect.defineProperty(owner, key, { value, writable: true, ...(!before && { configurable: true }) });
  return () => {
    // If someone has wrapped the function in the meantime, our wrapper stays inside theirs and passes every call
    // through.
    if (owner[key] !== value) return;
    if (before === undefined) Reflect.deleteProperty(owner, key);
    else Reflect.defineProperty(owner, key, before);
  };
}
