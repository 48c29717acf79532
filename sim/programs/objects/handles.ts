/** Handles stand for objects and functions on another machine. Their properties are read directly, and their methods run on that machine. */
import { propertiesOf } from '../../check/plain.ts';
import { CrashedBeforeRead } from './crashed.ts';
import type { ObjectMachine, RunningObject } from './running-object.ts';
import { hasMethods, type Referrer } from './values.ts';

// biome-ignore lint/suspicious/noExplicitAny: these are the objects of the user
type Anything = any;

/** Where a handle leads. */
export interface HandleTarget {
  readonly owner: ObjectMachine;
  /** The properties to follow. For a function, the object before the last of them is its `this`. */
  readonly path: readonly (string | symbol)[];
  /** Where they begin, if not at the object that the machine has built last. Such a handle ends with that boot. */
  readonly origin?: { readonly running: RunningObject; readonly value: object };
}

export const methodName = ({ path }: HandleTarget): string => String(path.at(-1) ?? 'callback');

/** What a target leads to, given the object that its machine has built. */
export const resolveTarget = ({ path, origin }: HandleTarget, object: unknown): Anything =>
  path.reduce((parent: Anything, key) => parent?.[key], origin?.value ?? object);

/** Calls the function to which a target leads. */
export function invoke(target: HandleTarget, object: unknown, args: readonly unknown[]): unknown {
  const { path } = target;
  const parent =
    path.length === 0 ? undefined : resolveTarget({ ...target, path: path.slice(0, -1) }, object);
  return Reflect.apply(resolveTarget(target, object), parent, args);
}

/** Reads a property as its machine would, so that a getter sees the clock of that machine. */
function asOwner({ ready }: ObjectMachine, read: () => Anything): Anything {
  if (ready === undefined) return read();
  const { world, incarnation } = ready;
  const { actor } = world;
  world.actor = incarnation;
  try {
    return read();
  } finally {
    world.actor = actor;
  }
}

interface HandleUser {
  call(target: HandleTarget, args: unknown[]): Promise<unknown>;
  /** The machine whose code is running; undefined for the test. */
  current(): ObjectMachine | undefined;
}

export class Handles {
  readonly #user: HandleUser;
  readonly #targets = new WeakMap<object, HandleTarget>();
  /** A value keeps its handle, so that a listener can be removed again. */
  readonly #known = new WeakMap<object, object>();

  constructor(user: HandleUser) {
    this.#user = user;
  }

  targetOf(value: unknown): HandleTarget | undefined {
    return this.#targets.get(value as object);
  }

  /** The handle of the object that a machine builds, at whichever boot. */
  of(owner: ObjectMachine): object {
    return this.#create({ owner, path: [] });
  }

  /** A result as the caller gets it: a handle if it has methods, and otherwise undefined. */
  forResult(running: RunningObject, value: unknown): object | undefined {
    if (this.#targets.has(value as object)) return value as object;
    return hasMethods(value) ? this.#forValue(running, value) : undefined;
  }

  /** How the functions and handles in a message get from one machine to another. A handle that comes home is the object itself again. */
  referrer(sender: RunningObject, receiver: ObjectMachine): Referrer {
    return (value, parent) => {
      if (this.#targets.has(value)) return this.atHome(value, receiver) as object;
      return typeof value === 'function' ? this.#forValue(sender, value, parent) : undefined;
    };
  }

  /** The object itself for a handle that leads to this machine, and otherwise the value as it is. */
  atHome(value: unknown, owner: ObjectMachine): unknown {
    const target = this.targetOf(value);
    const { ready } = owner;
    const isAtHome =
      target?.owner === owner && ready !== undefined && (target.origin?.running ?? ready) === ready;
    // A method needs its `this`, which its handle knows.
    return isAtHome && (typeof value !== 'function' || target.path.length === 0)
      ? resolveTarget(target, ready.object)
      : value;
  }

  /** @param parent the object of which a function is a field */
  #forValue(running: RunningObject, value: object, parent?: unknown): object {
    const known = this.#known.get(value);
    if (known !== undefined && this.targetOf(known)!.origin!.running === running) return known;
    const key =
      parent === undefined
        ? undefined
        : Object.keys(parent as object).find((each) => (parent as Anything)[each] === value);
    const [start, path] = key === undefined ? [value, []] : [parent as object, [key]];
    const handle = this.#create({ owner: running.owner, path, origin: { running, value: start } });
    this.#known.set(value, handle);
    return handle;
  }

  #create(target: HandleTarget): object {
    const sample = resolveTarget(target, target.owner.sample);
    const handle =
      typeof sample === 'function' ? this.#function(target, sample.length) : this.#object(target);
    this.#targets.set(handle, target);
    return handle;
  }

  #function(target: HandleTarget, length: number): object {
    const handle = (...args: unknown[]) => this.#user.call(target, args);
    return length === 0 ? handle : Object.defineProperty(handle, 'length', { value: length });
  }

  /** `for await` cannot wait for the iterator itself, so each step does. */
  #iterator(target: HandleTarget): object {
    const remote: Promise<Anything> = this.#user.call(target, []);
    const step = (name: string) => async (value?: unknown) =>
      (await remote)[name]?.(value) ?? { done: true, value };
    return { next: step('next'), return: step('return') };
  }

  #object(target: HandleTarget): object {
    const { owner, path, origin } = target;
    const object = (): Anything => propertiesOf(resolveTarget(target, owner.sample));
    /** The handles of its methods, and what other machines have assigned to it. That must not reach the object without a message. */
    const known = new Map<string | symbol, unknown>();
    const get = (key: string | symbol): unknown => {
      // Otherwise `await` would take the handle for a promise.
      if (key === 'then') return undefined;
      if (known.has(key)) return known.get(key);
      const value = asOwner(owner, () => object()[key]);
      if (key === 'constructor' || value === undefined) return value;
      if (key === Symbol.asyncIterator) return () => this.#iterator({ ...target, path: [...path, key] });
      if (typeof key === 'symbol') return typeof value === 'function' ? value.bind(object()) : value;
      if (this.#targets.has(value)) return value;
      if (!hasMethods(value)) {
        if (origin === undefined && owner.ready === undefined && this.#user.current() === undefined)
          throw new CrashedBeforeRead(`${owner.machine.id} is down, so it has no ${key}`);
        return value;
      }
      if (typeof value !== 'function') return this.#create({ ...target, path: [...path, key] });
      return known.set(key, this.#create({ ...target, path: [...path, key] })).get(key);
    };
    const set = (key: string | symbol, value: unknown): boolean => {
      if ((this.#user.current() ?? owner) !== owner) return known.set(key, value).has(key);
      known.delete(key);
      return Reflect.set(object(), key, value);
    };
    return new Proxy(
      {},
      {
        get: (_, key) => get(key),
        set: (_, key, value) => set(key, value),
        has: (_, key) => key in object(),
        getPrototypeOf: () => Object.getPrototypeOf(object()),
        ownKeys: () => Object.keys(object()),
        getOwnPropertyDescriptor: (_, key) =>
          Object.hasOwn(object(), key)
            ? { value: get(key), enumerable: true, configurable: true, writable: true }
            : undefined,
      },
    );
  }
}
