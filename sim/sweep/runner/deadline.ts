/** A limit of real time for a whole command: its sweeps, and the shrinking of their failures. */

/** Sweeps leave at most this part of the time for their failures. */
const reservedPartMax = 0.25;
/** Sweeps always leave this part of the time, to stop in good order and to report what they have found. */
const reportPart = 0.05;
const reportMsMax = 15_000;
/** What is left for each scenario that fails. Shrinking never takes longer by default. */
const reservedMsEach = 120_000;

export class Deadline {
  /** Is aborted when the time is up. It is kept here because `AbortSignal.any` does not protect it from the garbage collector. */
  readonly end: AbortSignal;
  readonly #budgetMs: number;
  readonly #endMs: number;
  readonly #failed = new Set<unknown>();
  readonly #sweeps = new AbortController();

  constructor(budgetMs: number) {
    this.end = AbortSignal.timeout(Math.ceil(budgetMs));
    this.#budgetMs = budgetMs;
    this.#endMs = performance.now() + budgetMs;
    this.#reserve(Math.min(reportMsMax, budgetMs * reportPart));
  }

  get leftMs(): number {
    return Math.max(0, Math.floor(this.#endMs - performance.now()));
  }

  /** Is aborted when the rest of the time is needed for failures. */
  get endOfSweeps(): AbortSignal {
    return this.#sweeps.signal;
  }

  /** Sets time aside to shrink the failure of a scenario. */
  reserveFor(scenario: unknown): void {
    if (this.#failed.has(scenario)) return;
    this.#failed.add(scenario);
    this.#reserve(Math.min(this.#failed.size * reservedMsEach, this.#budgetMs * reservedPartMax));
  }

  #reserve(reservedMs: number): void {
    setTimeout(() => this.#sweeps.abort(), Math.max(0, this.leftMs - reservedMs)).unref();
  }
}
