/** Event logs with one bug each. */
import { eventLogWith } from '../../protocols/events/log.ts';
import { shippingWith } from '../../protocols/events/shipping/index.ts';
import { variant } from '../general/variant.ts';

export const knownBad = [
  variant(
    'zoo/events-committed-first',
    'An event log whose consumers commit events before they handle them.',
    eventLogWith({ commitsFirst: () => true }),
    { options: { requestTimeout: 200, attemptTimeout: 100 } },
  ),
  variant(
    'zoo/events-start-at-end',
    'An event log whose new consumers start at its end, so that they miss what was sent before.',
    eventLogWith({ startOffset: (committed, end) => committed ?? end }),
    { options: { sessionTimeout: 400 } },
  ),
  variant(
    'zoo/events-sent-again',
    'An event log that appends an event again when its producer retries.',
    eventLogWith({}, { freshness: () => 'new' }),
  ),
  variant(
    'zoo/shipping-dual-write',
    'A shop that forgets to announce orders if it crashes after storing them: a dual write without an outbox.',
    shippingWith({ remembersEvents: false }),
  ),
  variant(
    'zoo/shipping-committed-first',
    'Workers that commit their offset before they have an order shipped.',
    shippingWith({ commitsFirst: () => true }),
    { options: { sessionTimeout: 400 } },
  ),
  variant(
    'zoo/shipping-repeats',
    'A depot that does not recognize events which are delivered again.',
    shippingWith({ isHandled: () => false }),
    { options: { sessionTimeout: 400 } },
  ),
];
