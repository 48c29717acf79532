/** Gathers the results of a run's checks and the reasons why the whole run is inconclusive. `verdictOf` picks the worst of them. */

import { answerOf, type Operation, type Violation } from '../../../check/index.ts';
import { isWarning } from '../../../check/verdict.ts';
import type { Stop } from '../../kernel/loop.ts';
import { stallText } from '../../scenario/catalogue/stall.ts';
import { progressCheck } from '../../scenario/progress-bound.ts';
import { hasRandomFaults, isOnlyTried } from '../../scenario/scenario.ts';
import type { RunReason } from '../../verdict/reason.ts';
import { type CheckResult, testCheck, verdictOf } from '../../verdict/results.ts';
import type { Run } from '../build.ts';
import type { GuardReports, Judgement } from '../outcome.ts';
import { brokenClientIn, unreadyClientIn } from './client-programs.ts';
import type { RunChecker } from './run-checker.ts';
import { lacksVariable } from './start-up.ts';

export function judge(
  run: Run,
  checker: RunChecker,
  stop: Stop,
  { unsupported, nondeterminismSource }: GuardReports,
): Judgement {
  const reports = unsupported ? { unsupported } : nondeterminismSource ? { nondeterminismSource } : {};
  const invalid = whyInvalid(run, reports);
  if (invalid !== undefined) {
    const checks = run.checks.applied.map(({ name }) => [name, { is: 'undecided', why: invalid }] as const);
    return {
      verdict: 'inconclusive',
      violations: [],
      reasons: [invalid],
      checks: Object.fromEntries(checks),
      ...reports,
    };
  }
  const { violations, haveEndedRun } = run.checks;
  const cut = haveEndedRun ? undefined : whyCutShort(run, stop);
  if (cut !== undefined && !('type' in cut)) violations.push(cut);
  // If a stage after the recovery phase has run into a limit, still judge the safety checks, so that a violation in the history is not
  // lost.
  if (stop.reason === 'limit' && run.ending.begun.length > 1) checker.leave();
  const all = [...checker.close(cut === undefined && !haveEndedRun)];
  const checks = Object.fromEntries(all.map(([name, { result }]) => [name, result]));
  const entries = all.filter(([name]) => !isOnlyTried(name, run.scenario));
  const runReasons = cut !== undefined && 'type' in cut ? [cut] : unanswered(run, checks[progressCheck]);
  const unready = cut === undefined && !run.driver.controlsRun && unreadyClientIn(run);
  const verdict = verdictOf(entries, unready ? [unready, ...runReasons] : runReasons, run.scenario);
  const isWhole = cut === undefined && !haveEndedRun && !run.ending.hasSkippedStages;
  if (verdict.verdict === 'failed' && !isWhole && !verdict.violations.every(isWarning))
    return { checks, ...verdict, hasEndedEarly: true };
  const empty = verdict.verdict === 'inconclusive' ? undefined : whyEmpty(run);
  if (empty === undefined) return { checks, ...verdict };
  if (empty.type === 'idle-fault' && isRecording(run))
    return { checks, ...verdict, ...(verdict.verdict === 'passed' && { idleFault: empty.fault }) };
  return { checks, ...verdictOf(entries, [empty], run.scenario) };
}

/**
 * The reason why the whole run is invalid, such as a use of real time. Not even its violations count then, because they may only be the
 * result of the error that skerry's guard threw into the program.
 */
function whyInvalid(
  run: Run,
  { unsupported, nondeterminismSource: source }: GuardReports,
): RunReason | undefined {
  if (unsupported) return { type: 'unsupported', host: unsupported.host, capability: unsupported.capability };
  if (source) return { type: 'nondeterminism', host: source.host, what: source.what };
  for (const { id, database } of run.world.machines)
    if (database?.failure !== undefined) return { type: 'service', host: id, text: database.failure };
  return lacksVariable(run) ?? brokenClientIn(run);
}

/** What has ended a run before its checks could be judged. */
function whyCutShort({ world, storms, driving }: Run, stop: Stop): RunReason | Violation | undefined {
  const atUs = world.nowUs;
  if (storms?.storm !== undefined) return storms.storm;
  if (stop.reason === 'limit') {
    const { limit, value } = stop;
    const commonest = limit === 'events' ? world.network.commonestMessage() : undefined;
    if (limit !== 'instantEvents')
      return { type: 'limit', limit, value, atUs, ...(commonest && { commonest }) };
    const message = `more than ${value} events happened at ${(atUs / 1_000_000).toFixed(3)} s, without time passing`;
    const host = world.runningHost();
    return { check: 'no-livelock', message, about: host === undefined ? {} : { hosts: [host] }, atUs };
  }
  if (stop.reason === 'interrupted') return { type: 'stopped', atUs };
  const { setUpFailure: failure, unfinished } = driving.report();
  if (failure !== undefined) return { type: 'set-up', failure };
  return unfinished === undefined ? undefined : { check: testCheck, message: unfinished, about: {}, atUs };
}

/**
 * Makes a run inconclusive if its final reads or probes have stalled, even if the scenario lacks the check `progress`. If `progress` has
 * exempted the stall, stalled probes are accepted. Stalled reads are not, since the data went unchecked, unless a lock's holder has crashed.
 */
function unanswered({ ending: { stall } }: Run, progress: CheckResult | undefined): RunReason[] {
  if (stall === undefined) return [];
  const isOfProbes = stall.stage === 'probes';
  if (progress?.is === 'exempt' && (isOfProbes || progress.by === 'crashed holder')) return [];
  return [{ type: isOfProbes ? 'unanswered-probes' : 'unanswered-reads', text: stallText(stall) }];
}

/**
 * Whether the scenario describes exactly this run, as those saved from a page do. There, a user may have cut a link to show that
 * nothing changes, so a fault without an effect is only mentioned. This applies to faults that skerry wrote (they have labels) and to
 * partitions. Any other hand-written fault may have missed by mistake, for example through a misspelt kind of message.
 */
const isRecording = ({ scenario: { nemesis, seeds, faults }, seed }: Run): boolean =>
  !hasRandomFaults({ nemesis, faults }) &&
  seeds.join() === seed.text &&
  faults.every(
    ({ when, label, fault }) => when === undefined && (label !== undefined || fault.kind === 'partition'),
  );

/** Why a run has tested nothing, if that is so. */
function whyEmpty({ scenario, kind, workload, seed, driver, recorder, script }: Run): RunReason | undefined {
  if (scenario.regression !== undefined) {
    // A regression test needs at least one answered operation. For an application, an error response will do, since it may well be the right
    // answer. Faults without an effect are accepted, because the fix may have removed what they hit.
    const history = driver.controlsRun ? [] : recorder.history();
    const isAnswered = (operation: Operation) =>
      kind.isCluster ? operation.type === 'ok' : !['none', 'disconnected'].includes(answerOf(operation));
    return history.length === 0 || history.some(isAnswered) ? undefined : { type: 'no-operations' };
  }
  const mayFail =
    driver.controlsRun ||
    // With `atLeast.operations` at 0, a scenario may test that operations fail. A random workload on a protocol must still get some through.
    (scenario.atLeast.operations === 0 && (driver.isScripted || !kind.isProtocol)) ||
    // For a workload without operations, the sweep decides whether anything was tested.
    workload.operations?.length === 0 ||
    // A seed with changed draws is a variation of an earlier run. Only that first run needs successful operations.
    seed.changes.size > 0;
  if (recorder.ok === 0 && !mayFail) return { type: 'no-operations' };
  const fault = script.idle();
  return fault && { type: 'idle-fault', fault };
}
