/** A new server receives the log before it gets a vote, so that the cluster does not have to wait for it (thesis §4.2.1). */

const roundsMax = 10;

export type CatchUpStatus = 'behind' | 'caught up' | 'too slow';

/**
 * Replication to a new server happens in rounds, each of which copies the entries that were in the log when it started. The
 * server has caught up once a round takes less than an election timeout. It is too slow if ten rounds were not enough, or if
 * one round takes too long.
 */
export class CatchUp {
  readonly #quickMs: number;
  readonly #roundMsMax: number;
  #round = 1;
  #target: number;
  #since: number;

  /**
   * @param now `elapsed` time
   * @param quickMs the duration of a round after which the server has caught up
   * @param roundMsMax the longest that a round may take
   */
  constructor(lastIndex: number, now: number, quickMs: number, roundMsMax: number) {
    this.#target = lastIndex;
    this.#since = now;
    this.#quickMs = quickMs;
    this.#roundMsMax = roundMsMax;
  }

  /** To be called when the server has stored the entries up to `matchIndex` of a log that ends at `lastIndex`. */
  status(matchIndex: number, lastIndex: number, now: number): CatchUpStatus {
    const tookMs = now - this.#since;
    if (matchIndex < this.#target) return tookMs > this.#roundMsMax ? 'too slow' : 'behind';
    if (tookMs < this.#quickMs) return 'caught up';
    if (this.#round === roundsMax) return 'too slow';
    this.#round++;
    this.#target = lastIndex;
    this.#since = now;
    return 'behind';
  }
}
