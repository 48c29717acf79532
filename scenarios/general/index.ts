/** A workload, checks and models for protocols of many families. */
import { models as modelsByName } from '../../sim/check/index.ts';
import { alerts } from './alerts.ts';
import { generalChecks } from './checks.ts';
import { consistencyChecks } from './consistency.ts';
import { fieldChecks } from './fields.ts';
import { fewValues, kv } from './kv.ts';
import { logChecks } from './logs.ts';
import { freshAtRest, outdated, writesKept } from './outdated.ts';
import { allOrNothing, promisesKept } from './promises.ts';
import { replicaChecks } from './replicas.ts';

export const workloads = [kv, fewValues];

export const checks = [
  ...generalChecks,
  ...fieldChecks,
  alerts,
  promisesKept,
  allOrNothing,
  ...consistencyChecks,
  ...logChecks,
  ...replicaChecks,
  outdated,
  writesKept,
  freshAtRest,
];

export const models = [...modelsByName.values()];
