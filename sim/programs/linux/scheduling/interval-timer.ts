/** The timer behind `setitimer`, `timer_create` and `timerfd_create`. */
import type { KernelClock, KernelTimer } from './clock.ts';

export class IntervalTimer implements KernelTimer {
  dueNs = 0;
  periodNs = 0;
  isByWallClock = false;
  readonly #clock: KernelClock;
  readonly #expired: (count: number) => void;

  /** @param expired receives the number of expirations since its last call */
  constructor(clock: KernelClock, expired: (count: number) => void) {
    this.#clock = clock;
    this.#expired = expired;
  }

  /** Zero if it is not running. */
  get remainingNs(): number {
    return this.#clock.timers.has(this) ? Math.max(1, this.dueNs - this.#clock.nowNs) : 0;
  }

  /** @param periodNs zero to expire only once */
  start(dueNs: number, periodNs: number, isByWallClock = false): void {
    this.dueNs = dueNs;
    this.periodNs = periodNs;
    this.isByWallClock = isByWallClock;
    if (dueNs <= this.#clock.nowNs) this.fire();
    else this.#clock.timers.add(this);
  }

  stop(): void {
    this.periodNs = 0;
    this.#clock.timers.delete(this);
  }

  fire(): void {
    const { nowNs, timers } = this.#clock;
    const count = this.periodNs > 0 ? 1 + Math.floor((nowNs - this.dueNs) / this.periodNs) : 1;
    this.dueNs += count * this.periodNs;
    if (this.periodNs > 0) timers.add(this);
    else timers.delete(this);
    this.#expired(count);
  }
}
