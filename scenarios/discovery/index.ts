/** Service discovery. */
import { coordinationDiscovery, gossipDiscovery } from '../../protocols/discovery/index.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import type { Workload } from '../../sim/index.ts';
import { knownBad } from './known-bad.ts';
import { requests } from './workload.ts';

export const protocols: readonly Protocol[] = [gossipDiscovery, coordinationDiscovery, ...knownBad];

export const workloads: readonly Workload[] = [requests];

export { discoveryChecks as checks } from './invariants.ts';
