import { retryOptions } from '../../building-blocks/calls.ts';
import { duration, integer, type OptionsOf, type OptionTable } from '../../options.ts';
import { multiPrimaryOptions } from '../multi-primary/options.ts';

export const capOptions = {
  strategy: {
    type: 'choice',
    default: 'cp',
    of: ['cp', 'ap', 'ca'],
    about:
      'What the store gives up: availability during partitions, consistency, or the tolerance of partitions.',
    meanings: {
      cp: 'Consistent: only a majority of the servers answers during a partition (Raft).',
      ap: 'Available: every server answers, and what they wrote is merged afterwards (multi-primary).',
      ca: 'Consistent, with fast reads, as long as all servers reach each other; otherwise none answers (synchronous primary).',
    },
  },
  availableMin: integer(
    0,
    'How many servers a server must reach, including itself, to serve clients. With 0, the strategy decides: a ' +
      'majority (cp), one (ap) or all (ca).',
  ),
  tooFew: {
    type: 'choice',
    default: 'refuse',
    of: ['refuse', 'wait', 'read-only', 'stale'],
    about: 'What clients get from a server that cannot reach enough servers.',
    meanings: {
      refuse: 'Operations fail at once.',
      wait: 'Operations wait until there are enough servers, or until requestTimeout.',
      'read-only': 'Reads return what the server has, which may be old; writes fail at once.',
      stale: 'Reads return what the server has, which may be old; writes wait.',
    },
  },
  detection: {
    type: 'choice',
    default: 'heartbeat',
    of: ['heartbeat', 'ping', 'gossip'],
    about: 'How servers notice a partition.',
    meanings: {
      heartbeat: 'A server stops receiving messages from another server.',
      ping: 'A server stops receiving replies to its pings, which also detects links that are cut in one direction.',
      gossip:
        'A server asks others whether they can reach its peer, so a single broken link does not count as a partition. ' +
        'This takes longer, but needs fewer messages in a large cluster (SWIM).',
    },
  },
  heartbeatInterval: duration(
    50,
    'How often a server sends a heartbeat or a ping to each other server; with gossip, to one of them.',
  ),
  heartbeatsMissed: integer(
    4,
    'The number of silent intervals after which a server is considered unreachable.',
  ),
  conflict: {
    ...multiPrimaryOptions.conflict,
    about: `With the strategy ap: ${multiPrimaryOptions.conflict.about}`,
  },
  ...retryOptions,
} as const satisfies OptionTable;

export type CapOptions = OptionsOf<typeof capOptions>;
