/**
 * Works out how long to wait for an in-memory rate limit to reset. Rolling back the stores after an experiment does not reset such a limit,
 * so it may refuse the next experiment.
 */
import { rateWindowUs } from '../experiment.ts';
import { callsOf, type Observed } from '../observation.ts';

/** Refusals in a round with more requests than this are ignored, since such a round may exhaust a limit by itself. */
const roundSizeMax = 2;

/**
 * The longest wait that an in-memory rate limit asked for during an experiment. 0 if none did, or if a fresh start is cheaper than waiting.
 */
export function quotaWaitUsOf(seen: Observed): number {
  const calls =
    seen.calls.length > roundSizeMax ? seen.earlier : [...seen.earlier, ...callsOf(seen), ...seen.probes];
  const waitsUs = calls.map(({ retryAfterMs = 0, readWriteSet }) =>
    readWriteSet.length === 0 ? 1000 * retryAfterMs : 0,
  );
  const us = Math.max(0, ...waitsUs);
  return us > rateWindowUs ? 0 : us;
}
