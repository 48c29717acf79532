/** Replicated stores: with one primary, with several, and without a leader. */
import type { Protocol } from '../../protocols/protocol.ts';
import { cap, leaderless, multiPrimary, primarySecondary } from '../../protocols/replication/index.ts';
import type { Check, Workload } from '../../sim/index.ts';
import { capChecks } from './cap-invariants.ts';
import { knownBadCap } from './cap-known-bad.ts';
import { ageCoversMissing, dated } from './dated-workload.ts';
import { leaderlessChecks } from './leaderless-invariants.ts';
import { knownBadLeaderless } from './leaderless-known-bad.ts';
import { multiPrimaryChecks } from './multi-primary-invariants.ts';
import { knownBadMultiPrimaries } from './multi-primary-known-bad.ts';
import { objects } from './objects-workload.ts';
import { operated } from './operated-workload.ts';
import { primaryChecks } from './primary-invariants.ts';
import { knownBadPrimaries } from './primary-known-bad.ts';
import { siblings } from './siblings-workload.ts';
import { versioned } from './versioned-workload.ts';

export const protocols: readonly Protocol[] = [
  primarySecondary,
  ...knownBadPrimaries,
  leaderless,
  ...knownBadLeaderless,
  multiPrimary,
  ...knownBadMultiPrimaries,
  cap,
  ...knownBadCap,
];

export const workloads: readonly Workload[] = [siblings, objects, operated, dated, versioned];

export const checks: readonly Check[] = [
  ...leaderlessChecks,
  ...primaryChecks,
  ...multiPrimaryChecks,
  ...capChecks,
  ageCoversMissing,
];
