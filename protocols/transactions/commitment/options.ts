/** The options of commit protocols. They affect performance and availability, but never safety. */
import { compactionOptions } from '../../compacted-journal.ts';
import type { OptionsOf, OptionTable } from '../../options.ts';

export const commitOptions = {
  voteTimeout: {
    type: 'duration',
    default: 300,
    min: 1,
    about: 'The coordinator aborts a transaction if a vote takes longer than this.',
  },
  retryInterval: {
    type: 'duration',
    default: 200,
    min: 1,
    about: 'How often the coordinator repeats a commit decision until it is acknowledged.',
  },
  inquiryTimeout: {
    type: 'duration',
    default: 400,
    min: 1,
    about:
      'Time after which a participant in doubt asks the other machines for the decision, and asks again.',
  },
  attemptTimeout: {
    type: 'duration',
    default: 500,
    min: 1,
    about: 'Time after which a client repeats a request.',
  },
  requestTimeout: {
    type: 'duration',
    default: 3000,
    min: 1,
    about: 'Time after which a client gives up on a transaction, whose outcome is then unknown.',
  },
  outcomesKept: {
    type: 'integer',
    default: 1000,
    min: 1,
    about:
      'Number of outcomes that the coordinator remembers for clients that ask again. It should exceed the ' +
      'number of transactions started within a requestTimeout.',
  },
  ...compactionOptions,
} as const satisfies OptionTable;

export const reservationOptions = {
  reservationTtl: {
    type: 'duration',
    default: 3000,
    min: 1,
    about:
      'Time after which a reservation that was neither confirmed nor cancelled ends. It should exceed the ' +
      'voteTimeout by the time for which a coordinator is down after a crash.',
  },
} as const satisfies OptionTable;

/** Reservations only expire if there is a `reservationTtl`. */
export type CommitOptions = OptionsOf<typeof commitOptions> & Partial<OptionsOf<typeof reservationOptions>>;
