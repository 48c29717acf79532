/**
 * Liveness of a store that works again after its faults, but not all the time: one connection of its pool is broken, or it breaks down every
 * few seconds. Probes retry, so they never show that. All times are in virtual microseconds.
 */
import { type AnswerKind, answerOf } from './answers.ts';
import { groupBy } from './collections.ts';
import type { History, Operation } from './history.ts';
import { failuresMin } from './invariants/serving.ts';
import { counted, showUs } from './plain.ts';
import { chanceFailuresMax, type ProgressTerms } from './progress.ts';
import { failed, passed, pending, shownByOperations, type Verdict } from './verdict.ts';
import { endOfFaults, wayOf } from './wording.ts';

const errors: readonly AnswerKind[] = ['error', 'failed'];
const refusals: readonly AnswerKind[] = ['unavailable', 'rejected', 'declined'];

const isError = (operation: Operation): boolean => errors.includes(answerOf(operation));

/** Lapses only count if they are more than one in so many operations. */
const lapseOdds = 20;
/** If it is unknown which server has answered, it takes this many writes before the faults to show that none of them always fails. */
const earlyWritesMin = 10;
/** After errors that have lasted this long, a store must keep working for so many times as long. */
const [brokenUsMin, watchFactor] = [1_000_000, 4];

/** The reads and writes during which no other operation was open on their key. Contention may explain why the others failed. */
function uncontendedIn(history: History): Operation[] {
  return [...groupBy(history, ({ key }) => key).values()].flatMap((ofKey) => {
    let busyUntil = -1;
    return ofKey.filter(({ f, call, return: end }, at) => {
      const isAlone = busyUntil < call && end !== null && end < (ofKey[at + 1]?.call ?? Infinity);
      busyUntil = Math.max(busyUntil, end ?? Infinity);
      return isAlone && (f === 'get' || f === 'put');
    });
  });
}

/**
 * A lapse is a series of failures between two successes of the same kind: writes at one server, or reads of one key there. So a follower
 * that always fails has none.
 * @returns the lapses of each such kind
 */
function lapsesIn(operations: History, kinds: readonly AnswerKind[]): Operation[][][] {
  const groups = groupBy(operations, ({ f, key, answer }) => `${f} ${f === 'get' && key} ${answer?.by}`);
  return [...groups.values()].map((group) => {
    const lapses: Operation[][] = [];
    let sinceSuccess: Operation[] | undefined;
    for (const operation of group) {
      if (kinds.includes(answerOf(operation))) sinceSuccess?.push(operation);
      else if (operation.type === 'ok') {
        if (sinceSuccess?.length) lapses.push(sinceSuccess);
        sinceSuccess = [];
      }
    }
    return lapses;
  });
}

/** The lapses in the second half of the time since the faults. Empty if they are rare. */
function recentLapses(history: History, kinds: readonly AnswerKind[], { fromUs, nowUs }: ProgressTerms) {
  const isRecent = ({ callUs = 0 }: Operation) => 2 * callUs >= fromUs + nowUs;
  if (!history.some((each) => isRecent(each) && kinds.includes(answerOf(each)))) return [];
  const calm = uncontendedIn(history).filter(({ callUs = 0 }) => callUs >= fromUs);
  const lapses = lapsesIn(calm, kinds).map((ofKind) => ofKind.filter((lapse) => isRecent(lapse.at(-1)!)));
  return lapseOdds * lapses.flat(2).length > calm.filter(isRecent).length ? lapses : [];
}

/**
 * Fails if errors keep coming between successes for longer than the bound. They do not count if the store also returned them before the
 * faults, since they may then be its way of refusing.
 * @param history ordered by calls
 * @param hidesServers whether the clients may have asked any server for an operation, and do not say which
 */
export function staysRecovered(
  history: History,
  firstFaultUs: number,
  terms: ProgressTerms,
  hidesServers = false,
): Verdict {
  const { fromUs, nowUs, withinUs, areClocksWrong, isLossy } = terms;
  const late = history.filter((each) => isError(each) && each.callUs! >= fromUs);
  if (isLossy || late.length === 0) return passed;
  const early = uncontendedIn(history).filter(({ returnUs }) => returnUs! < firstFaultUs);
  if (lapsesIn(early, errors).flat().length > 0) return passed;
  const earlyWrites = early.filter(({ f, type }) => f === 'put' && type === 'ok');
  if (hidesServers && earlyWrites.length < earlyWritesMin) return passed;
  const lapses = recentLapses(history, errors, terms);
  if (lapses.length === 0)
    return nowUs < watchedUntilUs(history, terms)
      ? pending('the run ended soon after errors had ceased')
      : passed;
  const isLasting =
    lapses.flat(2).length > chanceFailuresMax &&
    lapses.some(({ length }) => length > 1) &&
    lapses.flat(2).some(({ callUs }) => callUs! >= fromUs + withinUs);
  if (!isLasting) return pending('some operations still broke down when the run ended');
  const sinceUs = (fromUs + nowUs) / 2;
  const recent = history.filter(({ callUs = 0 }) => callUs >= sinceUs);
  const firsts = lapses.flat().map(([first]) => first!);
  const message = `${recent.filter(isError).length} of ${counted(recent.length, 'operation')} since ${showUs(sinceUs)} failed (${wayOf(firsts[0]!)}), although ${endOfFaults(fromUs, areClocksWrong)}`;
  const { about } = shownByOperations(
    firsts.sort((left, right) => left.call - right.call).slice(-failuresMin),
  );
  return failed({ check: 'progress', message, about, atUs: nowUs });
}

/** A store that only returned errors for a while after the faults may be going round in circles, which takes time to show. */
function watchedUntilUs(history: History, { fromUs, withinUs }: ProgressTerms): number {
  const calm = history.filter(({ callUs = 0 }) => callUs >= fromUs);
  const first = calm.findIndex(({ type }) => type === 'ok');
  const brokenUs = (calm.slice(0, Math.max(0, first)).findLast(isError)?.returnUs ?? fromUs) - fromUs;
  return brokenUs < brokenUsMin ? 0 : fromUs + Math.min((1 + watchFactor) * brokenUs, withinUs / 2);
}

/**
 * How many recent operations failed between successes, unless that is rare. In a run that passes, these are the ones that `staysRecovered`
 * leaves out, such as the refusals of a store that may be shedding load.
 */
export function recentFailures(history: History, terms: ProgressTerms): number {
  const { length } = recentLapses(history, [...refusals, ...errors], terms).flat(2);
  return length > chanceFailuresMax ? length : 0;
}
