/**
 * Lets the monitor thread of Go's runtime, sysmon, oversleep while it has nothing to do. It would otherwise wake in almost every
 * millisecond. Since computing takes no time, its only urgent task is to let other goroutines run while a thread is blocked, or makes
 * one system call after another.
 */
import { callNumbers } from '../abi/numbers.ts';
import type { Trap } from '../managed/managed-process.ts';
import { type CallWait, WaitQueue } from './wait.ts';

/** The monitor's first sleep is this long. */
export const firstMonitorSleepNs = 20_000;
const idleSleepNs = 200e6;
/** So many system calls take about a millisecond. The goroutine that makes them may be due for pre-emption. */
const callsPerSleepMax = 1000;
/** The runtime's own `futex` is in the same file of assembly as its sleep, and so within this many bytes of that. */
const runtimeCallsBytes = 4096;

export class GoMonitor {
  readonly threadId: number;
  readonly #sleepsAt: number;
  /** The ids of the threads that are blocked, and may be holding up goroutines. */
  readonly #blocked = new Set<number>();
  readonly #wakeUps = new WaitQueue();
  #callsSinceSleep = 0;

  /** @param sleepsAt the address of its call of `nanosleep` */
  constructor(threadId: number, sleepsAt: number) {
    this.threadId = threadId;
    this.#sleepsAt = sleepsAt;
  }

  /** A thread of its process has begun to wait. Where the runtime itself waits, it has handed its goroutines over already. */
  noteBlocked(threadId: number, { kind, address }: Pick<Trap, 'kind' | 'address'>): void {
    const isInRuntime = kind >= 0 && Math.abs(address - this.#sleepsAt) < runtimeCallsBytes;
    const isResting =
      kind === callNumbers.epoll_pwait ||
      (isInRuntime && (kind === callNumbers.futex || kind === callNumbers.nanosleep));
    if (isResting) return;
    this.#blocked.add(threadId);
    this.#wakeUps.notify();
  }

  noteWoken(threadId: number): void {
    this.#blocked.delete(threadId);
  }

  /** A thread of its process makes a system call. */
  countCall(): void {
    this.#callsSinceSleep += 1;
    if (this.#callsSinceSleep === callsPerSleepMax) this.#wakeUps.notify();
  }

  /** What becomes of a sleep that the monitor has asked for. */
  sleep(asked: CallWait, nowNs: number): CallWait {
    this.#callsSinceSleep = 0;
    if (this.#blocked.size > 0) return { ...asked, isNoTimeout: true };
    return {
      attempt: () => (this.#blocked.size > 0 || this.#callsSinceSleep >= callsPerSleepMax ? 0 : undefined),
      on: [this.#wakeUps],
      untilNs: nowNs + idleSleepNs,
      isNoTimeout: true,
    };
  }
}
