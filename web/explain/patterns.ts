/** Names the mistake behind a violation, from the statements that conflict. The name only selects advice; it never decides a verdict. */

import type { Violation } from '../../sim/check/index.ts';
import type { CounterexampleStep, StatementRole } from '../../sim/engine/explain/candidates.ts';
import type { TraceEventOf } from '../../sim/engine/world/events.ts';
import { intersect } from '../../sim/engine/world/programs/footprints.ts';
import { bugKinds, type EndStateEvidence } from '../end-states.ts';
import type { DeploymentMistake, SerialEvidence, WebBugKind } from '../../sim/http/evidence.ts';

export type Pattern =
  | DeploymentMistake
  | Exclude<WebBugKind, 'race condition' | 'other end state' | 'hang'>
  | 'check-then-act'
  | 'lost update'
  | 'write skew'
  | 'missing transaction'
  | 'serialization failure'
  | 'job taken twice'
  | 'stale cache'
  | 'dual write'
  | 'invisible commit'
  | 'skipped retry'
  | 'late write'
  | 'compensation'
  | 'lock that is never released'
  | 'abandoned transaction'
  | 'half-open connection'
  | 'missing timeout'
  | 'exhausted pool'
  | 'missing response'
  | 'crash';

type Statement = TraceEventOf<'statement'>;
type StatementsIn = (role?: StatementRole) => Statement[];

/** The SQLSTATE with which Postgres asks for a transaction to be retried. */
const serializationFailureCode = '40001';

const ofWaits = {
  lock: 'lock that is never released',
  'half-open': 'half-open connection',
  reply: 'missing timeout',
  pool: 'exhausted pool',
  'second connection': 'pool deadlock',
  'each other': 'missing response',
  program: 'missing response',
} as const;

function ofEndState({ state, steps }: EndStateEvidence): Pattern | undefined {
  if (steps.some(({ role }) => role === 'skips')) return 'skipped retry';
  if (steps.some(({ role }) => role === 'overwrites')) return 'late write';
  const kind = bugKinds[state.verdict];
  return kind === 'other end state' ? 'compensation' : kind;
}

/** Undefined if the violation is not about requests, or fits no pattern. */
export function patternOf(
  { evidence, cause }: Violation,
  steps: readonly CounterexampleStep[],
): Pattern | undefined {
  if (evidence?.type === 'deployment') return evidence.mistake;
  if (evidence?.type === 'end-state') return ofEndState(evidence);
  if (evidence?.type === 'leak') return 'connection leak';
  if (evidence?.type === 'hang')
    return evidence.waitsFor === 'lock' && evidence.holders[0]?.isAbandoned
      ? 'abandoned transaction'
      : ofWaits[evidence.waitsFor];
  const statementsIn: StatementsIn = (role) =>
    steps.flatMap((step) =>
      step.type === 'event' && step.event.type === 'statement' && (role ?? step.role) === step.role
        ? step.event
        : [],
    );
  // The replicas that sent statements while starting. A start-up race is checked before a crash, since the replica that loses a race for a
  // migration usually crashes.
  const starters = new Set(statementsIn().flatMap(({ task, client }) => (task.isStart ? client : [])));
  if (readsInvisibleCommit(steps, statementsIn())) return 'invisible commit';
  if (evidence?.type !== 'serial' && starters.size > 1) return 'start-up race';
  if (statementsIn('waits').length > 0) return 'deadlock';
  if (evidence?.type === 'error' && evidence.crash !== undefined) return 'crash';
  if (evidence?.type !== 'serial') return undefined;
  switch (cause?.kind) {
    case 'deadlock':
    case 'error after a write':
    case 'unsafe retry':
    case 'start-up race':
    case 'endless refusal':
    case 'leftover file':
    case 'stale replica':
    case 'cache stampede':
      return cause.kind;
    case 'partial write':
      return evidence.spansMachines ? 'dual write' : 'missing transaction';
    case 'race condition':
      return ofRace(evidence, statementsIn);
    default:
      return undefined;
  }
}

/** Whether a program was told of a change, and has asked for its row while the commit of that change was still running. */
function readsInvisibleCommit(
  steps: readonly CounterexampleStep[],
  statements: readonly Statement[],
): boolean {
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

function ofRace(
  { differences, changes: data, rows, wrongPlace }: SerialEvidence,
  statementsIn: StatementsIn,
): Pattern | undefined {
  if (statementsIn().some(({ errorCode }) => errorCode === serializationFailureCode))
    return 'serialization failure';
  const [reads, changes, writes] = [
    statementsIn('stale read'),
    statementsIn('change'),
    statementsIn('stale write'),
  ];
  // `isDecision` means that the race led to a wrong decision rather than a wrong value. Run serially, a request would have been refused, or
  // would have found that its resource already exists.
  const isAnswerWrong = rows.some(({ place }) => place === wrongPlace);
  const isDecision = [...differences, ...(isAnswerWrong ? [] : data)].every(
    ({ serial }) => serial === undefined,
  );
  if (writes.length === 0) {
    const stored = statementsIn('write').filter(({ connection }) => connection !== undefined);
    const ofRequests = stored.filter(({ task }) => task.name !== 'background');
    if (stored.length > 2 && ofRequests.length > 1 && !isDecision) return 'missing transaction';
    return isDecision ? 'check-then-act' : statementsIn().length === 0 ? 'lost update' : undefined;
  }
  if ([...writes, ...changes].every(({ task }) => task.name === 'background')) return 'job taken twice';
  const copiesElsewhere = writes.every(
    (write) => write.reads.length === 0 && reads.some(({ host }) => host !== write.host),
  );
  if (statementsIn('early write').length > 0 || (copiesElsewhere && !isDecision)) return 'stale cache';
  if (writes.every(({ syntax, reads }) => syntax?.command === 'insert' && reads.length === 0))
    return 'check-then-act';
  const sharesRow = writes.some((write) => changes.some((change) => mayShareRow(write, change)));
  if (!sharesRow)
    return writes.every(({ syntax }) => syntax?.condition !== undefined) ? 'write skew' : 'check-then-act';
  return isDecision ? 'check-then-act' : 'lost update';
}

/** Two statements are only taken to write different rows of a table if their conditions differ in nothing but their values. */
function mayShareRow(left: Statement, right: Statement): boolean {
  const { key, parameters = [] } = left.syntax?.condition ?? {};
  const hasOtherValues = parameters.some((at) => left.parameters?.[at - 1] !== right.parameters?.[at - 1]);
  return intersect(left.writes, right.writes) && (key !== right.syntax?.condition?.key || !hasOtherValues);
}
