/** Keeps what a kind of experiment has learnt in one item for the next ones. Each class of notes has one instance. */
export class Notes {
  readonly #byType = new Map<unknown, unknown>();

  of<T>(Type: new () => T): T {
    if (!this.#byType.has(Type)) this.#byType.set(Type, new Type());
    return this.#byType.get(Type) as T;
  }
}
