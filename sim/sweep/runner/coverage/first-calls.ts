/** Finds out which functions a thread calls for the first time, with V8's own counters. */
import { startCounters } from '../../../sandbox/harness/v8-counters.ts';

/**
 * The least time between two queries of V8's counters. A query takes some milliseconds, which is longer than a small
 * run.
 */
const everyMs = 200;

/** A thread can have only one instance of this class, and none while it has a `LineCounter`. */
export class FirstCalls {
  readonly #takeCounts = startCounters('functions');
  #askedMs = Number.NEGATIVE_INFINITY;

  /**
   * The places of the functions that were called for the first time since the last query. Empty if that query was only
   * a moment ago.
   */
  take(): string[] {
    if (performance.now() - this.#askedMs < everyMs) return [];
    const scripts = this.#takeCounts();
    this.#askedMs = performance.now();
    return scripts
      .filter(({ url }) => url.startsWith('file:'))
      .flatMap(({ url, functions }) => {
        const called = functions.flatMap(({ ranges: [range] }) => (range!.count > 0 ? range! : []));
        return called.map(({ startOffset }) => `${url.slice(url.lastIndexOf('/') + 1)}:${startOffset}`);
      });
  }
}
