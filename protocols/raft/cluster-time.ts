/**
 * A time on which all replicas agree, because it is in the log (thesis §6.3; LogCabin calls it cluster time). It counts the
 * milliseconds during which there was a leader. A new leader continues from the last time in its log, or from what earlier leaders
 * have told it, and uses a clock that never jumps. Between two entries, cluster time advances by at most the real time
 * that passed, apart from the drift of the leaders' clocks and a millisecond; it may advance by much less.
 */

import type { Command } from '../building-blocks/log/entry.ts';
import type { Replica } from '../building-blocks/log/replica.ts';
import type { Clock } from '../host.ts';

/**
 * The cluster time of a leader.
 *
 * @param lastMs the last time in its log when it was elected
 * @param electedAtMs the `elapsed` time of its clock at that moment
 */
export function clusterTime(lastMs: number, electedAtMs: number, clock: Clock): number {
  return lastMs + Math.floor(clock.elapsed() - electedAtMs);
}

/** The last cluster time in a log, committed or not; 0 if there is none. */
export function lastTimeMs({ log, state }: Pick<Replica, 'log' | 'state'>): number {
  for (let index = log.lastIndex; index >= log.firstIndex; index--) {
    const atMs = timeOf(log.at(index)!.command);
    if (atMs !== undefined) return atMs;
  }
  return state.timeMs;
}

const timeOf = (command: Command): number | undefined =>
  command.kind === 'write' || command.kind === 'time' ? command.at : undefined;

/** The clock of a leader for one term. */
export class ClusterClock {
  readonly #clock: Clock;
  readonly #rule: typeof clusterTime;
  readonly #lastMs: number;
  readonly #electedAtMs: number;

  constructor(clock: Clock, lastMs: number, rule: typeof clusterTime) {
    this.#clock = clock;
    this.#rule = rule;
    this.#lastMs = lastMs;
    this.#electedAtMs = clock.elapsed();
  }

  now(): number {
    return this.#rule(this.#lastMs, this.#electedAtMs, this.#clock);
  }
}

/**
 * What a server knows of the cluster time without the log. Otherwise time would stand still while leaders change often and clients
 * write nothing, and no lease would end.
 */
export class HeardTime {
  readonly #clock: Pick<Clock, 'elapsed'>;
  #term = 0;
  #heardMs = Number.NEGATIVE_INFINITY;
  #atMs = 0;

  constructor(clock: Pick<Clock, 'elapsed'>) {
    this.#clock = clock;
  }

  /**
   * A leader has sent a message, perhaps with the time. Within its term, the latest time replaces all others, even if its message took
   * longer: counted from an earlier one, the drift of this clock would add up, and the next leases would end too soon.
   *
   * The leader of a later term replaces them in any case. It may be behind its predecessors, because it did not hear from them. Then its
   * leases end earlier by cluster time, and would be over at once by theirs.
   */
  hear(term: number, timeMs = Number.NEGATIVE_INFINITY): void {
    if (term < this.#term || (term === this.#term && timeMs <= this.#heardMs)) return;
    this.#term = term;
    this.#heardMs = timeMs;
    this.#atMs = this.#clock.elapsed();
  }

  now(): number {
    return this.#heardMs + Math.floor(this.#clock.elapsed() - this.#atMs);
  }
}
