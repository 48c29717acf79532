/** Unique identifiers. */
import { counter, leasedSnowflake, ranges, snowflake, uuid } from '../../protocols/ids/main.ts';
import { knownBad } from './known-bad.ts';
import { ids } from './workload.ts';

export const protocols = [snowflake, leasedSnowflake, uuid, ranges, counter, ...knownBad];

export const workloads = [ids];

export { idChecks as checks } from './invariants.ts';
