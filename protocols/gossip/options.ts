import { retryOptions } from '../calls.ts';
import { compactionOptions } from '../compacted-journal.ts';
import type { OptionsOf, OptionTable } from '../options.ts';

export const gossipOptions = {
  mode: {
    type: 'choice',
    default: 'push-pull',
    of: ['push', 'pull', 'push-pull'],
    about:
      'Whether a server sends entries that its partner lacks (push), fetches those that it lacks itself (pull), or both.',
  },
  interval: {
    type: 'duration',
    default: 100,
    min: 1,
    about: 'Length of a round, in which each server contacts its partners once.',
  },
  fanout: {
    type: 'integer',
    default: 1,
    min: 1,
    about: 'How many random partners a server contacts per round.',
  },
  antiEntropy: {
    type: 'integer',
    default: 1,
    min: 1,
    about: 'Compare complete copies only in every n-th round.',
  },
  rumours: {
    type: 'integer',
    default: 0,
    min: 0,
    about: 'Repeat a new entry in every round until this many partners knew it already; 0 disables rumours.',
  },
  tombstoneLifetime: {
    type: 'duration',
    default: 10_000,
    min: 0,
    about: 'Keep a tombstone for at least this long, and until every server is known to have it.',
  },
  durable: {
    type: 'flag',
    default: true,
    about:
      'Write entries to disk before they become visible. Otherwise a restart loses those that have not spread yet.',
  },
  exchangeTimeout: {
    type: 'duration',
    default: 500,
    min: 1,
    about: 'How long a server waits for a partner.',
  },
  ...retryOptions,
  ...compactionOptions,
} as const satisfies OptionTable;

export type GossipOptions = OptionsOf<typeof gossipOptions>;
