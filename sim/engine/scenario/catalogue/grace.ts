import { duration } from '../../../../protocols/options.ts';

/** The option of a liveness check that lets the simulator extend a run. */
export const grace = duration(
  0,
  'How much longer the run may continue while it waits for this check to pass. Ordinary programs get a grace ' +
    'period automatically, unless you set options on the check.',
);

/** For programs: long enough for the usual circuit breakers and reconnection delays, which last up to half a minute. */
export const patientProgress = { progress: { grace: 60_000 } };
