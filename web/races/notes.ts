/**
 * Lets each kind of experiment keep what it has learnt from one search to the next. `of(Type)` returns the single instance of that class.
 */
export class Notes {
  readonly #byType = new Map<unknown, unknown>();

  of<T>(Type: new () => T): T {
    if (!this.#byType.has(Type)) this.#byType.set(Type, new Type());
    return this.#byType.get(Type) as T;
  }
}
