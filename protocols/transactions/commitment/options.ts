/** The options of commit protocols. They affect performance and availability, but never safety. */
import { compactionOptions } from '../../building-blocks/compacted-journal.ts';
import { duration, integer, type OptionsOf, type OptionTable } from '../../options.ts';

export const commitOptions = {
  voteTimeout: duration(300, 'The coordinator aborts a transaction if a vote takes longer than this.'),
  retryInterval: duration(
    200,
    'How often the coordinator repeats a commit decision until it is acknowledged.',
  ),
  inquiryTimeout: duration(
    400,
    'Time after which a participant in doubt asks the other machines for the decision, and asks again.',
  ),
  attemptTimeout: duration(500, 'Time after which a client repeats a request.'),
  requestTimeout: duration(
    3000,
    'Time after which a client gives up on a transaction, whose outcome is then unknown.',
  ),
  outcomesKept: integer(
    1000,
    'Number of outcomes that the coordinator remembers for clients that ask again. It should exceed the ' +
      'number of transactions started within a requestTimeout.',
  ),
  ...compactionOptions,
} as const satisfies OptionTable;

export const reservationOptions = {
  reservationTtl: duration(
    3000,
    'Time after which a reservation that was neither confirmed nor cancelled ends. It should exceed the ' +
      'voteTimeout by the time for which a coordinator is down after a crash.',
  ),
} as const satisfies OptionTable;

/** Reservations only expire if there is a `reservationTtl`. */
export type CommitOptions = OptionsOf<typeof commitOptions> & Partial<OptionsOf<typeof reservationOptions>>;
