/** Limits the work of shrinking. */
import type { Outcome } from '../../run/outcome.ts';

/**
 * Limits for all runs together. If runs and events end the search, its result depends only on the scenario, the seed and
 * the code. The limit of real time is a last resort.
 */
export interface ShrinkBudget {
  readonly runs: number;
  /** Events of the loop. */
  readonly events: number;
  /** Real milliseconds. */
  readonly wallMs: number;
}

export const shrinkBudgetDefault: ShrinkBudget = { runs: 10_000, events: 10_000_000, wallMs: 120_000 };

export class Spending {
  runs = 0;
  /** Whether real time ended the search, or a part of it. */
  ranOutOfTime = false;
  readonly #budget: ShrinkBudget;
  readonly #nowMs: () => number;
  readonly #isStopped: () => boolean;
  readonly #startMs: number;
  #events = 0;

  constructor(budget: ShrinkBudget, nowMs: () => number, isStopped: () => boolean = () => false) {
    this.#budget = budget;
    this.#nowMs = nowMs;
    this.#isStopped = isStopped;
    this.#startMs = nowMs();
  }

  get wallMs(): number {
    return this.#nowMs() - this.#startMs;
  }

  add({ events }: Outcome): void {
    this.#events += events;
  }

  /** Whether this part of the budget is spent, from 0 to 1. */
  isSpent(part: number): boolean {
    const { runs, events } = this.#budget;
    if (this.#isStopped() || this.runs >= runs * part || this.#events >= events * part) return true;
    // Only the whole time is a limit: a part of it would make the result depend on the machine.
    return this.#isLate(events === Number.POSITIVE_INFINITY ? part : 1);
  }

  /** Grants an additional part of the budget. Returns whether it is spent. */
  extend(part: number): () => boolean {
    const runs = this.runs + Math.ceil(this.#budget.runs * part);
    const events = this.#events + Math.ceil(this.#budget.events * part);
    return () => this.#isStopped() || this.runs >= runs || this.#events >= events || this.#isLate(1 + part);
  }

  #isLate(part: number): boolean {
    const isLate = this.wallMs >= this.#budget.wallMs * part;
    this.ranOutOfTime ||= isLate;
    return isLate;
  }
}
