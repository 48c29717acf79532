import { endOf, type Operation } from '../../history.ts';

/** An operation that returned before one was called that must come earlier. */
export interface Reversed {
  readonly later: Operation;
  readonly earlier: Operation;
}

/**
 * Operations whose answers put them on levels: those of a higher level come later, and those of one level may come in
 * any order. They have a linearization exactly if none returned before an operation of a lower level was called,
 * since real time decides within a level.
 */
export class OperationLevels {
  /** The operation that was called last, of the lower levels and of all so far. */
  #latestBelow: Operation | undefined;
  #latest: Operation | undefined;

  /** Starts the next level. */
  next(): void {
    this.#latestBelow = this.#latest;
  }

  /** Adds an operation to the current level, and returns what it contradicts. */
  add(operation: Operation): Reversed | undefined {
    if (this.#latest === undefined || operation.call > this.#latest.call) this.#latest = operation;
    return this.conflict(operation);
  }

  /** What contradicts an operation on the current level or a higher one; undefined if nothing does. */
  conflict(operation: Operation): Reversed | undefined {
    const earlier = this.#latestBelow;
    return earlier !== undefined && endOf(operation) < earlier.call
      ? { later: operation, earlier }
      : undefined;
  }
}
