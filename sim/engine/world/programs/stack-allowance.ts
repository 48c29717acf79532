/** How many stack traces a recorded run may take, to tell which lines of a program have acted. They can double the time of a run. */

/**
 * Enough for a shrunk run. The later statements and responses of a long one go without their lines. To keep the last stacks instead, as
 * `CodeLines` does, a run would have to take all of them, and that is what costs the time.
 */
const sparingMax = 2_000;

export class StackAllowance {
  #left = Number.POSITIVE_INFINITY;

  /** Whether each promise gets a stack, too. Only that reveals the lines behind the queries and hangs of an application. */
  get coversPromises(): boolean {
    return this.#left === Number.POSITIVE_INFINITY;
  }

  /** For a cluster, whose runs are long, and are explained by their messages. */
  beSparing(): void {
    this.#left = sparingMax;
  }

  /** Whether another stack may be taken. If so, it is counted. */
  take(): boolean {
    return this.#left-- > 0;
  }
}
