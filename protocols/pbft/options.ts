/** Options of PBFT. All values are safe, but some are slow. They must be the same on all machines. */
import { logOptions } from '../building-blocks/log/options.ts';
import { duration, integer, type OptionsOf, type OptionTable } from '../options.ts';

export const pbftOptions = {
  viewTimeout: duration(
    500,
    'A replica asks for a new primary if a request takes longer than this. The timeout doubles with each view in which nothing is executed.',
  ),
  viewTimeoutMax: duration(
    5000,
    'The upper limit for `viewTimeout` as it doubles, and therefore how long a failed primary may stop the service. ' +
      'Must be long enough for a view to begin and execute a request.',
  ),
  statusInterval: duration(
    100,
    'How often each replica tells the others what it has, so that they resend what it is missing.',
  ),
  checkpointInterval: integer(
    100,
    'A replica takes a checkpoint after this many requests. At most twice as many are in progress or kept in the log.',
    { varies: [4] },
  ),
  sessionsMax: logOptions.sessionsMax,
  requestTimeout: logOptions.requestTimeout,
  attemptTimeout: duration(200, 'A client sends a request again after this time.'),
} as const satisfies OptionTable;

/** The values of all `pbft` options, with durations in milliseconds. See `pbft.options` for their descriptions and defaults. */
export type PbftOptions = OptionsOf<typeof pbftOptions>;
