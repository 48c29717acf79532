/**
 * Keeps what a process changes in Node's classes, such as `EventEmitter.prototype`, from all others.
 *
 * Comparing all shared objects whenever another process gets its turn would take too long. So they are compared once per quantum of
 * events. An object that has changed is *contested* from then on, and the run starts again. Changes to contested objects are
 * taken out when their process ends a turn, and put back when it begins the next.
 */

import { isPrimitive } from '../../../check/plain.ts';
import { restartRun } from '../../../sandbox/guards/restart.ts';
import { afterQuantum } from '../../../sandbox/guards/running.ts';
import { isIntrinsic } from './intrinsics.ts';

/** The properties that differ; undefined for a deleted one. */
type Changes = Map<PropertyKey, PropertyDescriptor | undefined>;

interface Watched {
  /** Makes the present state the one to compare with. */
  accept(): void;
  /** Undoes all changes, and returns a function that makes them again; undefined if there were none. */
  undo(): (() => void) | undefined;
}

const objects = new WeakSet<object>();
const uncontested = new Set<Watched>();
const contested = new Set<Watched>();
let isInQuantum = false;
/** Whether a process has started since shared objects were last accepted as they were. */
let hasNewProcess = false;

/** How deep objects are watched: classes, their static members, and the members of these members. */
const depthMax = 3;

/** Watches an object that all processes get, and what it contains. */
export function watch(value: unknown, depth = depthMax): void {
  if (isPrimitive(value) || objects.has(value as object) || isIntrinsic(value as object)) return;
  const object = value as object;
  if (ArrayBuffer.isView(object)) return;
  objects.add(object);
  if (!Object.isFrozen(object)) uncontested.add(new WatchedObject(object));
  watch(Reflect.getPrototypeOf(object), depth);
  // Most functions are no classes, and nothing uses their prototypes.
  if (typeof object === 'function' && /^[A-Z]/.test(object.name)) watch(object.prototype, 0);
  if (depth === 0) return;
  for (const key of Object.keys(object))
    watch(Object.getOwnPropertyDescriptor(object, key)?.value, depth - 1);
}

/** Watches a setting that Node keeps in a variable. That is cheap enough for every turn. */
export function watchSetting<T>(get: () => T, set: (value: T) => void): void {
  let usual = get();
  contested.add({
    accept() {
      usual = get();
    },
    undo() {
      const current = get();
      if (current === usual) return undefined;
      set(usual);
      return () => set(current);
    },
  });
}

/** What one process has changed in shared objects. */
export class OwnChanges {
  #redo: (() => void)[] = [];

  constructor() {
    hasNewProcess = true;
  }

  enter(): void {
    if (!isInQuantum) beginQuantum();
    for (const redo of this.#redo) redo();
  }

  leave(): void {
    if (this.#redo.length > 0) this.#redo = [];
    for (const watched of contested) {
      const redo = watched.undo();
      if (redo !== undefined) this.#redo.push(redo);
    }
  }
}

function beginQuantum(): void {
  isInQuantum = true;
  // Between runs, a test runner may have changed something.
  if (hasNewProcess) for (const watched of [...uncontested, ...contested]) watched.accept();
  afterQuantum(() => {
    isInQuantum = false;
    hasNewProcess = false;
    const changed = [...uncontested].filter((watched) => watched.undo() !== undefined);
    for (const watched of changed) {
      uncontested.delete(watched);
      contested.add(watched);
    }
    if (changed.length > 0) restartRun(() => {});
  });
}

const accessor = Symbol('a getter or setter');

class WatchedObject implements Watched {
  readonly #object: object;
  readonly #usual: Changes = new Map();
  /** The keys and values of `#usual`, as lists that are quick to compare. */
  #keys: PropertyKey[] = [];
  #values: unknown[] = [];

  constructor(object: object) {
    this.#object = object;
    this.accept();
  }

  accept(): void {
    const changes = this.#changes();
    if (changes === undefined) return;
    for (const [key, descriptor] of changes) {
      if (descriptor === undefined) this.#usual.delete(key);
      else this.#usual.set(key, descriptor);
    }
    this.#keys = [...this.#usual.keys()];
    this.#values = [...this.#usual.values()].map((descriptor) =>
      'value' in descriptor! ? descriptor.value : accessor,
    );
  }

  undo(): (() => void) | undefined {
    const changes = this.#changes();
    if (changes === undefined) return undefined;
    for (const key of changes.keys()) this.#put(key, this.#usual.get(key));
    return () => {
      for (const [key, descriptor] of changes) this.#put(key, descriptor);
    };
  }

  #isUnchanged(): boolean {
    const [object, keys, values] = [this.#object as Record<PropertyKey, unknown>, this.#keys, this.#values];
    if (Reflect.ownKeys(object).length !== keys.length) return false;
    try {
      for (let at = 0; at < keys.length; at++) {
        const key = keys[at]!;
        if (values[at] !== accessor) {
          if (object[key] !== values[at]) return false;
        } else if (Reflect.getOwnPropertyDescriptor(object, key)?.get !== this.#usual.get(key)!.get)
          return false;
      }
      return true;
    } catch {
      // A value has become a getter.
      return false;
    }
  }

  #changes(): Changes | undefined {
    if (this.#isUnchanged()) return undefined;
    let changes: Changes | undefined;
    let kept = 0;
    for (const key of Reflect.ownKeys(this.#object)) {
      const [now, usual] = [Reflect.getOwnPropertyDescriptor(this.#object, key)!, this.#usual.get(key)];
      if (usual !== undefined) kept += 1;
      if (usual && Object.is(now.value, usual.value) && now.get === usual.get && now.set === usual.set)
        continue;
      changes ??= new Map();
      changes.set(key, now);
    }
    if (kept === this.#usual.size) return changes;
    changes ??= new Map();
    for (const key of this.#usual.keys()) if (!Object.hasOwn(this.#object, key)) changes.set(key, undefined);
    return changes;
  }

  #put(key: PropertyKey, descriptor: PropertyDescriptor | undefined): void {
    if (descriptor === undefined) Reflect.deleteProperty(this.#object, key);
    else Reflect.defineProperty(this.#object, key, descriptor);
  }
}

/**
 * Lets a process define only configurable properties on shared objects, because a permanent property could not be
 * removed again.
 */
export function keepReversible({ Object: realmObject, Reflect: reflect }: typeof globalThis): void {
  const { defineProperty, defineProperties, freeze } = realmObject;
  const define = reflect.defineProperty;
  const loose = (target: object, key: PropertyKey, descriptor: PropertyDescriptor): PropertyDescriptor =>
    objects.has(target) && Reflect.getOwnPropertyDescriptor(target, key)?.configurable !== false
      ? { ...descriptor, configurable: true }
      : descriptor;
  Object.assign(realmObject, {
    defineProperty: (target, key, descriptor) =>
      defineProperty(target, key, loose(target as object, key, descriptor)),
    defineProperties(target, all) {
      if (!objects.has(target as object)) return defineProperties(target, all);
      for (const key of Reflect.ownKeys(all)) realmObject.defineProperty(target, key, all[key]!);
      return target;
    },
    freeze: (target: object) => (objects.has(target) ? target : freeze(target)),
  } satisfies Partial<Record<keyof ObjectConstructor, unknown>> &
    Pick<ObjectConstructor, 'defineProperty' | 'defineProperties'>);
  reflect.defineProperty = (target, key, descriptor) => define(target, key, loose(target, key, descriptor));
}
