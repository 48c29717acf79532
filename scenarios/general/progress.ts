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
import { showUs } from '../../sim/check/plain.ts';
import {
  isLate,
  isNarrow,
  isTelling,
  joinedFirstStreaks,
  lateAnswer,
  longStreak,
  mostlyAnswered,
  type ProgressTerms,
  type Streak,
  type StreakScope,
  streaksIn,
  waitOf,
} from '../../sim/check/progress.ts';
import { failedForGood, type Inconclusive, pending } from '../../sim/check/verdict.ts';
import type { Check, FinishedRun } from '../../sim/engine/index.ts';
import { startOf } from '../../sim/engine/scenario/catalogue/content.ts';
import { isFinal } from '../../sim/engine/scenario/catalogue/key-writes.ts';
import { type FinalStall, stallText, witnessesOf } from '../../sim/engine/scenario/catalogue/stall.ts';
import { finalDownUs, progressCheck, progressMsDefault } from '../../sim/engine/scenario/progress-bound.ts';
import { isComparedSerially } from '../../sim/engine/scenario/self-model.ts';
import { omitted } from '../../sim/engine/verdict/exemptions.ts';

export const progress = {
  name: progressCheck,
  about:
    'Once faults are over, operations end within a bound and do not keep failing, and a client that is alone sees its work take effect on every key, and gets all of it served.',
  kind: 'eventually',
  options: {
    within: duration(
      progressMsDefault,
      'The longest time for which an operation may wait, or operations may keep failing. Unless you give it, it is at least a minute, except for a built-in protocol under random faults. Those also raise it to suit the timeouts of the system.',
    ),
    share: {
      type: 'share',
      default: 1,
      about: 'The proportion of its operations that a client which is alone must get served in the end.',
    },
  },
  timing: ({ within }) => ({
    class: 'liveness',
    due: ['recovery', 'quiet', 'reads', 'final-faults', 'probes'],
    timeoutMs: Number(within),
  }),
  judge(run, { within }) {
    const verdict = run.stall
      ? judgeStall(run.stall, run)
      : judgeOperations(run, Math.round(1000 * Number(within)));
    return isComparedSerially(run.workload ?? {})
      ? verdict
      : withOperationHint(givenDiagnosis(verdict, run), run);
  },
} satisfies Check;

function judgeStall(stall: FinalStall, run: FinishedRun): Verdict {
  const witnesses = witnessesOf(stall);
  const working = workingKindsOf(run);
  if (
    stall.symptom.type === 'unserved' &&
    working &&
    witnesses.length > 0 &&
    witnesses.every(({ f }) => !working.has(f))
  )
    return inconclusive(stallText(stall));
  const message = `${stallText(stall)}${run.wallClocks === 'wrong' ? ' (the wall clocks stayed wrong)' : ''}`;
  return failedForGood({
    check: progressCheck,
    message,
    about: shownByOperations(witnesses).about,
    atUs: stall.untilUs,
  });
}

/** For a service: the kinds of requests that have ever succeeded. Any other may be a mistake in the scenario, which makes the sweep inconclusive. */
const workingKindsOf = ({ history, isApplication }: FinishedRun): ReadonlySet<string> | undefined =>
  isApplication
    ? new Set(history.flatMap((each) => (answerOf(each) === 'success' ? each.f : [])))
    : undefined;

/** A rejection is not the system's fault if a login has merely expired, which the clients need time to find out. */
function givenDiagnosis(verdict: Verdict, { diagnosis, stages }: FinishedRun): Verdict {
  const [violation] = verdict.verdict === 'failed' ? verdict.violations : [];
  if (violation && !violation.about.operations?.every(({ answer }) => answer?.kind === 'rejected'))
    return verdict;
  if (diagnosis?.reason !== undefined)
    return (stages?.length === 1 ? pending : inconclusive)(diagnosis.reason);
  return violation && diagnosis?.finding
    ? failed({ ...violation, message: `${violation.message}; ${diagnosis.finding}` })
    : verdict;
}

