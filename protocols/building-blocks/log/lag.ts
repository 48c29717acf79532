/** How far a copy of the log is behind its leader or primary. */
import { Staleness } from './staleness.ts';

/** A server's replication lag, which is measured on every heartbeat. */
export interface Lag {
  /** The number of entries that the server has not stored yet. */
  readonly lag: number;
  /**
   * The lag in milliseconds. Writes made within this time may be missing, and 0 means that none are missing.
   *
   * The value is at most twice the time that entries take to arrive, plus one heartbeat. A new leader does not know how old the
   * missing entries are, so it counts from the start of its term.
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
