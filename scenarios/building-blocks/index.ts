/** Checks for the protocols that share a building block: the replicated log, or the compacted journal. */
import { journalChecks } from './journals.ts';
import { replicaChecks } from './replicas.ts';

export const checks = [...replicaChecks, ...journalChecks];
