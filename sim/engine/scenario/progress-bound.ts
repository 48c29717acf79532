/** How long a system may take to serve its clients once the faults are over. */
import type { CheckSpec } from './scenario.ts';

/** The check that sets that bound, and that fails if the final reads or the probes are not served within it. */
export const progressCheck = 'progress';

/** For built-in protocols under random faults, whose timeouts are known. Seeds raise it to suit those. */
export const progressMsDefault = 3_000;

/** For everything else: long enough for the usual circuit breakers and reconnection delays, which last up to half a minute. */
export const patientProgressMs = 60_000;

/** A timeout that is only a constant in the code cannot be measured. Few of those are longer than a minute. */
export const unknownTimeoutUs = 70_000_000;

/** Undefined if `progress` is not among the checks. */
export function progressBoundUs(checks: readonly CheckSpec[]): number | undefined {
  const check = checks.find(({ name }) => name === progressCheck);
  return check && Math.round(1000 * Number(check.options.within));
}

/** For how long the final restart keeps the servers down. The bound counts from then. */
export const finalDownUs = 10_000;
