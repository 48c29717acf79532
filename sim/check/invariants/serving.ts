/** Liveness of a service: whether it keeps failing or refusing requests although the faults are over. */
import { type AnswerKind, answerOf } from '../answers.ts';
import type { History, Operation } from '../history.ts';
import { counted, showUs } from '../plain.ts';
import { failed, inconclusive, passed, shownByOperations, type Verdict } from '../verdict.ts';
import { endOfFaults, wayOf } from '../wording.ts';
import type { RecoveryUs } from './invariant.ts';

/** The moments of a run that matter here, in virtual microseconds. */
export interface ServingTimes {
  readonly recoveryUs: RecoveryUs;
  /** Requests from this time on are judged. */
  readonly dueUs: number;
  /** Infinite if there was no fault. */
  readonly firstFaultUs: number;
  /** Whether wall clocks have stayed wrong in the recovery phase. */
  readonly areClocksWrong?: boolean;
}

/** Fewer failures may be a coincidence. */
export const failuresMin = 3;
/** It takes this many successes before the faults to tell that a missing thing is not normal. */
const foundMin = 10;

/**
 * Judges the requests that were sent from `dueUs` on, for each kind and key by itself. It is a violation if
 * - a tenth of them get a server error or lose their connection, or most find the application unavailable;
 * - none succeeds although some did before, and they get no answer, find the application busy, or meet a rejection that came only with the faults.
 *
 * A request that never worked is no violation, since the mistake may be in the scenario: a sweep is inconclusive then. Nor is one
 * that the application declines because of its data, such as a booking when everything is sold out.
 *
 * @returns inconclusive if too few requests have failed to tell
 */
export function serving(history: History, times: ServingTimes): Verdict {
  const ended = history.filter(({ returnUs }) => typeof returnUs === 'number');
  const isDue = ({ callUs }: Operation) => callUs! >= times.dueUs;
  let verdict: Verdict = passed;
  for (const kind of Map.groupBy(ended, ({ f }) => f).values()) {
    const byKey = [...Map.groupBy(kind, ({ key }) => key).values()];
    for (const group of byKey.length === 1 ? [kind] : [kind, ...byKey]) {
      const due = group.filter(isDue);
      const failures = lastingFailures(due, group, kind, times);
      if (failures.length >= failuresMin) return violationOf(failures, due, group !== kind, times);
      if (failures.length > 0 && group === kind)
        verdict = inconclusive(`${howMany(failures, due, false, times)}, but that is too few to judge`);
    }
  }
  return verdict;
}

const having = (operations: History, ...answers: readonly AnswerKind[]): Operation[] =>
  operations.filter((operation) => answers.includes(answerOf(operation)));

/** @param all the requests of the whole run from which `due` are taken, and `kind` those for all keys */
function lastingFailures(
  due: History,
  all: History,
  kind: History,
  { firstFaultUs }: ServingTimes,
): Operation[] {
  const errors = having(due, 'error', 'disconnected');
  if (errors.length > 0 && errors.length * 10 >= due.length) return errors;
  const unserved = having(due, 'error', 'disconnected', 'unavailable');
  if (unserved.length * 2 > due.length) return unserved;
  if (having(all, 'success').length === 0) return [];
  const before = kind.filter(({ returnUs }) => returnUs! < firstFaultUs);
  const abnormal: AnswerKind[] = ['error', 'disconnected', 'unavailable', 'none'];
  const rejections = ['rejected', 'failed', 'busy'] as const;
  if (having(before, ...rejections).length === 0) abnormal.push(...rejections);
  if (having(before, 'missing').length === 0 && before.length >= foundMin) abnormal.push('missing');
  // "Try again soon" is normal now and then, but not for ever. The few requests for a single key may all meet it by chance.
  if (all === kind) abnormal.push('busy');
  return having(due, ...abnormal).length === due.length ? [...due] : [];
}

function violationOf(failures: History, due: History, isOneKey: boolean, times: ServingTimes): Verdict {
  const { from, to } = times.recoveryUs;
  const message = `${howMany(failures, due, isOneKey, times)}, although ${endOfFaults(from, times.areClocksWrong)}`;
  const { about } = shownByOperations(failures.slice(0, failuresMin));
  return failed({ check: 'progress', message, about, atUs: to });
}

/** `12 of 14 put requests for key "a" since 13s failed (answer 423)`. */
function howMany(failures: History, due: History, isOneKey: boolean, { dueUs }: ServingTimes): string {
  const { f, key } = failures[0]!;
  const requests = counted(due.length, `${f} request`) + (isOneKey ? ` for key ${JSON.stringify(key)}` : '');
  const ways = new Set(failures.map(wayOf));
  return `${failures.length} of ${requests} since ${showUs(dueUs)} failed (${[...ways].join(', ')})`;
}
