/** Service discovery with one bug each. */
import { gossipDiscoveryWith } from '../../protocols/discovery/index.ts';
import { variant } from '../general/variant.ts';

export const knownBad = [
  variant(
    'zoo/discovery-waits-for-news',
    'Service discovery whose clients use an instance until the registry says that it is gone.',
    gossipDiscoveryWith({ isCurrent: () => true }),
    { options: { ttl: 500, refreshInterval: 100, checkInterval: 100 } },
  ),
  variant(
    'zoo/discovery-renews-by-gossip',
    'Service discovery in which a registration gets a new lease whenever one server learns of it from another.',
    gossipDiscoveryWith({ inheritedMs: (_, ttlMs) => ttlMs }),
    { options: { ttl: 500, refreshInterval: 100, checkInterval: 100 } },
  ),
  variant(
    'zoo/discovery-counts-from-arrival',
    'Service discovery in which a late renewal prolongs the registration of an instance that is gone.',
    gossipDiscoveryWith({ leaseStartMs: (_, arrivedMs) => arrivedMs }),
    { options: { ttl: 500, refreshInterval: 100, checkInterval: 100 }, faults: ['kill', 'hold'] },
  ),
];
