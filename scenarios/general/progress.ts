/** The check `progress`. It means the same for protocols, exported functions, HTTP and Go. */
import { duration } from '../../protocols/options.ts';
import { distinctBy } from '../../sim/check/collections.ts';
import {
  type AnswerKind,
  answerOf,
  failed,
  type History,
  inconclusive,
  type Operation,
  passed,
  serving,
  shownByOperations,
  silentServerIn,
  type Verdict,
  type Violation,
} from '../../sim/check/index.ts';
import {
  isLate,
  isNarrow,
  isTelling,
  lateAnswer,
  longStreak,
  mostlyUnanswered,
  type ProgressTerms,
  type Streak,
  type StreakScope,
  streaksIn,
  waitOf,
} from '../../sim/check/progress.ts';
import { failedForGood, type Inconclusive, pending } from '../../sim/check/verdict.ts';
import type { Check, FinishedRun } from '../../sim/engine/index.ts';
import { startOf } from '../../sim/engine/scenario/catalogue/content.ts';
import { type FinalStall, stallText, witnessesOf } from '../../sim/engine/scenario/catalogue/stall.ts';
import { progressCheck, progressMsDefault } from '../../sim/engine/scenario/progress-bound.ts';
import { isComparedSerially } from '../../sim/engine/scenario/self-model.ts';

export const progress = {
  name: progressCheck,
  about:
    "Once faults are over, operations end within a bound and do not keep failing, and one client gets the workload's work done on every key.",
  kind: 'eventually',
  options: {
    within: duration(
      progressMsDefault,
      'The longest time for which an operation may wait, or operations may keep failing. Unless you give it, it is at least a minute for programs, and runs with random faults raise it to suit the timeouts of the system, and to at least 70 s for a protocol of your own.',
    ),
  },
  obligation: ({ within }) => ({
    class: 'liveness',
    due: ['recovery', 'quiet', 'reads', 'final-faults', 'probes'],
    patienceMs: Number(within),
  }),
  judge(run, { within }) {
    const verdict = run.stall
      ? failedForGood(stalled(run.stall, run))
      : judgeOperations(run, Math.round(1000 * Number(within)));
    return isComparedSerially(run.workload ?? {}) ? verdict : givenDoubt(verdict, run);
  },
} satisfies Check;

const stalled = (stall: FinalStall, { wallClocks }: FinishedRun): Violation => ({
  check: progressCheck,
  message: `${stallText(stall)}${wallClocks === 'wrong' ? ' (the wall clocks stayed wrong)' : ''}`,
  about: shownByOperations(witnessesOf(stall)).about,
  atUs: stall.untilUs,
});

/** A rejection is not the system's fault if a login has merely expired, which the clients need time to find out. */
function givenDoubt(verdict: Verdict, { doubt, stages }: FinishedRun): Verdict {
  const [violation] = verdict.verdict === 'failed' ? verdict.violations : [];
  if (violation && !violation.about.operations?.every(({ answer }) => answer?.kind === 'rejected'))
    return verdict;
  if (doubt?.reason !== undefined) return (stages?.length === 1 ? pending : inconclusive)(doubt.reason);
  return violation && doubt?.finding
    ? failed({ ...violation, message: `${violation.message}; ${doubt.finding}` })
    : verdict;
}

