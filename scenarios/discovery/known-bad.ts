/** Service discovery with one bug each. */
import { gossipDiscoveryWith } from '../../protocols/discovery/index.ts';
import type { Protocol } from '../../protocols/protocol.ts';

export const knownBad: readonly Protocol[] = [
  {
    ...gossipDiscoveryWith({ isCurrent: () => true }),
    name: 'zoo/discovery-waits-for-news',
    about: 'Service discovery whose clients use an instance until the registry says that it is gone.',
  },
  {
    ...gossipDiscoveryWith({ inheritedMs: (_, ttlMs) => ttlMs }),
    name: 'zoo/discovery-renews-by-gossip',
    about:
      'Service discovery in which a registration gets a new lease whenever one server learns of it from another.',
  },
  {
    ...gossipDiscoveryWith({ leaseStartMs: (_, arrivedMs) => arrivedMs }),
    name: 'zoo/discovery-counts-from-arrival',
    about: 'Service discovery in which a late renewal prolongs the registration of an instance that is gone.',
  },
];
