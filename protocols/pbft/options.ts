/** Options of PBFT. All values are safe, but some are slow. They must be the same on all machines. */
import { logOptions } from '../log/options.ts';
import type { OptionsOf, OptionTable } from '../options.ts';

export const pbftOptions = {
  viewTimeout: {
    type: 'duration',
    default: 500,
    min: 1,
    about:
      'A replica wants another primary if a request takes longer than this. Doubles with each view in which nothing is executed.',
  },
  viewTimeoutMax: {
    type: 'duration',
    default: 5000,
    min: 1,
    about:
      'The longest that `viewTimeout` becomes by doubling: how long a failed primary may stop the service. Must be long enough for a view to begin and execute a request.',
  },
  statusInterval: {
    type: 'duration',
    default: 100,
    min: 1,
    about: 'How often each replica tells the others what it has, so that they send again what it lacks.',
  },
  checkpointInterval: {
    type: 'integer',
    default: 100,
    min: 1,
    about:
      'A replica takes a checkpoint after this many requests. At most twice as many are in progress or kept in the log.',
  },
  sessionsMax: logOptions.sessionsMax,
  requestTimeout: logOptions.requestTimeout,
  attemptTimeout: {
    type: 'duration',
    default: 200,
    min: 1,
    about: 'A client sends a request again after this time.',
  },
} as const satisfies OptionTable;

/** A value for every option of `pbft`, with durations in milliseconds. `pbft.options` has their meanings and defaults. */
export type PbftOptions = OptionsOf<typeof pbftOptions>;
