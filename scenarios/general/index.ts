/** A workload, checks and models for protocols of many families. */
import { models as modelsByName } from '../../sim/check/index.ts';
import { alerts } from './alerts.ts';
import { changesConfirmed } from './changes-confirmed.ts';
import { generalChecks } from './checks.ts';
import { consistencyChecks } from './consistency.ts';
import { fieldChecks } from './fields.ts';
import { fewValues, kv } from './kv.ts';
import { unknownGuarantee } from './ladder.ts';
import { freshAtRest, outdated, writesKept } from './outdated.ts';
import { allOrNothing, promisesKept } from './promises-kept.ts';

export const workloads = [kv, fewValues];

export const checks = [
  ...generalChecks,
  ...fieldChecks,
  alerts,
  promisesKept,
  allOrNothing,
  ...consistencyChecks,
  unknownGuarantee,
  changesConfirmed,
  outdated,
  writesKept,
  freshAtRest,
];

export const models = [...modelsByName.values()];
