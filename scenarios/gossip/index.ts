/** Maps that spread by gossip. */
import { gossip } from '../../protocols/gossip/main.ts';
import { knownBad } from './known-bad.ts';
import { entries } from './workload.ts';

export const protocols = [gossip, ...knownBad];

export const workloads = [entries];

export { gossipChecks as checks } from './invariants.ts';
