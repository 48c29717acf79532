/**
 * The clocks of one machine, as functions of virtual time.
 *
 * The monotonic clock runs at its own rate (drift) and never goes back. The wall clock follows it at an offset; it
 * can jump, be slewed, and stop for a while. The interval clock returns bounds on the true time, like `TrueTime`
 * (Corbett et al., *Spanner*, OSDI 2012, §3). The bounds hold unless a fault breaks them.
 */
import { invariant } from '../../kernel/invariant.ts';

/** The true wall-clock time at the start of a run whose scenario has no `date`: 2026-01-01T00:00:00Z, in microseconds since 1970. */
export const epochUs = Date.UTC(2026, 0, 1) * 1000;
const million = 1_000_000;
/**
 * The drift of a clock that overlapping faults would stop or turn back: it runs at a tenth of its speed. A timer keeps the rate at which
 * it was set, so on a clock that almost stood still, it would outlast the run.
 */
const crawlPpm = -900_000;

/** When runs begin, for the `date` of a scenario. */
export function startUsOf(date: string | undefined): number {
  if (date === undefined) return epochUs;
  const [year = 0, month = 1, ...rest] = date.match(/\d+/g)!.map(Number);
  return Date.UTC(year, month - 1, ...rest) * 1000;
}

/** The whole microseconds that a clock gains in `us` at a rate of `ppm`. */
const gainUs = (us: number, ppm: number): number => Math.floor((us * ppm) / million);

/** How fast a clock gains on virtual time. The clock keeps moving forward, whatever its drifts add up to. */
class Drift {
  /** The rate that is in effect. */
  ppm = 0;
  /** What the clock had gained when a rate last changed. */
  gainedUs = 0;
  #summedPpm = 0;

  add(ppm: number): void {
    this.#summedPpm += ppm;
    this.ppm = this.#summedPpm > -million ? this.#summedPpm : crawlPpm;
  }

  gainedUsAfter(us: number): number {
    return this.gainedUs + gainUs(us, this.ppm);
  }
}

export class MachineClock {
  /** Added to the wall clock. Skew, clock faults and the time service change it. */
  offsetUs = 0;
  /**
   * How often the program has read a clock that can differ from virtual time. Tells whether a clock fault had any
   * effect.
   */
  reads = 0;
  /** Half the width of the interval clock, unless the wall clock is off by more. */
  uncertaintyUs = 0;
  /** How many faults make the interval clock ignore the error of the wall clock. */
  brokenBounds = 0;
  /** The errors with which the clocks began, apart from any fault. */
  standing = { skewUs: 0, driftPpm: 0 };

  readonly #monotonic = new Drift();
  readonly #wall = new Drift();
  #slewPpm = 0;
  /** When a rate last changed, and what the slew had gained by then. */
  #sinceUs = 0;
  #slewedUs = 0;
  #hasDrifted = false;
  /** What the wall clock shows while it is stopped. */
  #frozenUs: number | undefined;
  #freezes = 0;
  readonly #startUs: number;

  /** @param startUs the true wall-clock time at the start of the run */
  constructor(startUs = epochUs) {
    this.#startUs = startUs;
  }

  /** Wall-clock time in milliseconds. */
  wallMs(nowUs: number): number {
    this.reads += 1;
    return this.#wallUs(nowUs) / 1000;
  }

  /** Monotonic time in milliseconds since it was at `fromUs`. */
  elapsedMs(nowUs: number, fromUs: number): number {
    if (this.#hasDrifted) this.reads += 1;
    return (this.elapsedUs(nowUs) - fromUs) / 1000;
  }

  /** Monotonic time, without counting as a read of the program. */
  elapsedUs(nowUs: number): number {
    return this.#hasDrifted ? nowUs + this.#monotonic.gainedUsAfter(nowUs - this.#sinceUs) : nowUs;
  }

  /** Bounds on the true wall-clock time, in milliseconds. */
  intervalMs(nowUs: number): { readonly earliest: number; readonly latest: number } {
    this.reads += 1;
    const wallUs = this.#wallUs(nowUs);
    const errorUs = Math.abs(wallUs - this.#startUs - nowUs);
    const boundUs = this.brokenBounds > 0 ? this.uncertaintyUs : Math.max(this.uncertaintyUs, errorUs);
    return { earliest: (wallUs - boundUs) / 1000, latest: (wallUs + boundUs) / 1000 };
  }

  /** How far the wall clock is ahead of the true time; negative if it is behind. */
  errorUs(nowUs: number): number {
    return this.#wallUs(nowUs) - this.#startUs - nowUs;
  }

  /** The virtual time in which the monotonic clock advances by `ms` at its current rate, rounded up. */
  virtualUs(ms: number): number {
    const us = Math.round(ms * 1000);
    const { ppm } = this.#monotonic;
    return ppm === 0 ? us : Math.ceil((us * million) / (million + ppm));
  }

  /** Changes the rate of both clocks by `byPpm`, or only that of the monotonic one. */
  drift(nowUs: number, byPpm: number, isMonotonicOnly = false): void {
    this.#rebase(nowUs);
    this.#monotonic.add(byPpm);
    if (!isMonotonicOnly) this.#wall.add(byPpm);
    this.#hasDrifted = true;
  }

  /** Lets the monotonic clock skip ahead. The wall clock does not follow. */
  skip(byUs: number): void {
    this.#monotonic.gainedUs += byUs;
    this.#hasDrifted = true;
  }

  /** Sets the rate at which the wall clock is corrected. */
  slew(nowUs: number, ppm: number): void {
    this.#rebase(nowUs);
    this.#slewPpm = ppm;
  }

  /** Stops the wall clock until each `freeze` has been matched by a `thaw`. */
  freeze(nowUs: number): void {
    if (this.#freezes === 0) this.#frozenUs = this.#wallUs(nowUs);
    this.#freezes += 1;
  }

  /** The wall clock jumps to where it would be had it never stopped. */
  thaw(): void {
    invariant(this.#freezes > 0, 'only a stopped clock can be started');
    this.#freezes -= 1;
    if (this.#freezes === 0) this.#frozenUs = undefined;
  }

  #wallUs(nowUs: number): number {
    if (this.#frozenUs !== undefined) return this.#frozenUs;
    const slewedUs = this.#slewPpm === 0 ? 0 : gainUs(nowUs - this.#sinceUs, this.#slewPpm);
    const driftedUs = this.#hasDrifted ? this.#wall.gainedUsAfter(nowUs - this.#sinceUs) : 0;
    return this.#startUs + nowUs + driftedUs + this.offsetUs + this.#slewedUs + slewedUs;
  }

  /** Must be called before any rate changes. */
  #rebase(nowUs: number): void {
    this.#slewedUs += gainUs(nowUs - this.#sinceUs, this.#slewPpm);
    for (const drift of [this.#monotonic, this.#wall])
      drift.gainedUs = drift.gainedUsAfter(nowUs - this.#sinceUs);
    this.#sinceUs = nowUs;
  }
}
