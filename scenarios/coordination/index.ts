/** Coordination services, and what is built on them. */
import { coordination } from '../../protocols/coordination/index.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import type { Check, Workload } from '../../sim/index.ts';
import { configurationChecks, configure } from './configure.ts';
import { coordinationChecks } from './invariants.ts';
import { knownBad } from './known-bad.ts';
import { coordinate } from './workload.ts';

export const protocols: readonly Protocol[] = [coordination, ...knownBad];

export const workloads: readonly Workload[] = [coordinate, configure];

export const checks: readonly Check[] = [...coordinationChecks, ...configurationChecks];
