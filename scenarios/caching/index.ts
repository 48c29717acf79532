/** Caches in front of a store. */
import { caching } from '../../protocols/caching/index.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import type { Workload } from '../../sim/index.ts';
import { knownBad } from './known-bad.ts';
import { cache } from './workload.ts';

export const protocols: readonly Protocol[] = [caching, ...knownBad];

export const workloads: readonly Workload[] = [cache];

export { cachingChecks as checks } from './invariants.ts';
