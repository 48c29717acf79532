/** How far a copy of the log is behind its leader or primary. */
import { Staleness } from './staleness.ts';

/** Measured with every heartbeat. */
export interface Lag {
  /** Entries that the server has not stored. */
  readonly lag: number;
  /**
   * Writes of the last so many milliseconds may be missing; 0 if none is. At most twice the time that entries take to arrive, plus a
   * heartbeat. A new leader does not know how old the missing entries are, and counts from the beginning of its term.
   */
  readonly lagMs: number;
}

export class LagMeter {
  /** Since when the copy may lack entries. */
  readonly #staleness = new Staleness();

  /**
   * To be called regularly.
   *
   * @param sinceMs the beginning of the leader's term
   */
  measure(storedTo: number, lastIndex: number, now: number, sinceMs: number): Lag {
    const currentMs = Math.max(sinceMs, this.#staleness.sinceMs(storedTo));
    this.#staleness.learn(lastIndex, now);
    const lag = Math.max(0, lastIndex - storedTo);
    return { lag, lagMs: lag === 0 ? 0 : Math.round(now - currentMs) };
  }
}
