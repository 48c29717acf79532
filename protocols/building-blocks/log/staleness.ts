/** How old the copy of a server may be, for reads with bounded staleness at followers (thesis §6.4) and for the lag of secondaries. */
export class Staleness {
  /** The copy has everything that was written before this `elapsed` time. */
  #sinceMs = Number.NEGATIVE_INFINITY;
  /** The same will hold for a later time once the copy has reached `index`. */
  #next: { readonly index: number; readonly sinceMs: number } | undefined;

  /** @param index nothing that was written before `sinceMs` has a greater one */
  learn(index: number, sinceMs: number): void {
    // Under load, a later index would always be out of reach.
    this.#next ??= { index, sinceMs };
  }

  /** Whether a copy that has reached `index` has everything that was written before an `elapsed` time. */
  includes(timeMs: number, index: number): boolean {
    return this.sinceMs(index) >= timeMs;
  }

  /** A copy that has reached `index` has everything that was written before this `elapsed` time. */
  sinceMs(index: number): number {
    if (this.#next !== undefined && index >= this.#next.index) {
      this.#sinceMs = this.#next.sinceMs;
      this.#next = undefined;
    }
    return this.#sinceMs;
  }
}