/** An operation that is always refused may be one that the system does not have. The message then says how to leave it out. */
function withOperationHint(verdict: Verdict, { history, workload }: FinishedRun): Verdict {
  if (verdict.verdict !== 'failed') return verdict;
  const violations = verdict.violations.map((violation) => {
    const [f = '', other] = new Set(violation.about.operations?.map((operation) => operation.f));
    const weight = other === undefined && f !== 'put' ? workload?.weights?.[f] : undefined;
    if (weight === undefined || history.some((each) => each.f === f && each.type === 'ok')) return violation;
    return {
      ...violation,
      message: `${violation.message}; if the system has no ${f}, write workload: { ${weight}: 0 }`,
    };
  });
  return { ...verdict, violations };
}

/** A time without faults, and what the clients saw in it. */
interface CalmPeriod {
  readonly terms: ProgressTerms;
  readonly operations: History;
  readonly ended: History;
  readonly streaks: readonly Streak[];
}

function calmPeriod(run: FinishedRun, withinUs: number, sinceUs: number, untilUs = Infinity): CalmPeriod {
  const { history, retransmittedUs = 0, faultTimeline, wallClocks, orphanedLocks, isLossy } = run;
  const fixed = new Set(history.flatMap(({ f, key }) => (isFinal(f, run.workloadOptions?.final) ? key : [])));
  const isOwed = ({ f, key }: Operation) => !orphanedLocks?.has(key) && (f === 'get' || !fixed.has(key));
  const operations = history.filter(
    (each) => (each.returnUs ?? sinceUs) >= sinceUs && (each.callUs ?? 0) <= untilUs && isOwed(each),
  );
  const ended = operations.filter((operation) => operation.return !== null);
  const fromUs = Math.max(sinceUs, retransmittedUs);
  const terms = {
    fromUs,
    nowUs: faultTimeline.endUs!,
    withinUs,
    isLossy,
    areClocksWrong: wallClocks !== undefined,
  };
  return { terms, operations, ended, streaks: streaksIn(ended, failureRuleOf(run), terms) };
}

/** A client that is alone meets the parts of a slow recovery one after the other, such as first reads and then writes. They share one bound. */
const ofOneClient = (period: CalmPeriod): CalmPeriod => ({
  ...period,
  streaks: [...period.streaks, ...joinedFirstStreaks(period.streaks, period.terms)],
});

const missedBoundsIn = ({ terms, operations, streaks }: CalmPeriod): Violation[] => [
  ...operations.filter((operation) => isLate(operation, terms)).map((late) => lateAnswer(late, terms)),
  ...streaks.filter((streak) => isTooLong(streak, terms)).map((streak) => longStreak(streak, terms)),
];

/** The longest wait at the beginning of a period. It is within the bound unless `missedBoundsIn` says otherwise. */
const recoveryUsIn = ({ terms, operations, streaks }: CalmPeriod): number =>
  [
    ...operations
      .filter(({ callUs = 0 }, at) => at === 0 || callUs < terms.fromUs)
      .map((operation) => waitOf(operation, terms)),
    ...streaks.filter((streak) => streak.isFirst && isTelling(streak, terms)).map(({ lengthUs }) => lengthUs),
  ].reduce((longest, us) => Math.max(longest, us), 0);

