/** Locks, and the resources that they guard. */
import {
  coordinationLock,
  databaseLock,
  localLock,
  raftLock,
  redlockLock,
  replicatedLock,
  singleServerLock,
} from '../../protocols/locks/main.ts';
import { deadlockChecks } from './deadlock-invariants.ts';
import { lockChecks } from './invariants.ts';
import { knownBad } from './known-bad.ts';
import { sectionChecks } from './section-invariants.ts';
import { sections } from './section-workload.ts';
import { lock } from './workload.ts';

export const protocols = [
  singleServerLock,
  redlockLock,
  replicatedLock,
  raftLock,
  coordinationLock,
  localLock,
  databaseLock,
  ...knownBad,
];

export const workloads = [lock, sections];

export const checks = [...lockChecks, ...sectionChecks, ...deadlockChecks];
