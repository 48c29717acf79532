import { type Horizon, isAfter, type Position, parseId, start } from './ids.ts';

/** The outcomes of the latest transactions of a machine, for clients that ask again. */
export class Outcomes<T> {
  readonly #latest = new Map<string, T>();
  readonly #countMax: number;
  #forgottenUpTo: Position = start;

  constructor(countMax: number) {
    this.#countMax = countMax;
  }

  get latest(): ReadonlyMap<string, T> {
    return this.#latest;
  }

  /** No outcome of a transaction after this position has been forgotten. */
  get forgottenUpTo(): Position {
    return this.#forgottenUpTo;
  }

  /** Adds an outcome, and forgets the oldest if there are too many. */
  add(transaction: string, outcome: T): void {
    this.#latest.set(transaction, outcome);
    if (this.#latest.size <= this.#countMax) return;
    const [oldest] = this.#latest.keys();
    this.#latest.delete(oldest!);
    const id = parseId(oldest!);
    if (id !== null) this.forgetUpTo(id);
  }

  forgetUpTo({ incarnation, number }: Position): void {
    if (isAfter({ incarnation, number }, this.#forgottenUpTo)) this.#forgottenUpTo = { incarnation, number };
  }

  of(transaction: string): T | undefined {
    return this.#latest.get(transaction);
  }

  /** Whether the transaction may have had an outcome that has been forgotten. */
  isForgotten(transaction: string): boolean {
    const id = parseId(transaction);
    return id !== null && !this.#latest.has(transaction) && !isAfter(id, this.#forgottenUpTo);
  }

  /** @param open the transactions of this machine that are not finished */
  horizon(open: Iterable<string>): Horizon {
    const position = this.#forgottenUpTo;
    const isBefore = (transaction: string) => {
      const id = parseId(transaction);
      return id !== null && !isAfter(id, position);
    };
    return { ...position, open: [...new Set(open)].filter(isBefore) };
  }
}
