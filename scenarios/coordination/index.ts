/** Coordination services, and what is built on them. */
import { coordination } from '../../protocols/coordination/main.ts';
import { configurationChecks, configure } from './configure.ts';
import { coordinationChecks } from './invariants.ts';
import { knownBad } from './known-bad.ts';
import { coordinate } from './workload.ts';

export const protocols = [coordination, ...knownBad];

export const workloads = [coordinate, configure];

export const checks = [...coordinationChecks, ...configurationChecks];
