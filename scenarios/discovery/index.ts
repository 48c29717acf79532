/** Service discovery. */
import { coordinationDiscovery, gossipDiscovery } from '../../protocols/discovery/main.ts';
import { knownBad } from './known-bad.ts';
import { requests } from './workload.ts';

export const protocols = [gossipDiscovery, coordinationDiscovery, ...knownBad];

export const workloads = [requests];

export { discoveryChecks as checks } from './invariants.ts';
