/** Gossip with one bug. */
import { gossipWith } from '../../protocols/gossip/index.ts';
import { variant } from '../general/variant.ts';

export const knownBad = [
  variant(
    'zoo/gossip-resurrects',
    'Gossip that drops tombstones after a fixed time, although a machine may be down for longer (Demers et al. §2).',
    gossipWith({
      canDrop: ({ age, lifetime }) => age >= lifetime,
      isObsolete: () => false,
    }),
    { options: { tombstoneLifetime: 500 } },
  ),
];
