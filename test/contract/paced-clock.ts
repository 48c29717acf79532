/**
 * A clock for tests on real sockets and files, which is only as fast as the machine.
 *
 * It advances by at most a millisecond in each turn of the event loop, and stands still while a file operation is under way. So a
 * timeout leaves a slow or busy machine as many turns as a fast one. The timers of a host follow it, because they wait again if
 * `performance.now()` says that they are early.
 */

const stepMs = 1;

/** What other threads need to follow the clock. */
export interface PacedClock {
  /** Its only element is the value of `performance.now()`. */
  readonly nowMs: Float64Array;
  /** Brings the real clock back. */
  stop(): void;
}

/** Replaces `performance.now` and `Date.now` in this thread. */
export function startPacedClock(): PacedClock {
  const real = { performance: performance.now, date: Date.now };
  const realMs = () => real.performance.call(performance);
  const nowMs = new Float64Array(new SharedArrayBuffer(Float64Array.BYTES_PER_ELEMENT));
  let tickedMs = realMs();
  const epochMs = Date.now() - tickedMs;
  nowMs[0] = tickedMs;
  const ticking = setInterval(() => {
    const passedMs = realMs() - tickedMs;
    tickedMs += passedMs;
    if (!process.getActiveResourcesInfo().some((name) => /^(FSReq|CloseReq)/.test(name))) {
      nowMs[0]! += Math.min(passedMs, stepMs);
    }
  }, stepMs);
  // Not with a spy, which would record every call.
  performance.now = () => nowMs[0]!;
  Date.now = () => Math.floor(epochMs + nowMs[0]!);
  return {
    nowMs,
    stop() {
      clearInterval(ticking);
      performance.now = real.performance;
      Date.now = real.date;
    },
  };
}
