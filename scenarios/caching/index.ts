/** Caches in front of a store. */
import { caching } from '../../protocols/caching/main.ts';
import { knownBad } from './known-bad.ts';
import { cache } from './workload.ts';

export const protocols = [caching, ...knownBad];

export const workloads = [cache];

export { cachingChecks as checks } from './invariants.ts';
