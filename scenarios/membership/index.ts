/** Group membership. */
import { swim } from '../../protocols/membership/index.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import type { Workload } from '../../sim/index.ts';
import { knownBad } from './known-bad.ts';
import { membership } from './workload.ts';

export const protocols: readonly Protocol[] = [swim, ...knownBad];

export const workloads: readonly Workload[] = [membership];

export { membershipChecks as checks } from './invariants.ts';
