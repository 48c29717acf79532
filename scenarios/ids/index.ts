/** Unique identifiers. */
import { counter, leasedSnowflake, ranges, snowflake, uuid } from '../../protocols/ids/index.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import type { Workload } from '../../sim/index.ts';
import { knownBad } from './known-bad.ts';
import { ids } from './workload.ts';

export const protocols: readonly Protocol[] = [
  snowflake,
  leasedSnowflake,
  uuid,
  ranges,
  counter,
  ...knownBad,
];

export const workloads: readonly Workload[] = [ids];

export { idChecks as checks } from './invariants.ts';
