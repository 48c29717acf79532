/** How long a system may take to serve its clients once the faults are over. */
import { outlastFactor } from '../world/machines/timeouts.ts';
import type { CheckSpec, Scenario } from './scenario.ts';

/** The check that sets that bound, and that fails if the final reads or the probes are not served within it. */
export const progressCheck = 'progress';

/**
 * The default time limit of `progress` for built-in protocols under random faults. Their timeouts are known, and seeds raise the limit to
 * suit them.
 */
export const progressMsDefault = 3_000;

/** The default time limit for all other systems. It outlasts the usual circuit breakers and reconnection delays of up to half a minute. */
export const patientProgressMs = 60_000;

/** Like `patientProgressMs`, unless a fault is long: a client that doubles its pauses may sleep for as long again as that has lasted. */
export function patientMsAfterFaults({ faults, nemesis }: Pick<Scenario, 'faults' | 'nemesis'>): number {
  const lengthsUs = [...faults, ...(nemesis?.incident?.faults ?? [])].map(({ forUs = 0 }) => forUs);
  return Math.max(patientProgressMs, ...lengthsUs.map((us) => Math.ceil((outlastFactor * us) / 1000)));
}

/** How long to wait for a timeout that cannot be measured, because it is only a constant in the code. Few such timeouts exceed a minute. */
export const unknownTimeoutUs = 70_000_000;

/** Undefined if `progress` is not among the checks. */
export function progressBoundUs(checks: readonly CheckSpec[]): number | undefined {
  const check = checks.find(({ name }) => name === progressCheck);
  return check && Math.round(1000 * Number(check.options.within));
}

/** How long the final restart keeps the servers down. The time limit of `progress` counts from when they come back. */
export const finalDownUs = 10_000;
