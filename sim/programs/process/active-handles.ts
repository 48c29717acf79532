/** Tracks what keeps a thread running, besides its timers. As in Node, the thread ends when no such handle is left. */
export class ActiveHandles {
  /** How many referenced servers and connections are active, and how many operations are under way. */
  count = 0;
  readonly #counts = new Map<string, number>();

  add(name: string, count: 1 | -1): void {
    this.count += count;
    this.#counts.set(name, (this.#counts.get(name) ?? 0) + count);
  }

  /** Returns one name for each active handle. */
  names(): string[] {
    return [...this.#counts].flatMap(([name, length]) => Array.from({ length }, () => name));
  }
}

/** A server, connection or operation. While it is active, it keeps its thread running, unless `unref` was called. */
export class Handle {
  readonly #activeHandles: ActiveHandles;
  readonly #name: string;
  #isActive = false;
  #isReferenced = true;

  constructor(activeHandles: ActiveHandles, name = 'TCPSocketWrap') {
    this.#activeHandles = activeHandles;
    this.#name = name;
  }

  setActive(isActive: boolean): void {
    if (this.#isActive === isActive) return;
    this.#isActive = isActive;
    if (this.#isReferenced) this.#activeHandles.add(this.#name, isActive ? 1 : -1);
  }

  ref(): this {
    if (!this.#isReferenced && this.#isActive) this.#activeHandles.add(this.#name, 1);
    this.#isReferenced = true;
    return this;
  }

  unref(): this {
    if (this.#isReferenced && this.#isActive) this.#activeHandles.add(this.#name, -1);
    this.#isReferenced = false;
    return this;
  }

  hasRef(): boolean {
    return this.#isReferenced;
  }
}
