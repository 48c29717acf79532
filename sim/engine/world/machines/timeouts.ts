/**
 * The timeouts that programs have used so far in a run. A protocol reacts differently to a silent machine or a late message on either
 * side of a timeout, so faults aim for these durations.
 */
import type { RandomStream } from '../../kernel/choices.ts';

/** Shorter waits are just buffering delays or jitter. */
const timeoutUsMin = 16_384;

/** A longer option or timer probably stands for "never". */
export const timeoutUsMax = 3_600_000_000;
/** A fault, or a wait, is this much longer than what it must outlast. */
export const outlastFactor = 1.25;

/** Durations in sixteenths of a timeout: just below it, just above it, and far enough above it for the reaction to play out. */
const nearSixteenths = [15, 17, 20, 28];

/** Keeps one wait for each power of two, the latest, so that a randomized timeout counts about as much as a fixed one. */
export class Timeouts {
  readonly #byMagnitude: number[] = [];
  /** The longest so far. Unlike `all`, which guides most faults, this includes chores that come every hour. */
  longestUs = 0;

  note(us: number): void {
    if (us <= timeoutUsMax) this.longestUs = Math.max(this.longestUs, Math.round(us));
    if (us >= timeoutUsMin && us < 2 ** 31) this.#byMagnitude[32 - Math.clz32(us)] = Math.round(us);
  }

  /** The timeouts in microseconds, the shortest first. */
  get all(): number[] {
    return this.#byMagnitude.filter(() => true);
  }

  /** A duration just below or above a timeout that is close to `us` (occasionally a much longer one), or `us` if there is none. */
  near(us: number, random: RandomStream): number {
    const maxUs = us * random.pick([3, 3, 16]);
    const close = this.all.filter((timeoutUs) => timeoutUs <= maxUs && us <= 3 * timeoutUs);
    return close.length === 0 ? us : Math.round((random.pick(close) * random.pick(nearSixteenths)) / 16);
  }
}
