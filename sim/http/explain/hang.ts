/** The steps that explain a hang or a leak: the request that waits, the one that holds what it waits for, and the faults. */
import {
  type Candidate,
  eventStep,
  isAboutFault,
  operationStep,
  type StatementRole,
} from '../../engine/explain/candidates.ts';
import { lockBetween } from '../../engine/explain/deadlock.ts';
import { lockingAmong, withoutFailedLookups } from '../../engine/explain/statements.ts';
import type { RunRecord } from '../../engine/run/outcome.ts';
import type { TraceEventOf } from '../../engine/world/events.ts';
import type { HangEvidence, LeakEvidence } from '../evidence.ts';
import { involvedSteps, rivalsOf } from './rivals.ts';

type Statement = TraceEventOf<'statement'>;

/** The most statements shown per request, counting back from its last. Those with a role, such as taking the lock, are always shown. */
const statementsMax = 6;

/**
 * @param usual the steps chosen by the generic explanation. Only those about faults are kept
 * @param seenUs when the violation was noticed, if that was before the end of the run
 */
export function hangSteps(
  evidence: HangEvidence | LeakEvidence,
  { trace, history }: RunRecord,
  usual: readonly Candidate[],
  seenUs = Number.POSITIVE_INFINITY,
): Candidate[] {
  const all = withoutFailedLookups(trace.filter((event) => event.type === 'statement'));
  // What follows a deadlock, once a timeout has broken it, is of no interest.
  const isDeadlock =
    evidence.type === 'hang' && ['second connection', 'each other'].includes(evidence.waitsFor);
  const end = all.findLastIndex(
    ({ task, unanswered, atUs }) =>
      isDeadlock && unanswered && task.operation === evidence.request.operation && atUs <= seenUs,
  );
  const sent = end < 0 ? all : all.filter(({ unanswered }, at) => at === end || (at < end && !unanswered));
  const [waiter, holder] =
    evidence.type === 'hang' ? [evidence.request, evidence.holders[0]] : [undefined, evidence];
  const waiting = sent.filter(({ task }) => waiter !== undefined && task.operation === waiter.operation);
  const holding = sent.filter(
    ({ task, connection, stage }) =>
      holder !== undefined &&
      task.operation === holder.operation &&
      stage === 'done' &&
      (!('connection' in holder) || connection === holder.connection),
  );
  const hung = waiting.findLast(({ unanswered }) => unanswered);
  // A statement that waits for a lock appears in the trace twice: when the wait starts (`begun`), and at the end (`hung`).
  const begun = waiting.findLast(
    (event) =>
      event !== hung &&
      event.stage === 'wait' &&
      event.atUs >= (hung?.unanswered?.sinceUs ?? Number.POSITIVE_INFINITY),
  );
  const isLock = evidence.type === 'hang' && evidence.waitsFor === 'lock';
  const locking = isLock ? lockingAmong(holding, begun) : undefined;
  const lock = locking && hung && lockBetween(locking, begun ?? hung);
  // Check whether the lock's holder is stuck too. If it waits for something like a mutex, the database cannot detect the deadlock.
  const holderHung = sent.findLast(
    ({ task, unanswered }) =>
      isLock &&
      unanswered &&
      task.operation === holder?.operation &&
      task.operation !== waiter?.operation &&
      task.operation !== undefined,
  );
  const roles = new Map<Statement | undefined, StatementRole>([
    isLock ? [locking, 'takes the lock'] : [holding.at(-1), 'keeps the connection'],
    [hung, 'waits'],
    [holderHung, 'waits'],
  ]);
  const alongside = (evidence.type === 'hang' && evidence.alongside) || [];
  const rivals = rivalsOf(waiter?.operation, alongside, sent);
  const shown = [
    [...holding, ...(holderHung ? [holderHung] : [])],
    // The same wait is traced every time it is inspected, so keep only its last entry.
    waiting.filter((event) => event !== begun && (event === hung || !event.unanswered)),
    ...rivals.map(({ operation }) =>
      sent.filter(({ task, unanswered }) => task.operation === operation && !unanswered),
    ),
  ].flatMap((events) =>
    events.filter((event, at) => roles.has(event) || at >= events.length - statementsMax),
  );
  const involved = [
    ...(waiter?.operation === undefined
      ? []
      : [{ route: waiter.route, operation: waiter.operation, isAnswered: false }]),
    ...rivals,
  ];
  const keeper = history.find(
    ({ id }) => id !== undefined && id === holder?.operation && id !== waiter?.operation,
  );
  const endUs = Math.min(seenUs, trace.at(-1)?.atUs ?? 0);
  return [
    ...usual.filter(isAboutFault),
    ...[...new Set(shown)].map((event) =>
      eventStep(
        { ...event, atUs: event.unanswered?.sinceUs ?? event.atUs },
        roles.get(event),
        event === locking || event === hung ? lock : undefined,
      ),
    ),
    ...(keeper === undefined ? [] : [operationStep(keeper, trace.length)]),
    ...involvedSteps(involved, alongside, history, trace.length, endUs),
  ];
}
