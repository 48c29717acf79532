/** The `storage` of a machine: a `Map` whose changes are durable at once. A crash can come between any two of them. */
import type { RunningObject } from './running-object.ts';
import { copy, shown } from './values.ts';

export class DurableMap extends Map<unknown, unknown> {
  readonly #running: RunningObject;

  constructor(running: RunningObject) {
    super();
    this.#running = running;
    for (const [key, value] of running.owner.stored) super.set(key, copy(value));
  }

  /** Stores a copy, so changing the value afterwards has no effect on what survives a crash. */
  override set(key: unknown, value: unknown): this {
    const kept = copy(value);
    this.#change('stored', { key, value }, (stored) => stored.set(key, kept));
    return super.set(key, copy(kept));
  }

  override delete(key: unknown): boolean {
    if (this.has(key)) this.#change('deleted', { key }, (stored) => stored.delete(key));
    return super.delete(key);
  }

  override clear(): void {
    this.#change('cleared its storage', {}, (stored) => stored.clear());
    super.clear();
  }

  #change(event: string, detail: object, change: (stored: Map<unknown, unknown>) => void): void {
    const running = this.#running;
    if (!running.mayAct('storage', 'store')) return;
    change(running.owner.stored);
    running.host.log(event, running.world.observers.isTraced ? (shown(detail) as object) : undefined);
  }
}
