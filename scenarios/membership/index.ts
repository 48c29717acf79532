/** Group membership. */
import { swim } from '../../protocols/membership/main.ts';
import { knownBad } from './known-bad.ts';
import { membership } from './workload.ts';

export const protocols = [swim, ...knownBad];

export const workloads = [membership];

export { membershipChecks as checks } from './invariants.ts';
