import { cap, leaderless, multiPrimary, primarySecondary } from '../../protocols/replication/main.ts';
import { capChecks } from './cap-invariants.ts';
import { ageCoversMissing, dated } from './dated-workload.ts';
import { knownBadCap, knownBadLeaderless, knownBadMultiPrimaries, knownBadPrimaries } from './known-bad.ts';
import { leaderlessChecks } from './leaderless-invariants.ts';
import { multiPrimaryChecks } from './multi-primary-invariants.ts';
import { objects } from './objects-workload.ts';
import { operated } from './operated-workload.ts';
import { primaryChecks } from './primary-invariants.ts';
import { siblings } from './siblings-workload.ts';
import { versioned } from './versioned-workload.ts';

export const protocols = [
  primarySecondary,
  ...knownBadPrimaries,
  leaderless,
  ...knownBadLeaderless,
  multiPrimary,
  ...knownBadMultiPrimaries,
  cap,
  ...knownBadCap,
];

export const workloads = [siblings, objects, operated, dated, versioned];

export const checks = [
  ...leaderlessChecks,
  ...primaryChecks,
  ...multiPrimaryChecks,
  ...capChecks,
  ageCoversMissing,
];
