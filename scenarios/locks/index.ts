/** Locks, and the resources that they guard. */
import {
  coordinationLock,
  databaseLock,
  localLock,
  raftLock,
  redlockLock,
  replicatedLock,
  singleServerLock,
} from '../../protocols/locks/index.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import type { Check, Workload } from '../../sim/index.ts';
import { deadlockChecks } from './deadlock-invariants.ts';
import { lockChecks } from './invariants.ts';
import { knownBad } from './known-bad.ts';
import { sectionChecks } from './section-invariants.ts';
import { sections } from './section-workload.ts';
import { lock } from './workload.ts';

export const protocols: readonly Protocol[] = [
  singleServerLock,
  redlockLock,
  replicatedLock,
  raftLock,
  coordinationLock,
  localLock,
  databaseLock,
  ...knownBad,
];

export const workloads: readonly Workload[] = [lock, sections];

export const checks: readonly Check[] = [...lockChecks, ...sectionChecks, ...deadlockChecks];
