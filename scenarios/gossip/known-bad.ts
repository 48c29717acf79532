/** Gossip with one bug. */
import { gossipWith } from '../../protocols/gossip/index.ts';
import type { Protocol } from '../../protocols/protocol.ts';

const resurrects: Protocol = {
  ...gossipWith({
    canDrop: ({ age, lifetime }) => age >= lifetime,
    isObsolete: () => false,
  }),
  name: 'zoo/gossip-resurrects',
  about:
    'Gossip that drops tombstones after a fixed time, although a machine may be down for longer (Demers et al. §2).',
};

export const knownBad: readonly Protocol[] = [resurrects];
