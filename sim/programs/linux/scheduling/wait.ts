/** How a system call says that its thread must wait. */

/** Tells waiting threads, and instances of `epoll`, that something may have changed. */
export class WaitQueue {
  readonly listeners = new Set<(events: number) => void>();

  /** @param events the bits of `poll` that may have become true. Default: all */
  notify(events = -1): void {
    for (const listener of this.listeners) listener(events);
  }
}

/** The rest of a system call. Its functions return the result of that call, or throw a `CallFailure`. */
export interface CallWait {
  /** Is called at once, and again whenever one of the queues is notified. It returns undefined to wait on. */
  attempt?(): number | undefined;
  readonly on?: readonly WaitQueue[];
  /** By the monotonic clock. Zero stands for a call that never blocks. Default: no limit. */
  readonly untilNs?: number;
  /** Whether the limit moves when the wall clock is set. */
  readonly isByWallClock?: boolean;
  /** Whether the limit says nothing about the program's timeouts, so that faults are not scaled to it. */
  readonly isNoTimeout?: boolean;
  /** Default: the result is 0. */
  onTimeout?(): number;
  /**
   * What a signal with a handler does. `restart`: the call is repeated if the handler has SA_RESTART. `later`: the signal waits.
   * Default: the call fails with EINTR.
   */
  readonly onSignal?: 'restart' | 'later';
  /** Is called first if a signal interrupts the wait. A result takes the place of what `onSignal` says. */
  onInterruption?(): number | undefined;
  /** The signals that are blocked during the wait, instead of the usual ones. */
  readonly mask?: bigint | undefined;
  /** Is called when the wait is over, for whatever reason. */
  finish?(): void;
}

/** Undefined leaves the registers of the thread as they are. */
export type CallResult = number | CallWait | undefined;
