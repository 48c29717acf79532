/** A replicated map that is synchronized by gossip: servers exchange entries with randomly chosen peers. */

import { withReplaced } from '../building-blocks/replaced-rules.ts';
import type { Protocol } from '../protocol.ts';
import { mapClient } from './map.ts';
import { type GossipOptions, gossipOptions } from './options.ts';
import { gossipServer } from './server.ts';
import { soundRules, type TombstoneRules } from './tombstones.ts';

/** Gossip with some of its tombstone rules replaced, to show why they are needed. */
export function gossipWith(rules: Partial<TombstoneRules>) {
  return {
    name: 'gossip/map',
    about: 'An eventually consistent map with a copy at every server, synchronized by gossip.',
    guarantee:
      'Available at every server that is up. Once writing stops and servers can reach each other, all copies converge; of two ' +
      'concurrent writes to a key, the one with the larger timestamp wins. An entry that a server has seen deleted never ' +
      'reappears there, however long other servers were disconnected. Demers et al., Epidemic Algorithms for Replicated ' +
      'Database Maintenance, PODC 1987, §1 and §2; Karp et al., Randomized Rumor Spreading, FOCS 2000.',
    guarantees: ({ durable }: GossipOptions) => ({
      checks: [
        { converges: { fields: 'entries.*.value', lossy: !durable } },
        ...(durable ? ['deleted-stays-deleted', 'writes-stored'] : []),
        'clock-ahead',
        'progress',
      ],
      notGuaranteed: { 'that a read returns the latest write': 'checks: [bounded-staleness]' },
    }),
    options: gossipOptions,
    roles: {
      node: {
        prefix: 'n',
        count: 5,
        program: (options: GossipOptions) => gossipServer(options, withReplaced(soundRules, rules)),
      },
    },
    clients: { map: mapClient },
  } satisfies Protocol;
}

/**
 * `gossip/map` is an eventually consistent map with a copy on every server. When two writes are concurrent, the one with the
 * larger timestamp wins, and a deleted entry never reappears. The service is available on every server that is up.
 *
 * Source: Demers et al., *Epidemic Algorithms for Replicated Database Maintenance*, PODC 1987, §1 and §2.
 */
export const gossip = gossipWith({});
