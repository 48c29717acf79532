/** Liveness: how long clients had to wait to be served once the faults were over. All times are in virtual microseconds. */

import { answerOf } from './answers.ts';
import type { History, Operation } from './history.ts';
import { failuresMin } from './invariants/serving.ts';
import { counted, showUs } from './plain.ts';
import { failed, passed, pending, shownByOperations, type Verdict, type Violation } from './verdict.ts';
import { endOfFaults, namedWithKey, wayOf } from './wording.ts';

export interface ProgressTerms {
  /** When the faults and their effects were over. */
  readonly fromUs: number;
  readonly nowUs: number;
  readonly withinUs: number;
  readonly areClocksWrong?: boolean;
  /** Whether links go on losing packets. */
  readonly isLossy?: boolean | undefined;
}

/** The operations that a streak affects: all, those of one kind, or those of one kind with one key or from one client. */
export type StreakScope = 'all' | 'kind' | 'key' | 'client';

/** Operations that have failed, without a success in their scope between them. */
export interface Streak {
  readonly scope: StreakScope;
  readonly failures: readonly Operation[];
  /** For how long clients were seen to ask in vain. */
  readonly lengthUs: number;
  /** Whether nothing in its scope had succeeded before it, and whether nothing has since. */
  readonly isFirst: boolean;
  readonly isLast: boolean;
  /** Whether a tenth of the operations that are not part of it have timed out. */
  readonly isAmidTimeouts?: boolean;
}

/** On a lossy network, fewer timeouts in a row may be chance. So may fewer failures of one of the many keys and clients. */
const chanceFailuresMax = 9;
/** The same for a system in which many operations time out anyway. */
export const flakyFailuresMax = 29;

const isUnanswered = (operation: Operation): boolean => answerOf(operation) === 'none';

/** Whether a streak has too many failures to be chance. If nothing at all has succeeded since the faults, and no link loses packets, any number will do. */
export function isTelling(
  { scope, failures, isFirst, isAmidTimeouts }: Streak,
  { isLossy }: ProgressTerms,
): boolean {
  if (isLossy && isAmidTimeouts && failures.some(isUnanswered)) return failures.length > flakyFailuresMax;
  const mayBeChance = isNarrow(scope) || ((scope === 'kind' || isLossy) && failures.some(isUnanswered));
  return mayBeChance
    ? failures.length > chanceFailuresMax
    : failures.length >= failuresMin || (scope === 'all' && isFirst);
}

export const isNarrow = (scope: StreakScope): boolean => scope === 'key' || scope === 'client';

/**
 * The streaks among operations that have ended since the faults, beginning with the widest scope.
 * @param isFailure any other operation counts as a success
 */
export function streaksIn(
  ended: History,
  isFailure: (operation: Operation, scope: StreakScope) => boolean,
  terms: ProgressTerms,
): Streak[] {
  const inOrder = ended.toSorted((left, right) => left.return! - right.return!);
  const kinds = [...Map.groupBy(inOrder, ({ f }) => f).values()].filter((kind) =>
    kind.some((operation) => isFailure(operation, 'kind')),
  );
  const split = (field: 'key' | 'client') =>
    kinds.flatMap((kind) => [...Map.groupBy(kind, (each) => each[field]).values()]);
  const groups = { all: [inOrder], kind: kinds, key: split('key'), client: split('client') };
  const streaks: Streak[] = [];
  const timeouts = ended.filter(isUnanswered).length;
  for (const scope of ['all', 'kind', 'key', 'client'] as const) {
    for (const group of groups[scope]) {
      let first = 0;
      for (let at = 0; at <= group.length; at += 1) {
        if (at < group.length && isFailure(group[at]!, scope)) continue;
        if (at > first) {
          const lengthUs = timeSpentOn(
            group.slice(first, at + 1),
            at - first,
            group[first - 1]?.returnUs ?? 0,
            terms,
          );
          const failures = group.slice(first, at);
          const otherTimeouts = timeouts - failures.filter(isUnanswered).length;
          streaks.push({
            scope,
            failures,
            isAmidTimeouts: 10 * otherTimeouts > ended.length - failures.length,
            lengthUs,
            isFirst: first === 0,
            isLast: at === group.length,
          });
        }
        first = at + 1;
      }
    }
  }
  return streaks;
}

/**
 * The time from the first of some failures to the success that follows them, if there is one. The system may have worked while nobody
 * asked, so the pause before that success does not count, and no other counts for more than a quarter of the bound.
 */
