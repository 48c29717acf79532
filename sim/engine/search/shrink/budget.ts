/** Limits the work of shrinking. */
import type { Outcome } from '../../run/outcome.ts';

/**
 * Limits for all runs together. If runs and events end the search, its result depends only on the scenario, the seed and
 * the code. The limit of real time is a last resort.
 */
export interface ShrinkBudget {
  readonly runs: number;
  /**
   * The number of events of the loop. Events of ordinary programs, and starting such a program, count several times;
   * see `costOf`.
   */
  readonly events: number;
  /** Real milliseconds. */
  readonly wallMs: number;
}

export const shrinkBudgetDefault: ShrinkBudget = { runs: 10_000, events: 10_000_000, wallMs: 120_000 };

/**
 * The most work that may be done without making the failure smaller, whatever the budget is. A few long runs are not
 * enough to give up.
 */
const stallLimit = { runs: 2000, events: 2_000_000 };
const stalledRunsMin = 30;

/** With runs of several seconds, `stallLimit` would outlast the time limit. So this many such runs without a gain end the search. */
const slowRuns = { count: 8, meanMs: 2_500 };

/**
 * The cost of an event in a run with ordinary programs, and of starting such a program, measured in events of a
 * protocol.
 */
const processEventCost = 5;
const processCost = 3000;

/** The work of a run, in events. */
const costOf = ({ events, processes }: Outcome): number =>
  processes === undefined ? events : events * processEventCost + processes * processCost;

export class Spending {
  runs = 0;
  /** Whether real time ended the search, or a part of it. */
  ranOutOfTime = false;
  /** Whether the search has ended because slow runs got it nowhere. */
  hasGivenUp = false;
  readonly #budget: ShrinkBudget;
  readonly #nowMs: () => number;
  readonly #isStopped: () => boolean;
  readonly #startMs: number;
  #events = 0;
  /** What had been spent when the failure last became smaller. */
  #atGain = { runs: 0, events: 0, wallMs: 0 };

  constructor(budget: ShrinkBudget, nowMs: () => number, isStopped: () => boolean = () => false) {
    this.#budget = budget;
    this.#nowMs = nowMs;
    this.#isStopped = () => this.hasGivenUp || isStopped();
    this.#startMs = nowMs();
  }

  get wallMs(): number {
    return this.#nowMs() - this.#startMs;
  }

  /** What remains of the budget. */
  get left(): ShrinkBudget {
    const { runs, events, wallMs } = this.#budget;
    return { runs: runs - this.runs, events: events - this.#events, wallMs: wallMs - this.wallMs };
  }

  add(outcome: Outcome): void {
    this.#events += costOf(outcome);
  }

  get runsSinceGain(): number {
    return this.runs - this.#atGain.runs;
  }

  get eventsSinceGain(): number {
    return this.#events - this.#atGain.events;
  }

  /** Called when the failure has become smaller, and when the search turns to another method. */
  noteProgress(): void {
    this.#atGain = { runs: this.runs, events: this.#events, wallMs: this.wallMs };
  }

  /** Whether the search has used this part of `stallLimit` since the failure last became smaller. */
  isStalled(part: number): boolean {
    const runs = this.runsSinceGain;
    const events = this.eventsSinceGain;
    return runs >= stallLimit.runs * part || (runs >= stalledRunsMin && events >= stallLimit.events * part);
  }

  /** Gives up if the runs since the last gain have been many and slow. Nothing more may be spent afterwards. */
  giveUpIfSlow(): void {
    const runs = this.runsSinceGain;
    this.hasGivenUp ||= runs >= slowRuns.count && this.wallMs - this.#atGain.wallMs >= runs * slowRuns.meanMs;
  }

  /** Whether this part of the budget is spent, from 0 to 1. */
  isSpent(part: number): boolean {
    const { runs, events } = this.#budget;
    if (this.#isStopped() || this.runs >= runs * part || this.#events >= events * part) return true;
    // With a budget of events, only the full time limit applies: stopping at a part of it would make the result depend
    // on the machine.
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
