/**
 * The clocks of a simulated thread. Computing takes no virtual time, so a loop that waits for the clock would never end.
 * Instead, a thread that keeps reading the clock within one callback moves *ahead* of its machine, and then runs no callback until
 * the machine has caught up. As with a real blocked event loop, its timers and messages are late.
 */
import type { Clock } from '../../../../protocols/host.ts';

/**
 * A read of the clock takes a microsecond, and one more after every this many reads. So a busy wait of a minute takes
 * 1.5 million reads.
 */
const readsPerStep = 20_000;

export class ThreadClock {
  /** How often a callback may read the clock before that takes time. */
  readsFree = 1000;
  readonly #machine: Clock;
  /** Until when the thread is blocked, by the monotonic clock of the machine. */
  #busyUntilUs = 0;
  #reads = 0;
  #lastNs = 0;

  constructor(machine: Clock) {
    this.#machine = machine;
  }

  /** How far the clock of the thread is ahead of the clock of its machine. */
  get aheadMs(): number {
    if (this.#busyUntilUs === 0) return 0;
    const aheadUs = this.#busyUntilUs - this.#machineUs();
    if (aheadUs <= 0) this.#busyUntilUs = 0;
    return Math.max(0, aheadUs) / 1000;
  }

  /** Wall-clock time in milliseconds since 1970, as the program reads it. */
  now(): number {
    this.#read();
    return this.#machine.now() + this.aheadMs;
  }

  /** Monotonic time in milliseconds since the process started, as the program reads it. */
  elapsed(): number {
    return this.elapsedNs() / 1e6;
  }

  /** As on a real machine, no two readings are the same: programs use them as keys, and divide by their difference. */
  elapsedNs(): number {
    this.#read();
    this.#lastNs = Math.max(this.#lastNs + 1, Math.round(this.peek() * 1000) * 1000);
    return this.#lastNs;
  }

  /** Like `elapsed`, rounded to whole microseconds, except that reading never takes time. */
  peek(): number {
    const machineMs = this.#machine.elapsed();
    return Math.max(machineMs, this.#busyUntilUs / 1000);
  }

  /** Lets time pass in the middle of a callback. */
  block(ms: number): void {
    this.#busyUntilUs = Math.max(this.#busyUntilUs, this.#machineUs()) + Math.ceil(ms * 1000);
  }

  /** Lets time pass until `elapsed` reaches `ms`. Does nothing if it is already past that time. */
  blockUntil(ms: number): void {
    if (ms > this.peek()) this.#busyUntilUs = Math.ceil(ms * 1000);
  }

  /** Called when the thread returns to its event loop. */
  rest(): void {
    this.#reads = 0;
  }

  #machineUs(): number {
    return Math.round(this.#machine.elapsed() * 1000);
  }

  #read(): void {
    this.#reads += 1;
    if (this.#reads > this.readsFree) this.block(Math.ceil(this.#reads / readsPerStep) / 1000);
  }
}