/** Judges the operations since the faults. From the final faults on, one client is alone, and it reports a stall itself. */
function judgeOperations(run: FinishedRun, withinUs: number): Verdict {
  const { history, recoveryUs, retransmittedUs = 0, faultTimeline, wallClocks, probed = 0 } = run;
  const stage = run.stages?.at(-1)?.name;
  // A script that has taken another course may have left a lock taken until its clients stopped.
  const sinceUs = startOf(run, run.hasDiverged && run.workload?.probe ? 'quiet' : 'recovery');
  if (sinceUs === undefined || (recoveryUs === undefined && stage === 'recovery'))
    return inconclusive('the run ended before its recovery phase');
  const untilUs = startOf(run, 'final-faults') ?? Number.POSITIVE_INFINITY;
  const since = history.filter(({ returnUs }) => (returnUs ?? sinceUs) >= sinceUs);
  const operations = since.filter(({ callUs = 0 }) => callUs <= untilUs);
  const ended = operations.filter((operation) => operation.return !== null);
  const terms = {
    fromUs: Math.max(sinceUs, retransmittedUs),
    nowUs: faultTimeline.endUs!,
    withinUs,
    areClocksWrong: wallClocks !== undefined,
  };
  const streaks = streaksIn(ended, failureRuleOf(run), terms);

  const missed = [
    ...operations.filter((operation) => isLate(operation, terms)).map((late) => lateAnswer(late, terms)),
    ...streaks.filter((streak) => isTooLong(streak, terms)).map((streak) => longStreak(streak, terms)),
  ];
  const ofService = judgeService(run, terms);
  if (missed.length > 0)
    return failedForGood(
      ...(ofService.verdict === 'failed'
        ? ofService.violations
        : distinctBy(missed, ({ about }) => about.key ?? '')),
    );
  const isRecovering = stage === 'recovery';
  if (ofService.verdict === 'failed') return ofService;
  const unanswered = isRecovering && !run.isService ? mostlyUnanswered(ended, terms) : undefined;
  if (unanswered !== undefined) return failed(unanswered);
  if (operations.some(({ callUs = 0, returnUs }) => returnUs === null && (!isRecovering || callUs < sinceUs)))
    return pending('the run ended before its last operations did');
  const doubt =
    probed > 0
      ? undefined
      : (lackOfEvidence(run, ended, streaks, terms) ??
        (ofService.verdict === 'inconclusive' ? pending(ofService.reason) : undefined));
  if (doubt !== undefined) return isRecovering ? doubt : { ...doubt, isPending: false };

  const silent = silentServerOf(run);
  if (silent !== undefined) return failedForGood(silent);
  const recoveredUs = [
    ...operations.filter(({ callUs = 0 }) => callUs < sinceUs).map((operation) => waitOf(operation, terms)),
    ...streaks.filter((streak) => streak.isFirst && isTelling(streak)).map(({ lengthUs }) => lengthUs),
  ].reduce((longest, us) => Math.max(longest, us), 0);
  const hadFaults = faultTimeline.faults?.some(({ fromUs }) => fromUs <= sinceUs);
  return { verdict: 'passed', judged: since.length, recoveredUs: hadFaults ? recoveredUs : 0 };
}

const isTooLong = (streak: Streak, { withinUs }: ProgressTerms): boolean =>
  isTelling(streak) && streak.lengthUs > withinUs;

const breakdowns: readonly AnswerKind[] = ['none', 'error', 'disconnected'];
const refusals: readonly AnswerKind[] = ['unavailable', 'rejected', 'failed', 'busy'];

const isUnserved = (operation: Operation): boolean =>
  operation.type !== 'ok' || refusals.includes(answerOf(operation));

/** Which operations count as failures. A refusal may be the right answer, unless the workload has probes and cannot use up its data. */
function failureRuleOf({
  workload,
  history,
  isService,
}: FinishedRun): (operation: Operation, scope: StreakScope) => boolean {
  const mustGrant = workload?.probe !== undefined && !workload.mayRunDry;
  // A request that has never worked may be a mistake in the scenario, which makes the sweep inconclusive.
  const working = isService
    ? new Set(history.flatMap((each) => (answerOf(each) === 'success' ? each.f : [])))
    : undefined;
  // A write with made-up values may get errors for good, as when every user name is taken.
  const hasMadeUpValues = isComparedSerially(workload ?? {});
  return (operation, scope) => {
    const answer = answerOf(operation);
    if (scope === 'all' ? working?.size === 0 : working?.has(operation.f) === false) return false;
    if (hasMadeUpValues && scope !== 'all' && (scope !== 'kind' || operation.request?.method !== 'GET'))
      return false;
    // One client may lose every race for a lock, or be tied to a server that takes no writes.
    if (scope === 'client') return answer === 'none';
    if (breakdowns.includes(answer)) return true;
    return mustGrant
      ? isUnserved(operation)
      : answer === 'unavailable' && (scope === 'all' || isService === true);
  };
}

