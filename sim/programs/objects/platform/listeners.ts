/**
 * Removes the listeners of a machine when it crashes, or its run is over. An emitter that outlives it, such as `process` or one in a module,
 * would otherwise keep calling them.
 */
import { EventEmitter } from 'node:events';
import type { Incarnation } from '../../../engine/world/machines/incarnation.ts';

type Method = (this: object, ...args: unknown[]) => unknown;
type Prototype = Record<string, Method>;

const [emitters, targets] = [EventEmitter.prototype, EventTarget.prototype] as unknown as [
  Prototype,
  Prototype,
];

/** The methods that add a listener, and those that take the same arguments to remove it. `once` calls one of them. */
const methods: readonly [Prototype, add: string, remove: string][] = [
  [emitters, 'on', 'removeListener'],
  [emitters, 'addListener', 'removeListener'],
  [emitters, 'prependListener', 'removeListener'],
  [targets, 'addEventListener', 'removeEventListener'],
];

export class MachineListeners {
  readonly #removals = new Map<Incarnation, (() => void)[]>();
  readonly #current: () => Incarnation | undefined;

  /** @param current returns the machine whose code is running, if it is that of an object */
  constructor(current: () => Incarnation | undefined) {
    this.#current = current;
  }

  /** Notes who adds a listener, until the returned function is called. */
  follow(): () => void {
    const note = this.#note.bind(this);
    const restore = methods.map(([prototype, add, remove]) => {
      const original = prototype[add]!;
      prototype[add] = function (...args) {
        const result = original.apply(this, args);
        note(() => prototype[remove]!.apply(this, args));
        return result;
      };
      return () => Object.assign(prototype, { [add]: original });
    });
    return () => {
      for (const step of restore) step();
    };
  }

  /** To be called when the run is over. */
  release(): void {
    for (const owner of this.#removals.keys()) this.#removeAll(owner);
  }

  #note(removal: () => void): void {
    const owner = this.#current();
    if (owner === undefined) return;
    if (!this.#removals.has(owner)) {
      this.#removals.set(owner, []);
      owner.endTasks.push(() => this.#removeAll(owner));
    }
    this.#removals.get(owner)!.push(removal);
  }

  #removeAll(owner: Incarnation): void {
    for (const removal of this.#removals.get(owner)!.splice(0)) removal();
  }
}
