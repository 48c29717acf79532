/**
 * Makes two realms look like one. Each process has its own `Object`, `Error`, `Promise` and so on, while Node's modules use those
 * of the main realm. Programs must not notice: not with `instanceof`, not when they test for plain objects, and not in deep
 * comparisons.
 */
import { types } from 'node:util';
import { mainGlobal } from '../../../sandbox/guards/main-realm.ts';
import { nodeInternals, type Untyped } from '../../../sandbox/modules/node-internals.ts';

export type Global = typeof globalThis;

const errors = [
  'Error',
  'TypeError',
  'RangeError',
  'SyntaxError',
  'ReferenceError',
  'URIError',
  'EvalError',
  'AggregateError',
];
const arrays = [
  'Int8',
  'Uint8',
  'Uint8Clamped',
  'Int16',
  'Uint16',
  'Int32',
  'Uint32',
  'Float32',
  'Float64',
  'BigInt64',
  'BigUint64',
];

/** The classes whose instances pass between realms. */
const classes = [
  ...['Object', 'Function', 'Array', 'Promise', 'Date', 'RegExp', 'Map', 'Set', 'WeakMap', 'WeakSet'],
  ...['ArrayBuffer', 'SharedArrayBuffer', 'DataView', ...arrays.map((name) => `${name}Array`), ...errors],
  // The times of files.
  'Temporal.Instant',
];

type Class = { readonly prototype: object };
const classIn = (global: object, name: string): Class =>
  name.split('.').reduce<Untyped>((owner, key) => owner[key], global);

/** The name of the class, by its prototype in any realm. */
const names = new WeakMap<object, string>();
const { getPrototypeOf, setPrototypeOf } = Reflect;
const ordinary = Function.prototype[Symbol.hasInstance];
const isObject = (value: unknown): value is object =>
  (typeof value === 'object' && value !== null) || typeof value === 'function';

/** Implements `instanceof` across realms. Subclasses inherit this method, and get the ordinary answer. */
function hasInstance(this: Class, value: unknown): boolean {
  if (ordinary.call(this, value)) return true;
  const name = isObject(value) ? names.get(this.prototype) : undefined;
  if (name === undefined) return false;
  for (let link = getPrototypeOf(value as object); link !== null; link = getPrototypeOf(link)) {
    if (names.get(link) === name) return true;
  }
  return false;
}

/** From now on, `instanceof` accepts instances of this realm in all joined ones, and the other way round. */
function join(global: Global): void {
  if (names.has(global.Object.prototype)) return;
  for (const name of classes) {
    const realmClass = classIn(global, name);
    names.set(realmClass.prototype, name);
    // The other errors inherit from `Error`.
    if (name !== 'Error' && errors.includes(name)) continue;
    Reflect.defineProperty(realmClass, Symbol.hasInstance, {
      value: hasInstance,
      configurable: true,
      writable: true,
    });
  }
}

export const isIntrinsic = (value: object): boolean =>
  names.has(value) || (typeof value === 'function' && names.has(value.prototype));

/** The intrinsics of one process. */
export class Intrinsics {
  readonly #prototypes: ReadonlyMap<string, object>;
  readonly #constructors: readonly unknown[];

  /** @param global that of a new context */
  constructor(global: Global) {
    if (!names.has(mainGlobal.Object.prototype)) disguiseNodeErrors();
    for (const realmGlobal of [mainGlobal, globalThis, global]) join(realmGlobal);
    this.#prototypes = new Map(classes.map((name) => [name, classIn(global, name).prototype]));
    this.#constructors = disguised.map(({ name }) => classIn(global, name));
    for (const owner of [global.Object, global.Reflect]) {
      const original = owner.getPrototypeOf;
      owner.getPrototypeOf = {
        getPrototypeOf: (value: object) => this.#counterpartOf(original(value)),
      }.getPrototypeOf;
    }
  }

  /** While the process runs, `value.constructor === Object` is true for Node's objects, too. */
  enter(): void {
    for (let at = 0; at < disguised.length; at++)
      disguised[at]!.prototype.constructor = this.#constructors[at];
  }

  leave(): void {
    for (const { prototype, original } of disguised) prototype.constructor = original;
  }

  /** Makes data that Node has just created, and that nothing else refers to, data of this process. */
  adopt<T>(value: T): T {
    this.#move([value], []);
    return value;
  }

  /** Runs a comparison while everything in its operands belongs to one realm. */
  comparing<T>(operands: readonly unknown[], compare: () => T): T {
    const moved: [object, object][] = [];
    this.#move(operands, moved);
    try {
      return compare();
    } finally {
      for (const [value, prototype] of moved) setPrototypeOf(value, prototype);
    }
  }

  #counterpartOf(prototype: object | null): object | null {
    const name = prototype === null ? undefined : names.get(prototype);
    return name === undefined ? prototype : this.#prototypes.get(name)!;
  }

  /** @param moved receives each object that got another prototype, with its former one */
  #move(roots: readonly unknown[], moved: [object, object][]): void {
    const found = new Set(roots);
    const add = (value: unknown) => typeof value === 'object' && found.add(value);
    for (const value of found) {
      if (typeof value !== 'object' || value === null || types.isProxy(value) || names.has(value)) continue;
      const prototype = getPrototypeOf(value);
      const counterpart = this.#counterpartOf(prototype);
      if (counterpart !== prototype && setPrototypeOf(value, counterpart)) moved.push([value, prototype!]);
      if (ArrayBuffer.isView(value)) continue;
      if (types.isMap(value)) Map.prototype.forEach.call(value, (item, key) => [item, key].forEach(add));
      if (types.isSet(value)) Set.prototype.forEach.call(value, add);
      for (const key of Reflect.ownKeys(value))
        if (key !== 'stack') add(Object.getOwnPropertyDescriptor(value, key)?.value);
    }
  }
}

/**
 * The classes that are disguised as those of the running process. Arrays and promises are not: V8 would give up its
 * fast paths for them, in all realms.
 */
const disguised = ['Object', 'Function', 'Error', 'TypeError', 'RangeError'].map((name) => {
  const original: unknown = classIn(mainGlobal, name);
  return { name, original, prototype: classIn(mainGlobal, name).prototype as { constructor: unknown } };
});

/** The classes of Node's errors name their base class as their `constructor`. From now on, they name its disguise. */
function disguiseNodeErrors(): void {
  const { codes } = nodeInternals().require('internal/errors');
  for (const { prototype } of Object.values<Untyped>(codes).flatMap((errorClass) => [
    errorClass,
    ...Object.values(errorClass),
  ])) {
    if (Object.getOwnPropertyDescriptor(prototype ?? {}, 'constructor')?.get === undefined) continue;
    const base = prototype.constructor.prototype;
    Reflect.defineProperty(prototype, 'constructor', { get: () => base.constructor });
  }
}