/** Judges the operations since the faults, and those since the final restart. During the final failovers, only a stall counts. */
function judgeOperations(run: FinishedRun, withinUs: number): Verdict {
  const isRecovering = run.stages?.at(-1)?.name === 'recovery';
  // A script that has taken another course may have left a lock taken until its clients stopped.
  const sinceUs = startOf(run, run.hasDiverged && run.workload?.probe ? 'quiet' : 'recovery');
  if (sinceUs === undefined || (run.recoveryUs === undefined && isRecovering))
    return inconclusive('the run ended before its recovery phase');
  const finalUs = startOf(run, 'final-faults');
  const first = calmPeriod(run, withinUs, sinceUs, finalUs);
  const isRestarted = finalUs !== undefined && run.readBack !== 'failovers';
  const periods = isRestarted
    ? [first, ofOneClient(calmPeriod(run, withinUs, finalUs + finalDownUs))]
    : [first];

  const missed = distinctBy(periods.flatMap(missedBoundsIn), ({ about }) => about.key ?? '');
  const share = judgeShare(run, first, isRecovering);
  if (missed.length > 0)
    return failedForGood(...(run.isApplication && share.verdict === 'failed' ? share.violations : missed));
  if (share.verdict === 'failed') return share;
  if (
    first.operations.some(
      ({ callUs = 0, returnUs }) => returnUs === null && (!isRecovering || callUs < sinceUs),
    )
  )
    return pending('the run ended before its last operations did');
  const reservations = isRecovering ? [] : [...orphansOf(run), ...silentServersOf(run)];
  if (reservations.length > 0) return failedForGood(...reservations);
  const diagnosis =
    lackOfEvidence(run, first) ?? (share.verdict === 'inconclusive' ? pending(share.reason) : undefined);
  if (diagnosis !== undefined && !run.probed)
    return isRecovering ? diagnosis : { ...diagnosis, isPending: false };
  const hadFaults = Boolean(run.faultTimeline.faults?.length);
  const warning = hadFaults && !isRecovering ? slowRecovery(run, first) : undefined;
  if (warning !== undefined) return failedForGood(warning);
  return {
    verdict: 'passed',
    judged: periods.reduce((sum, { operations }) => sum + operations.length, 0) || (run.probed ?? 0),
    recoveredUs: hadFaults ? Math.max(...periods.map(recoveryUsIn)) : 0,
    ...omitted({
      'tolerated failures': run.toleratedFailures ?? 0,
      'overruled writes': run.unverifiedWrites ?? 0,
      'made-up values': first.ended.filter((each) => hasMadeUpValues(run, each) && isBreakdown(each)).length,
    }),
  };
}

/** A recovery is worth a warning if it takes this many times as long as a failover or a first start, and is long enough to matter. */
const [slowFactor, slowUsMin] = [10, 10_000_000];

function slowRecovery({ study = {} }: FinishedRun, period: CalmPeriod): Violation | undefined {
  const { failoverUs, startUs = 0 } = study;
  const tookUs = recoveryUsIn(period);
  if (failoverUs === undefined || tookUs < Math.max(slowUsMin, slowFactor * failoverUs, 2 * startUs))
    return undefined;
  const { operations, terms } = period;
  const waited = operations.filter((each) => isUnserved(each) || waitOf(each, terms) === tookUs);
  return {
    check: progressCheck,
    message: `clients had to wait for ${showUs(tookUs)} after the faults were over, although a failover only takes ${showUs(failoverUs)}`,
    ...shownByOperations(waited.slice(0, 1)),
    cause: { name: 'recovery that is much slower than a failover', severity: 'warning' },
  };
}

/** Judges the failures that form no streak, because successes come between them. With probes, the last client measures those instead. */
function judgeShare(run: FinishedRun, { ended, terms }: CalmPeriod, isRecovering: boolean): Verdict {
  if (run.hasProbes) return passed;
  if (run.isApplication) return judgeApplication(run, terms);
  return isRecovering ? mostlyAnswered(ended, terms) : passed;
}

/** Nobody waits for such a lock, or probes it. The scenario has declared an exemption for it, which the report then names. */
const orphansOf = ({ orphanedLocks = new Set(), history }: FinishedRun): Violation[] =>
  [...orphanedLocks].map((key) => ({
    check: progressCheck,
    message: `the holder of the lock "${key}" has crashed`,
    about: { operations: [history.findLast((operation) => operation.key === key)!] },
  }));

const isTooLong = (streak: Streak, terms: ProgressTerms): boolean =>
  isTelling(streak, terms) && streak.lengthUs > terms.withinUs;

const breakdowns: readonly AnswerKind[] = ['none', 'error', 'disconnected'];
const refusals: readonly AnswerKind[] = ['unavailable', 'rejected', 'failed', 'busy'];

const isBreakdown = (operation: Operation): boolean => breakdowns.includes(answerOf(operation));

