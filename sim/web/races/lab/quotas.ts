/** An undo does not give back what an experiment has used of a rate limit in memory, so that limit may refuse the next experiment. */
import { rateWindowUs } from '../experiment.ts';
import { callsOf, type Observed } from '../observation.ts';

/** More requests at once may well use up a limit by themselves. */
const roundSizeMax = 2;

/** How long such a limit has asked the requests of an experiment to wait. 0 if none has, or if a fresh start is cheaper than the wait. */
export function quotaWaitUsOf(seen: Observed): number {
  const calls =
    seen.calls.length > roundSizeMax ? seen.earlier : [...seen.earlier, ...callsOf(seen), ...seen.probes];
  const waitsUs = calls.map(({ retryAfterMs = 0, footprint }) =>
    footprint.length === 0 ? 1000 * retryAfterMs : 0,
  );
  const us = Math.max(0, ...waitsUs);
  return us > rateWindowUs ? 0 : us;
}