function timeSpentOn(
  attempts: History,
  failures: number,
  afterUs: number,
  { fromUs, withinUs }: ProgressTerms,
): number {
  let [totalUs, reachedUs] = [0, Math.max(afterUs, fromUs)];
  for (const [at, { callUs = 0, returnUs }] of attempts.entries()) {
    const startUs = Math.max(callUs, reachedUs);
    if (at > 0 && at < failures) totalUs += Math.min(startUs - reachedUs, Math.floor(withinUs / 4));
    reachedUs = Math.max(startUs, returnUs!);
    totalUs += reachedUs - startUs;
  }
  return totalUs;
}

/** One streak of all the failures with which a kind of operation has begun on any key, if there are several such streaks. */
export function joinedFirstStreaks(streaks: readonly Streak[], terms: ProgressTerms): Streak[] {
  const parts = streaks.filter(
    ({ scope, isFirst, failures }) => scope === 'key' && isFirst && failures.length >= failuresMin,
  );
  if (parts.length < 2) return [];
  const failures = parts.flatMap((part) => part.failures).sort((left, right) => left.call - right.call);
  const sumUs = parts.reduce((sum, part) => sum + part.lengthUs, 0);
  const lengthUs = Math.min(sumUs, timeSpentOn(failures, failures.length, 0, terms));
  return [
    {
      scope: 'all',
      failures,
      lengthUs,
      isFirst: true,
      isLast: false,
      isAmidTimeouts: parts.some((part) => part.isAmidTimeouts),
    },
  ];
}

/** How long an operation has kept its client waiting since the faults. */
export const waitOf = ({ callUs = 0, returnUs }: Operation, { fromUs, nowUs }: ProgressTerms): number =>
  (returnUs ?? nowUs) - Math.max(callUs, fromUs);

/** An operation that is still open at its bound can no longer meet it. */
export const isLate = (operation: Operation, terms: ProgressTerms): boolean =>
  waitOf(operation, terms) + Number(operation.return === null) > terms.withinUs;

const check = 'progress';

export function lateAnswer(
  operation: Operation,
  { fromUs, withinUs, areClocksWrong }: ProgressTerms,
): Violation {
  const { callUs = 0, returnUs = null, type } = operation;
  const dueUs = Math.max(callUs, fromUs) + withinUs;
  const outcome =
    returnUs === null
      ? 'was never answered'
      : type === 'info'
        ? `ended at ${showUs(returnUs)} without an answer`
        : `was not answered until ${showUs(returnUs)}`;
  const message = `${namedWithKey(operation)}, called at ${showUs(callUs)}, ${outcome}; ${endOfFaults(fromUs, areClocksWrong)}, and an answer was due by ${showUs(dueUs)}`;
  return { check, message, about: shownByOperations([operation]).about, atUs: dueUs };
}

export function longStreak(
  { scope, failures }: Streak,
  { fromUs, withinUs, areClocksWrong }: ProgressTerms,
): Violation {
  const [first, last] = [failures[0]!, failures.at(-1)!];
  const { f, key, client, callUs = 0 } = first;
  const whose = {
    all: '',
    kind: '',
    key: key === undefined ? '' : ` on key ${JSON.stringify(key)}`,
    client: ` of ${client}`,
  }[scope];
  const subject = counted(
    failures.length,
    failures.every((other) => other.f === f) ? `${f} operation` : 'operation',
  );
  const ways = [...new Set(failures.map(wayOf))].slice(0, failuresMin).join(', ');
  const message =
    `${subject}${whose} kept failing from ${showUs(callUs)} until ${showUs(last.returnUs!)} (${ways}), although ` +
    `${endOfFaults(fromUs, areClocksWrong)}, and clients must be served within ${showUs(withinUs)}`;
  return {
    check,
    message,
    about: shownByOperations([...failures.slice(0, 2), last]).about,
    atUs: last.returnUs!,
  };
}

/** A system that has had its time to recover may leave an operation unanswered now and then, but not most of them. */
export function mostlyAnswered(
  ended: History,
  { fromUs, nowUs, withinUs, areClocksWrong }: ProgressTerms,
): Verdict {
  const isDue = nowUs > fromUs + withinUs;
  const sinceUs = isDue ? fromUs + withinUs : (fromUs + nowUs) / 2;
  const due = ended.filter(({ callUs = 0 }) => callUs >= sinceUs);
  const unanswered = due.filter(isUnanswered);
  if (unanswered.length <= Math.max(chanceFailuresMax, due.length / 2)) return passed;
  if (!isDue) return pending('most operations still got no answer when the run ended');
  const message = `${unanswered.length} of ${counted(due.length, 'operation')} since ${showUs(sinceUs)} ended without an answer, although ${endOfFaults(fromUs, areClocksWrong)}`;
  return failed({
    check,
    message,
    about: shownByOperations(unanswered.slice(0, failuresMin)).about,
    atUs: nowUs,
  });
}
