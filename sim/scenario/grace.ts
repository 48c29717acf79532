import { duration } from '../../protocols/options.ts';

/** The option of a liveness check that lets the simulator extend a run. */
export const grace = duration(
  0,
  'While the check does not pass, the run goes on for up to this long. Ordinary programs get some unless the check has options.',
);
