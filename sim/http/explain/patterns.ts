/** Names the mistake behind a hang, a leak, a crash or a dropped request. The name only selects advice; it never decides a verdict. */

import { isPluginData } from '../../check/evidence.ts';
import type { Violation } from '../../check/index.ts';
import type { CounterexampleStep, StatementRole } from '../../engine/explain/candidates.ts';
import type { TraceEventOf } from '../../engine/world/events.ts';
import { intersect } from '../../engine/world/programs/read-write-sets.ts';
import type { DeploymentMistake } from '../evidence.ts';

const ofWaits = {
  lock: 'lock that is never released',
  'half-open': 'half-open connection',
  reply: 'missing timeout',
  pool: 'exhausted pool',
  'second connection': 'pool deadlock',
  'each other': 'missing response',
  program: 'missing response',
} as const;

export type RequestPattern =
  | DeploymentMistake
  | (typeof ofWaits)[keyof typeof ofWaits]
  | 'abandoned transaction'
  | 'connection leak'
  | 'crash'
  | 'deadlock'
  | 'invisible commit'
  | 'start-up race';

type Statement = TraceEventOf<'statement'>;

/** The statements among some steps, or only those with a role. */
export const statementsIn = (steps: readonly CounterexampleStep[], role?: StatementRole): Statement[] =>
  steps.flatMap((step) =>
    step.type === 'event' && step.event.type === 'statement' && (role ?? step.role) === step.role
      ? step.event
      : [],
  );

/** Undefined if the violation is not about requests, fits no pattern, or is for a plug-in to explain. */
export function requestPatternOf(
  { evidence }: Violation,
  steps: readonly CounterexampleStep[],
): RequestPattern | undefined {
  if (isPluginData(evidence)) return undefined;
  if (evidence?.type === 'deployment') return evidence.mistake;
  if (evidence?.type === 'leak') return 'connection leak';
  if (evidence?.type === 'hang')
    return evidence.waitsFor === 'lock' && evidence.holders[0]?.isAbandoned
      ? 'abandoned transaction'
      : ofWaits[evidence.waitsFor];
  if (readsInvisibleCommit(steps)) return 'invisible commit';
  // The replicas that sent statements while starting. A start-up race is checked before a crash, since the replica that loses a race for a
  // migration usually crashes.
  const starters = new Set(statementsIn(steps).flatMap(({ task, client }) => (task.isStart ? client : [])));
  if (starters.size > 1) return 'start-up race';
  if (statementsIn(steps, 'waits').length > 0) return 'deadlock';
  return evidence?.type === 'error' && evidence.crash !== undefined ? 'crash' : undefined;
}

/** Whether a program was told of a change, and has asked for its row while the commit of that change was still running. */
export function readsInvisibleCommit(steps: readonly CounterexampleStep[]): boolean {
  const statements = statementsIn(steps);
  return steps.some((step) => {
    if (step.type !== 'event' || step.event.type !== 'push' || step.event.kind !== 'change') return false;
    const { stage, service, client, channel, sentUs, atUs: receivedUs } = step.event;
    const table = [`${service}/${channel}`];
    const announced = step.event.values?.map(({ value }) => value) ?? [];
    const namesRow = ({ values = [] }: Statement) => values.some(({ value }) => announced.includes(value));
    const isOfWriter = (commit: Statement) =>
      statements.some(
        (write) =>
          write.connection === commit.connection &&
          write.atUs <= commit.atUs &&
          intersect(write.writes, table) &&
          namesRow(write),
      );
    const commit = statements.find(
      (event) =>
        event.host === service &&
        (event.overlapsFromUs ?? event.atUs) <= sentUs &&
        sentUs < event.atUs &&
        isOfWriter(event),
    );
    return (
      stage === 'received' &&
      commit !== undefined &&
      statements.some(
        (read) =>
          read.client === client &&
          intersect(read.reads, table) &&
          namesRow(read) &&
          receivedUs < read.atUs &&
          read.atUs < commit.atUs,
      )
    );
  });
}
