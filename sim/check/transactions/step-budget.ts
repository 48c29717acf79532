/**
 * A budget of steps: visiting a node or an edge is one. It counts work, not time, so that verdicts are reproducible.
 */
export class StepBudget {
  readonly limit: number;
  #spent = 0;
  #isExhausted = false;

  constructor(limit: number) {
    this.limit = limit;
  }

  get spent(): number {
    return this.#spent;
  }

  /** Whether some work could not be afforded. */
  get isExhausted(): boolean {
    return this.#isExhausted;
  }

  /** Spends the steps if enough are left, and returns whether it did. */
  afford(steps: number): boolean {
    if (this.#spent + steps > this.limit) {
      this.#isExhausted = true;
      return false;
    }
    this.#spent += steps;
    return true;
  }
}
