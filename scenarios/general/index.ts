/** A workload, checks and models for protocols of many families. */
import { models as modelsByName } from '../../sim/check/index.ts';
import { alerts } from './alerts.ts';
import { generalChecks } from './checks.ts';
import { consistencyChecks } from './consistency.ts';
import { fieldChecks } from './fields.ts';
import { fewValues, kv } from './kv.ts';
import { replicatedLogChecks } from './log-invariants.ts';
import { logChecks } from './logs.ts';
import { oneVote } from './one-vote.ts';
import { freshAtRest, outdated, writesKept } from './outdated.ts';
import { allOrNothing, promisesKept } from './promises.ts';
import { quorumChecks } from './quorums.ts';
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
  ...quorumChecks,
  ...replicatedLogChecks,
  ...replicaChecks,
  oneVote,
  outdated,
  writesKept,
  freshAtRest,
];

export const models = [...modelsByName.values()];
