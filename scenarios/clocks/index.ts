/** Logical clocks. */
import { hybridClocks, lamportClocks, vectorClocks } from '../../protocols/clocks/main.ts';
import { knownBad } from './known-bad.ts';
import { stamps } from './workload.ts';

export const protocols = [lamportClocks, vectorClocks, hybridClocks, ...knownBad];

export const workloads = [stamps];

export { clockChecks as checks } from './invariants.ts';
