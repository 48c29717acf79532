/** Removes the listeners of a machine when it crashes. An emitter that outlives it, such as `process`, would otherwise keep calling them. */
import { EventEmitter } from 'node:events';
import type { Incarnation } from '../../../engine/world/machines/incarnation.ts';

type Add = (this: EventEmitter, event: string, listener: () => void) => EventEmitter;

const prototype = EventEmitter.prototype as unknown as Record<string, Add>;
/** `once` calls the first of these, and `prependOnceListener` the last. */
const methods = ['on', 'addListener', 'prependListener'];

export class MachineListeners {
  readonly #added = new Map<Incarnation, [EventEmitter, string, () => void][]>();
  readonly #current: () => Incarnation | undefined;

  /** @param current returns the machine whose code is running, if it is that of an object */
  constructor(current: () => Incarnation | undefined) {
    this.#current = current;
  }

  /** Notes who adds a listener, until the returned function is called. */
  follow(): () => void {
    const originals = methods.map((name) => prototype[name]!);
    const note = this.#note.bind(this);
    for (const [at, name] of methods.entries())
      prototype[name] = function (event, listener) {
        note(this, event, listener);
        return originals[at]!.call(this, event, listener);
      };
    return () => {
      for (const [at, name] of methods.entries()) prototype[name] = originals[at]!;
    };
  }

  /** To be called when the run is over. Its objects go with it, so only `process` needs to forget them. */
  release(): void {
    for (const [emitter, event, listener] of [...this.#added.values()].flat())
      if (emitter === process) emitter.removeListener(event, listener);
  }

  #note(emitter: EventEmitter, event: string, listener: () => void): void {
    const owner = this.#current();
    if (owner === undefined) return;
    if (!this.#added.has(owner)) {
      this.#added.set(owner, []);
      owner.endTasks.push(() => {
        for (const [each, name, added] of this.#added.get(owner)!)
          EventEmitter.prototype.removeListener.call(each, name, added);
      });
    }
    this.#added.get(owner)!.push([emitter, event, listener]);
  }
}
