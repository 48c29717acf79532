/** Logical clocks. */
import { hybridClocks, lamportClocks, vectorClocks } from '../../protocols/clocks/index.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import type { Workload } from '../../sim/index.ts';
import { knownBad } from './known-bad.ts';
import { stamps } from './workload.ts';

export const protocols: readonly Protocol[] = [lamportClocks, vectorClocks, hybridClocks, ...knownBad];

export const workloads: readonly Workload[] = [stamps];

export { clockChecks as checks } from './invariants.ts';
