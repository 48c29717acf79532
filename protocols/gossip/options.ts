import { retryOptions } from '../building-blocks/calls.ts';
import { compactionOptions } from '../building-blocks/compacted-journal.ts';
import { duration, flag, integer, type OptionsOf, type OptionTable } from '../options.ts';

export const gossipOptions = {
  mode: {
    type: 'choice',
    default: 'push-pull',
    of: ['push', 'pull', 'push-pull'],
    about:
      'Whether a server sends entries that its partner lacks (push), fetches those that it lacks itself (pull), or both.',
  },
  interval: duration(100, 'Length of a round, in which each server contacts its partners once.'),
  fanout: integer(1, 'How many random partners a server contacts per round.'),
  antiEntropy: integer(1, 'Compare complete copies only in every n-th round.'),
  rumours: integer(
    0,
    'Repeat a new entry in every round until this many partners knew it already; 0 disables rumours.',
  ),
  tombstoneLifetime: duration(
    10_000,
    'Keep a tombstone for at least this long, and until every server is known to have it.',
    { min: 0 },
  ),
  durable: flag(
    true,
    'Write entries to disk before they become visible. Otherwise a restart loses those that have not spread yet.',
  ),
  exchangeTimeout: duration(500, 'How long a server waits for a partner.'),
  ...retryOptions,
  ...compactionOptions,
} as const satisfies OptionTable;

export type GossipOptions = OptionsOf<typeof gossipOptions>;