const hasMadeUpValues = ({ workload }: FinishedRun, { request }: Operation): boolean =>
  isComparedSerially(workload ?? {}) && request?.method !== 'GET';

const isUnserved = (operation: Operation): boolean =>
  operation.type !== 'ok' || refusals.includes(answerOf(operation));

/** Which operations count as failures. A refusal may be the right answer, unless the workload has probes and cannot use up its data. */
function failureRuleOf(run: FinishedRun): (operation: Operation, scope: StreakScope) => boolean {
  const { workload, isApplication } = run;
  const mustGrant = workload?.probe !== undefined && !workload.mayRunDry;
  const working = workingKindsOf(run);
  return (operation, scope) => {
    const answer = answerOf(operation);
    if (scope === 'all' ? working?.size === 0 : working?.has(operation.f) === false) return false;
    if (
      scope === 'kind'
        ? hasMadeUpValues(run, operation)
        : scope !== 'all' && isComparedSerially(workload ?? {})
    )
      return false;
    // One client may lose every race for a lock, or be tied to a server that takes no writes.
    if (scope === 'client') return answer === 'none';
    if (isBreakdown(operation)) return true;
    return mustGrant
      ? isUnserved(operation)
      : answer === 'unavailable' && (scope === 'all' || isApplication === true);
  };
}

/** Why the operations alone do not show that the system has recovered, if they do not. */
function lackOfEvidence(run: FinishedRun, { ended, streaks, terms }: CalmPeriod): Inconclusive | undefined {
  const { workload, isApplication, isScripted } = run;
  // Only probes can tell a system that is stuck from one that has good reasons to refuse.
  const mayBeStuck = workload?.probe === undefined && !workload?.mayRunDry && !isApplication;
  const refused = mayBeStuck
    ? streaksIn(ended, (each, scope) => scope !== 'client' && isUnserved(each), terms)
    : [];
  const lasting = [...streaks, ...refused].filter(
    (streak) =>
      streak.isLast &&
      (isTelling(streak, terms) || (!isNarrow(streak.scope) && (streak.isFirst || isScripted))),
  );
  const stuck = refused.find((streak) => (streak.isFirst || streak.isLast) && isTooLong(streak, terms));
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

const firstFaultUsOf = ({ faultTimeline }: FinishedRun): number =>
  faultTimeline.faults?.[0]?.fromUs ?? Number.POSITIVE_INFINITY;

/** The requests of an application are judged from this long after the faults, and only in this last part of the recovery phase. */
const [warmUpUs, lastPartUs] = [3_000_000, 10_000_000];

/** An application can also be broken for a share of its requests, as when one connection of a pool is. */
function judgeApplication(
  run: FinishedRun,
  { fromUs, withinUs, areClocksWrong = false }: ProgressTerms,
): Verdict {
  const { history, recoveryUs, workload } = run;
  if (recoveryUs === undefined || isComparedSerially(workload ?? {})) return passed;
  const { to } = recoveryUs;
  // A short run ends its recovery phase as soon as the checks allow.
  const isEarly = to < Math.min(run.plannedEndUs ?? 0, fromUs + 2 * warmUpUs);
  if (isEarly && history.some((each) => each.callUs! >= fromUs && answerOf(each) === 'error'))
    return inconclusive(
      'a request has failed since the faults, and it is too early to tell whether that lasts',
    );
  return serving(
    history.filter(({ returnUs }) => (returnUs ?? to) <= to),
    {
      recoveryUs,
      dueUs: Math.max(fromUs + (to > fromUs + withinUs ? withinUs : warmUpUs), to - lastPartUs),
      firstFaultUs: firstFaultUsOf(run),
      areClocksWrong,
    },
  );
}

/** Only judged if a wrong wall clock was the sole fault, because any other could explain why a server was silent for a while. */
function silentServersOf({
  wallClocks,
  history,
  faultTimeline: { faults = [] },
  stages,
}: FinishedRun): Violation[] {
  if (wallClocks === undefined || faults.length !== 1 || stages?.at(-1)?.name !== 'quiet') return [];
  return [silentServerIn(history, faults[0]!.fromUs) ?? []].flat();
}
