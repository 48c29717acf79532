/** Names the mistake behind a violation, from the statements that conflict. The name only selects advice; it never decides a verdict. */

import type { Violation } from '../../sim/check/verdict.ts';
import type { CounterexampleStep, StatementRole } from '../../sim/engine/explain/candidates.ts';
import type { TraceEventOf } from '../../sim/engine/world/events.ts';
import { intersect } from '../../sim/engine/world/programs/read-write-sets.ts';
import { readsInvisibleCommit, statementsIn } from '../../sim/http/explain/patterns.ts';
import { bugKinds, type EndStateEvidence } from '../end-states.ts';
import type { SerialEvidence, WebBugKind } from '../evidence.ts';
import { webEvidenceOf } from '../violations.ts';

export type Pattern =
  | Exclude<WebBugKind, 'race condition' | 'other end state'>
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
  | 'compensation';

type Statement = TraceEventOf<'statement'>;
type StatementsIn = (role?: StatementRole) => Statement[];

/** The SQLSTATE with which Postgres asks for a transaction to be retried. */
const serializationFailureCode = '40001';

function ofEndState({ state, steps }: EndStateEvidence): Pattern | undefined {
  if (steps.some(({ role }) => role === 'skips')) return 'skipped retry';
  if (steps.some(({ role }) => role === 'overwrites')) return 'late write';
  const kind = bugKinds[state.verdict];
  return kind === 'other end state' ? 'compensation' : kind;
}

/** Undefined if the violation is not one of the race finder's, or fits no pattern. */
export function patternOf(violation: Violation, steps: readonly CounterexampleStep[]): Pattern | undefined {
  const [{ cause }, evidence] = [violation, webEvidenceOf(violation)];
  if (evidence === undefined) return undefined;
  if (evidence.type === 'web/end-state') return ofEndState(evidence);
  if (readsInvisibleCommit(steps)) return 'invisible commit';
  if (statementsIn(steps, 'waits').length > 0) return 'deadlock';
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
      return ofRace(evidence, (role) => statementsIn(steps, role));
    default:
      return undefined;
  }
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
