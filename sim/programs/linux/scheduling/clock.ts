/** The clocks of a machine as its kernel keeps them, and the timers that wait for them. */
import type { Clock } from '../../../../protocols/host.ts';

/** The monotonic clock starts here, because programs take a time near zero for none. */
const bootNs = 100e9;
/** Timers are rounded up to this, which keeps threads that sleep for microseconds cheap. */
export const tickNs = 1e6;
/** Rounding makes the difference between the two clocks vary by this much. */
const jitterUs = 2;

export interface KernelTimer {
  dueNs: number;
  readonly isByWallClock?: boolean | undefined;
  fire(): void;
}

export class KernelClock {
  /** The monotonic clock. Readings take time, so it may be a little ahead of `machineNs`. */
  nowNs = bootNs;
  /** The monotonic clock at the start of the current event. */
  machineNs = bootNs;
  /** The wall clock minus the monotonic one. */
  epochUs = 0;
  readonly timers = new Set<KernelTimer>();
  readonly #machine: Clock;

  constructor(machine: Clock) {
    this.#machine = machine;
  }

  /** Catches up with the machine, and fires the timers that are due. @param dueNs the time for which this event was scheduled */
  advance(dueNs: number): void {
    this.machineNs = bootNs + 1000 * Math.round(this.#machine.elapsed() * 1000);
    this.nowNs = Math.max(this.nowNs, this.machineNs, dueNs);
    const jumpUs = Math.round(this.#machine.now() * 1000) - this.machineNs / 1000 - this.epochUs;
    if (Math.abs(jumpUs) > jitterUs) {
      this.epochUs += jumpUs;
      for (const timer of this.timers) if (timer.isByWallClock) timer.dueNs -= 1000 * jumpUs;
    }
    for (const timer of this.timers) {
      if (timer.dueNs > this.nowNs) continue;
      this.timers.delete(timer);
      timer.fire();
    }
  }

  /** Infinite if no timer is set. */
  get nextDueNs(): number {
    let dueNs = Number.POSITIVE_INFINITY;
    for (const timer of this.timers) dueNs = Math.min(dueNs, timer.dueNs);
    return dueNs;
  }

  /** The wall clock, in seconds and nanoseconds. Their sum would not be exact. */
  wallTime(): [seconds: number, ns: number] {
    const us = Math.floor(this.nowNs / 1000) + this.epochUs;
    return [Math.floor(us / 1e6), (us % 1e6) * 1000 + (this.nowNs % 1000)];
  }

  /** The monotonic time at which the wall clock will show this. */
  monotonicOf(seconds: number, ns: number): number {
    return (seconds * 1e6 - this.epochUs) * 1000 + ns;
  }
}