/** Why the operations alone do not show that the system has recovered, if they do not. */
function lackOfEvidence(
  run: FinishedRun,
  ended: History,
  streaks: readonly Streak[],
  terms: ProgressTerms,
): Inconclusive | undefined {
  const { workload, isService, isScripted } = run;
  // Only probes can tell a system that is stuck from one that has good reasons to refuse.
  const mayBeStuck = workload?.probe === undefined && !workload?.mayRunDry && !isService;
  const refused = mayBeStuck
    ? streaksIn(ended, (each, scope) => scope !== 'client' && isUnserved(each), terms)
    : [];
  const lasting = [...streaks, ...refused].filter(
    (streak) =>
      streak.isLast && (isTelling(streak) || (!isNarrow(streak.scope) && (streak.isFirst || isScripted))),
  );
  const stuck = lasting.find((streak) => isTooLong(streak, terms));
  if (stuck !== undefined) {
    const reason = `${longStreak(stuck, terms).message}. Give the workload a probe, or mayRunDry: true if a correct system may refuse them`;
    return { ...inconclusive(reason), mayHideViolation: true };
  }
  const isStillTried = ({ failures }: Streak) => 2 * failures.at(-1)!.returnUs! >= terms.fromUs + terms.nowUs;
  const streak =
    lasting.find(isStillTried) ??
    lasting.find(({ scope, failures }) => !isNarrow(scope) && failures.at(-1)!.callUs! >= terms.fromUs);
  if (streak !== undefined) {
    const reason = `the last ${streak.failures.at(-1)!.f} failed, but clients have not tried for long enough to tell whether that lasts`;
    return isStillTried(streak) ? pending(reason) : inconclusive(reason);
  }
  if (ended.some(({ type }) => type === 'ok')) return undefined;
  return inconclusive('no operation succeeded after the faults, so nothing shows whether there is progress');
}

/** The requests of a service are judged from this long after the faults, and only in this last part of the recovery phase. */
const [warmUpUs, lastPartUs] = [3_000_000, 10_000_000];

/** A service can also be broken for a share of its requests, as when one connection of a pool is, which no probe would show. */
function judgeService(
  run: FinishedRun,
  { fromUs, withinUs, areClocksWrong = false }: ProgressTerms,
): Verdict {
  const { history, recoveryUs, workload, isService, faultTimeline } = run;
  if (!isService || recoveryUs === undefined || isComparedSerially(workload ?? {})) return passed;
  const { to } = recoveryUs;
  return serving(
    history.filter(({ returnUs }) => (returnUs ?? to) <= to),
    {
      recoveryUs,
      dueUs: Math.max(fromUs + (to > fromUs + withinUs ? withinUs : warmUpUs), to - lastPartUs),
      firstFaultUs: faultTimeline.faults?.[0]?.fromUs ?? Number.POSITIVE_INFINITY,
      isStore: workload?.model === 'kv',
      areClocksWrong,
    },
  );
}

/** Only judged if a wrong wall clock was the sole fault, because any other could explain why a server was silent for a while. */
function silentServerOf({
  wallClocks,
  history,
  faultTimeline: { faults = [] },
  stages,
}: FinishedRun): Violation | undefined {
  if (wallClocks === undefined || faults.length !== 1 || stages?.at(-1)?.name !== 'quiet') return undefined;
  return silentServerIn(history, faults[0]!.fromUs);
}
