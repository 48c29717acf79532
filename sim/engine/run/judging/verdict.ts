/** Decides whether a run has passed. */

import { silentServerIn, type Violation } from '../../../check/index.ts';
import { isWarning } from '../../../check/verdict.ts';
import type { Stop } from '../../kernel/loop.ts';
import { soleProtocol } from '../../scenario/machines/spec.ts';
import { finishedRun, type Run } from '../build.ts';
import { testCheck } from '../driver.ts';
import type { GuardReports, Judgement } from '../outcome.ts';
import { isTolerated } from './causes.ts';
import type { RunReason } from './reason.ts';
import { lacksVariable } from './start-up.ts';
import { unansweredReads } from './unanswered-reads.ts';

/** Reports and shrinking are about the first violation, so warnings come last. */
const failed = (violations: readonly Violation[]): Judgement => ({
  verdict: 'failed',
  violations: violations.toSorted((left, right) => Number(isWarning(left)) - Number(isWarning(right))),
  reasons: [],
});

const passedUnless = (reasons: readonly RunReason[]): Judgement => ({
  verdict: reasons.length > 0 ? 'inconclusive' : 'passed',
  violations: [],
  reasons,
});

export function judge(run: Run, stop: Stop, { unsupported, nondeterminismSource }: GuardReports): Judgement {
  const { world, checks } = run;
  const atUs = world.nowUs;
  // These two come first, because a violation may be no more than the error that a guard has thrown.
  if (unsupported !== undefined) {
    const { host, capability } = unsupported;
    return { ...passedUnless([{ type: 'unsupported', host, capability }]), unsupported };
  }
  if (nondeterminismSource !== undefined) {
    const { host, what } = nondeterminismSource;
    return { ...passedUnless([{ type: 'nondeterminism', host, what }]), nondeterminismSource };
  }
  for (const { id, database } of world.machines) {
    if (database?.failure !== undefined)
      return passedUnless([{ type: 'service', host: id, text: database.failure }]);
  }
  const lacking = lacksVariable(run);
  if (lacking !== undefined) return passedUnless([lacking]);
  if (checks.violations.length > 0) return violated(run);
  if (run.storms?.storm !== undefined) return passedUnless([run.storms.storm]);
  if (stop.reason === 'limit') {
    const { limit, value } = stop;
    const commonest = limit === 'events' ? world.network.commonestMessage() : undefined;
    if (limit !== 'instantEvents')
      return passedUnless([{ type: 'limit', limit, value, atUs, ...(commonest && { commonest }) }]);
    const message = `more than ${value} events happened at ${(atUs / 1_000_000).toFixed(3)} s, without time passing`;
    const host = world.runningHost();
    return failed([
      { check: 'no-livelock', message, about: host === undefined ? {} : { hosts: [host] }, atUs },
    ]);
  }
  if (stop.reason === 'interrupted') return passedUnless([{ type: 'stopped', atUs }]);
  const { setUpFailure: failure, unfinished } = run.driving.report();
  if (failure !== undefined) return passedUnless([{ type: 'set-up', failure }]);
  if (unfinished !== undefined) return failed([{ check: testCheck, message: unfinished, about: {}, atUs }]);
  const data = run.invariants.finish();
  checks.violations.push(...data.violations);
  const undecided = [...data.undecided, ...checks.finish(finishedRun(run))];
  // A warning lets a sweep pass, so it must not take the place of a failure or a doubt.
  const failsSweep = () => !checks.violations.every((violation) => isTolerated(run.scenario, violation));
  if (checks.violations.every(isWarning)) {
    const unanswered = unansweredReads(run);
    if (unanswered === undefined) checks.violations.push(...silentServers(run));
    else if (!('type' in unanswered)) checks.violations.push(unanswered);
    else if (!failsSweep()) return passedUnless([unanswered]);
  }
  if (failsSweep() || (checks.violations.length > 0 && !undecided.some(hasGivenUp))) return violated(run);
  // A regression test only asks whether its failure still happens. It is only inconclusive if a checker ran out of budget.
  if (run.scenario.regression !== undefined) {
    return passedUnless(undecided.filter((reason) => reason.type === 'check' && reason.budget !== undefined));
  }
  const reasons = undecided.length > 0 ? undecided : vacuity(run);
  const [first] = reasons;
  if (first?.type === 'idle-fault' && isRecording(run))
    return { idleFault: first.fault, ...passedUnless([]) };
  return passedUnless(reasons);
}

const hasGivenUp = (reason: RunReason): boolean =>
  reason.type === 'check' && (reason.budget !== undefined || reason.isUnreadable === true);

/** Only judged if a wrong wall clock was the sole fault, because any other could explain why a server was silent for a while. */
function silentServers(run: Run): Violation[] {
  if (run.recovery.wallClocks === undefined || !run.checks.requires('progress')) return [];
  const { history, faultTimeline, finalFaultsUs = Number.POSITIVE_INFINITY } = finishedRun(run);
  const [step, ...others] = faultTimeline.faults?.filter(({ fromUs }) => fromUs < finalFaultsUs) ?? [];
  if (step === undefined || others.length > 0) return [];
  const silent = silentServerIn(
    history.filter(({ callUs = 0 }) => callUs < finalFaultsUs),
    step.fromUs,
  );
  return silent === undefined ? [] : [silent];
}

/**
 * The judgement of a run with violations. If a client of a script has got a lock that it did not get originally, the script has no release
 * for it, and even a correct system may then stall. So a lack of progress proves nothing after an unexpected reply.
 */
function violated({ checks: { violations }, driving, catalogue, scenario }: Run): Judgement {
  if (!driving.report().unexpectedReplies) return failed(violations);
  const certain = violations.filter(({ check }) => {
    const { kind, options = {} } = catalogue.checks.get(check) ?? {};
    return kind !== 'eventually' && kind !== 'finally' && !('grace' in options);
  });
  if (certain.length > 0) return failed(certain);
  const text =
    'an operation of the script got another reply than it expects, so its client may have left the others waiting';
  return passedUnless(
    scenario.regression === undefined ? [{ type: 'check', check: violations[0]!.check, text }] : [],
  );
}

/**
 * Whether the scenario describes exactly this run, as those saved from a page do. There, a user may have cut a link to show that
 * nothing changes, so a fault without an effect is only mentioned. This applies to faults that skerry wrote (they have labels) and to
 * partitions. Any other hand-written fault may have missed by mistake, for example through a misspelt kind of message.
 */
const isRecording = ({ scenario: { nemesis, seeds, faults }, seed }: Run): boolean =>
  nemesis === undefined &&
  seeds.join() === seed.text &&
  faults.every(
    ({ when, label, fault }) => when === undefined && (label !== undefined || fault.kind === 'partition'),
  );

/** The reasons why a run without violations has tested nothing. */
function vacuity({ scenario, workload, seed, driver, recorder, script }: Run): RunReason[] {
  const mayFail =
    driver.controlsRun ||
    // With `atLeast.operations` at 0, a scenario may test that operations fail. A random workload on a protocol must still get some through.
    (scenario.atLeast.operations === 0 && (driver.isScripted || !soleProtocol(scenario.machines))) ||
    // For a workload without operations, the sweep decides whether anything was tested.
    workload.operations?.length === 0 ||
    // An exploration needs successful operations in its first run only.
    seed.changes.size > 0;
  if (recorder.ok === 0 && !mayFail) return [{ type: 'no-operations' }];
  const fault = script.idle();
  return fault === undefined ? [] : [{ type: 'idle-fault', fault }];
}
