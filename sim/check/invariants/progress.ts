/** Liveness: whether clients are served again once the faults are over. */
import type { History, Operation } from '../history.ts';
import { counted, showUs } from '../plain.ts';
import { failed, inconclusive, passed, shownByOperations, type Verdict, type Violation } from '../verdict.ts';
import { namedWithKey } from '../wording.ts';
import type { LivenessCheck, RecoveryUs } from './invariant.ts';

export interface ProgressOptions {
  /** How long the system may take to recover, and then to answer each operation, in virtual microseconds. */
  readonly withinUs: number;
}

/**
 * Every operation that is pending when the recovery phase begins, or is invoked during it, ends within the bound. The
 * clock starts with the call, or with the phase if that is later. Operations invoked after the bound must be
 * answered, since the system has had its time to recover: none may end with its outcome unknown. A refusal is an
 * answer, but of five or more operations at least one must succeed. If others succeed, twenty of one kind, such as `put`,
 * may not all time out. Nor may ten of one kind from one client, if others succeed with three quarters of theirs.
 *
 * Operations whose bound ends after the phase are not judged one by one, but most of them must not end with their
 * outcome unknown. Those whose client was killed while it waited are not judged.
 * Inconclusive if there is nothing to judge.
 */
export function progress({ withinUs }: ProgressOptions): LivenessCheck {
  return {
    name,
    about: `Once the faults are over, every operation is answered within ${showUs(withinUs)}.`,
    kind: 'eventually',
    judge: (history, recoveryUs) => judge(history, recoveryUs, withinUs),
  };
}

const name = 'progress';
const violationsMax = 5;
/** Fewer operations may all be refused by a system that works, such as transfers from an empty account. */
const refusalsMin = 5;
/** A system that has just recovered may time out on fewer operations of a rare kind. */
const sameKindMin = 20;
/** Like `sameKindMin`, for the operations of one client. */
const sameClientMin = 10;

function judge(history: History, recoveryUs: RecoveryUs, withinUs: number): Verdict {
  const violations: Violation[] = [];
  const abandoned = abandonedIn(history);
  const due: Operation[] = [];
  const during: Operation[] = [];
  for (const operation of history) {
    const { callUs, type } = operation;
    if (callUs === undefined || abandoned.has(operation)) continue;
    const endUs = operation.returnUs ?? Number.POSITIVE_INFINITY;
    if (endUs < recoveryUs.from) continue;
    during.push(operation);
    const dueUs = Math.max(callUs, recoveryUs.from) + withinUs;
    if (dueUs > recoveryUs.to) continue;
    due.push(operation);
    const hadTimeToRecover = callUs >= recoveryUs.from + withinUs;
    if (endUs <= dueUs && !(hadTimeToRecover && type === 'info')) continue;
    violations.push(buildViolation(operation, callUs, recoveryUs.from, dueUs));
    if (violations.length === violationsMax) break;
  }
  if (violations.length > 0) return failed(...violations);
  const noneOf = (operations: readonly Operation[], what: string, whose = ''): Verdict => {
    const message =
      `none of the ${counted(operations.length, what)}${whose} in the recovery phase, which began at ` +
      `${showUs(recoveryUs.from)}, succeeded`;
    const { about } = shownByOperations(operations.slice(0, violationsMax));
    return failed({ check: name, message, about, atUs: recoveryUs.to });
  };
  const succeeded = during.filter(({ type }) => type === 'ok').length;
  // An earlier operation may have used up its attempts during the faults.
  const tried = during.filter(({ callUs, returnUs }) => callUs! >= recoveryUs.from && returnUs !== null);
  const isOverdue = recoveryUs.to - recoveryUs.from > withinUs;
  if (succeeded === 0 && isOverdue && tried.length >= refusalsMin) return noneOf(tried, 'operation');
  if (due.length === 0) {
    return inconclusive(
      'no operation was due in the recovery phase, so nothing shows whether there is progress',
    );
  }
  if (succeeded === 0) {
    return inconclusive(
      `none of ${counted(due.length, 'operation')} in the recovery phase succeeded, but that is too few to judge`,
    );
  }
  const late = during.filter(
    ({ callUs, returnUs }) => callUs! >= recoveryUs.from + withinUs && returnUs !== null,
  );
  const unknown = late.filter(({ type }) => type === 'info');
  if (unknown.length >= sameClientMin && unknown.length * 2 > late.length) {
    const message =
      `${unknown.length} of ${counted(late.length, 'operation')} ended without an answer, although they began ` +
      `${showUs(withinUs)} or more after the recovery phase did at ${showUs(recoveryUs.from)}`;
    const { about } = shownByOperations(unknown.slice(0, violationsMax));
    return failed({ check: name, message, about, atUs: recoveryUs.to });
  }
  const allTimedOut = (operations: readonly Operation[], min: number) =>
    operations.length >= min && operations.every(({ type }) => type === 'info');
  for (const kind of new Set(due.map(({ f }) => f))) {
    const operations = during.filter(({ f }) => f === kind);
    if (operations.length <= succeeded && allTimedOut(operations, sameKindMin)) {
      return noneOf(operations, `${kind} operation`);
    }
    for (const client of new Set(operations.map((operation) => operation.client))) {
      const its = operations.filter((operation) => operation.client === client);
      if (client === undefined || !allTimedOut(its, sameClientMin)) continue;
      const others = operations.filter((operation) => operation.client !== client);
      const served = others.filter(({ type }) => type === 'ok').length;
      // If others also time out often, this client may just have been unlucky.
      if (served >= sameClientMin && served >= 0.75 * others.length) {
        return noneOf(its, `${kind} operation`, ` of ${client}`);
      }
    }
  }
  return passed;
}

function buildViolation(operation: Operation, callUs: number, fromUs: number, dueUs: number): Violation {
  const { returnUs, type } = operation;
  const since =
    callUs < fromUs ? ` and still pending when the recovery phase began at ${showUs(fromUs)},` : '';
  const outcome =
    returnUs === undefined || returnUs === null
      ? 'was never answered'
      : type === 'info'
        ? `ended at ${showUs(returnUs)} without an answer`
        : `was not answered until ${showUs(returnUs)}`;
  const message =
    `${namedWithKey(operation)}, called at ${showUs(callUs)}${since} ${outcome}; an answer was due by ` +
    `${showUs(dueUs)}`;
  return { check: name, message, about: shownByOperations([operation]).about, atUs: dueUs };
}

/**
 * Operations that were pending when their client was killed: it later called again under another process id. A history with sessions
 * ends such operations itself, and its clients may have several calls in flight.
 */
function abandonedIn(history: History): Set<Operation> {
  const lastCallOf = new Map<string, Operation>();
  for (const operation of history) {
    if (operation.client === undefined) continue;
    const last = lastCallOf.get(operation.client);
    if (last === undefined || last.call < operation.call) lastCallOf.set(operation.client, operation);
  }
  return new Set(
    history.filter((operation) => {
      const { client, type, call, process } = operation;
      const last = client === undefined ? undefined : lastCallOf.get(client);
      const isPending = type === 'info' && operation.return === null && operation.session === undefined;
      return isPending && last !== undefined && last.call > call && last.process !== process;
    }),
  );
}
