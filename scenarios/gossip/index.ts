/** Maps that spread by gossip. */
import { gossip } from '../../protocols/gossip/index.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import type { Workload } from '../../sim/index.ts';
import { knownBad } from './known-bad.ts';
import { entries } from './workload.ts';

export const protocols: readonly Protocol[] = [gossip, ...knownBad];

export const workloads: readonly Workload[] = [entries];

export { gossipChecks as checks } from './invariants.ts';
