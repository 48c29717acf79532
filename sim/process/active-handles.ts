/** What keeps a process running. As in Node, it ends when nothing of this is left. */
export class ActiveHandles {
  /** How many referenced timers, servers and connections are active, and how many operations are under way. */
  count = 0;
}

/** A timer, server or connection. While it is active, it keeps its process running, unless `unref` was called. */
export class Handle {
  readonly #activeHandles: ActiveHandles;
  #isActive = false;
  #isReferenced = true;

  constructor(activeHandles: ActiveHandles) {
    this.#activeHandles = activeHandles;
  }

  setActive(isActive: boolean): void {
    if (this.#isActive === isActive) return;
    this.#isActive = isActive;
    if (this.#isReferenced) this.#activeHandles.count += isActive ? 1 : -1;
  }

  ref(): this {
    if (!this.#isReferenced && this.#isActive) this.#activeHandles.count += 1;
    this.#isReferenced = true;
    return this;
  }

  unref(): this {
    if (this.#isReferenced && this.#isActive) this.#activeHandles.count -= 1;
    this.#isReferenced = false;
    return this;
  }

  hasRef(): boolean {
    return this.#isReferenced;
  }
}
