/** Finds the messages that have reached no handler in any run of a sweep. In a single run, a handler may just not be there yet. */

import { distinctBy } from '../../check/collections.ts';
import type { Outcome } from '../run/outcome.ts';
import type { UndeliveredMessage } from '../world/machines/undelivered.ts';

/** The first message to each unknown machine, and the first of each kind that never had a handler. */
export function neverDelivered(
  outcomes: readonly Pick<Outcome, 'undelivered' | 'handled'>[],
): UndeliveredMessage[] {
  const messages = distinctBy(
    outcomes.flatMap(({ undelivered = [] }) => undelivered),
    ({ why, kind, to }) => [why, why === 'no-machine' ? to : kind],
  );
  return messages.filter(
    ({ why, kind }) => why === 'no-machine' || !outcomes.some(({ handled }) => handled?.includes(kind)),
  );
}
