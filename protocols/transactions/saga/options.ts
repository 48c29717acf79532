/** The options of sagas. They affect performance and availability, but never safety. */
import { compactionOptions } from '../../building-blocks/compacted-journal.ts';
import { duration, integer, type OptionsOf, type OptionTable } from '../../options.ts';

export const sagaOptions = {
  stepTimeout: duration(150, 'Time after which an attempt at a step fails.'),
  attempts: integer(
    3,
    'Number of failed attempts at a step after which the saga is compensated. Steps that cannot be ' +
      'undone are retried until they succeed.',
  ),
  backoff: duration(
    0,
    'Pause after the first failed attempt at a step. It doubles with every further attempt, up to a minute.',
  ),
  compensationAttempts: integer(
    0,
    'Number of failed attempts at a compensation after which the saga is parked and reported; 0 to retry ' +
      'until it succeeds.',
  ),
  attemptTimeout: duration(800, 'Time after which a client repeats a request.'),
  requestTimeout: duration(
    4000,
    'Time after which a client gives up on a saga, whose outcome is then unknown.',
  ),
  outcomesKept: integer(
    1000,
    'Number of outcomes that an orchestrator remembers for clients that ask again. It should exceed the ' +
      'number of sagas started within a requestTimeout.',
  ),
  ...compactionOptions,
} as const satisfies OptionTable;

export type SagaOptions = OptionsOf<typeof sagaOptions>;

export type OrchestratorOptions = Pick<
  SagaOptions,
  'stepTimeout' | 'attempts' | 'backoff' | 'compensationAttempts' | 'outcomesKept' | 'compactionRecords'
>;
