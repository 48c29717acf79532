/** A replicated map that is synchronized by gossip: hosts exchange entries with random other hosts. */
import type { Protocol } from '../protocol.ts';
import { mapClient } from './map.ts';
import { gossipNode } from './node.ts';
import { type GossipOptions, gossipOptions } from './options.ts';
import { soundRules, type TombstoneRules } from './tombstones.ts';

/** Gossip with some of its tombstone rules replaced, to show why they are needed. */
export function gossipWith(rules: Partial<TombstoneRules>) {
  return {
    name: 'gossip/map',
    about: 'An eventually consistent map with a copy at every host, synchronized by gossip.',
    guarantee:
      'Available at every host that is up. Once writing stops and hosts can reach each other, all copies converge; of two ' +
      'concurrent writes to a key, the one with the larger timestamp wins. An entry that a host has seen deleted never ' +
      'reappears there, however long other hosts were disconnected. Demers et al., Epidemic Algorithms for Replicated ' +
      'Database Maintenance, PODC 1987, §1 and §2; Karp et al., Randomized Rumor Spreading, FOCS 2000.',
    options: gossipOptions,
    roles: {
      node: {
        prefix: 'n',
        count: 5,
        program: (options: GossipOptions) => gossipNode(options, { ...soundRules, ...rules }),
      },
    },
    clients: { map: mapClient },
  } satisfies Protocol;
}

export const gossip = gossipWith({});

export { dominates, type Entry, merged, supersedes, timestampText, type VersionVector } from './entries.ts';
export { type MapClient, mapClients } from './map.ts';
export type { GossipView } from './node.ts';
export { type GossipOptions, gossipOptions } from './options.ts';
export { Replica } from './replica.ts';
export { Rumours } from './rumours.ts';
export { canDrop, isObsolete, type TombstoneRules } from './tombstones.ts';
