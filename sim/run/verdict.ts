/** Decides whether a run has passed. */
import type { Violation } from '../check/index.ts';
import type { Stop } from '../kernel/loop.ts';
import { ownModel } from '../scenario/serial.ts';
import { finishedRun, type Run } from './build.ts';
import type { NondeterminismSource, Outcome, Unsupported } from './outcome.ts';
import type { RunReason } from './reason.ts';
import { testCheck } from './driver.ts';

type Judgement = Pick<Outcome, 'verdict' | 'violations' | 'reasons'>;

const failed = (violations: readonly Violation[]): Judgement => ({
  verdict: 'failed',
  violations,
  reasons: [],
});

const passedUnless = (reasons: readonly RunReason[]): Judgement => ({
  verdict: reasons.length > 0 ? 'inconclusive' : 'passed',
  violations: [],
  reasons,
});

/** Nothing else counts, because a violation may be no more than the error with which the program was refused. */
export const refused = ({ host, capability }: Unsupported): Judgement =>
  passedUnless([{ type: 'unsupported', host, capability }]);

export function judge(run: Run, stop: Stop, nondeterminism: NondeterminismSource | undefined): Judgement {
  const { world, checks } = run;
  const atUs = world.nowUs;
  // This comes first, because a violation may be no more than the error that a guard has thrown.
  if (nondeterminism !== undefined) {
    return passedUnless([{ type: 'nondeterminism', host: nondeterminism.host, what: nondeterminism.what }]);
  }
  for (const { id, service } of world.machines) {
    if (service?.failure !== undefined)
      return passedUnless([{ type: 'service', host: id, text: service.failure }]);
  }
  if (checks.violations.length > 0) return failed(checks.violations);
  if (stop.reason === 'limit') {
    const { limit, value } = stop;
    if (limit !== 'instantEvents') return passedUnless([{ type: 'limit', limit, value, atUs }]);
    const message = `more than ${value} events happened at ${(atUs / 1_000_000).toFixed(3)} s, without time passing`;
    const host = world.runningHost();
    return failed([
      { check: 'no-livelock', message, about: host === undefined ? {} : { hosts: [host] }, atUs },
    ]);
  }
  if (stop.reason === 'interrupted') return passedUnless([{ type: 'stopped', atUs }]);
  const failure = run.clients?.setUpFailure;
  if (failure !== undefined) return passedUnless([{ type: 'set-up', failure }]);
  const unfinished = run.driver?.unfinished();
  if (unfinished !== undefined) return failed([{ check: testCheck, message: unfinished, about: {}, atUs }]);
  const data = run.invariants.finish();
  checks.violations.push(...data.violations);
  const undecided = [...data.undecided, ...checks.finish(finishedRun(run))];
  if (checks.violations.length > 0) return failed(checks.violations);
  // A saved failure answers one question: whether it still happens. Only a checker that gave up leaves it open.
  if (run.scenario.regression !== undefined) {
    return passedUnless(undecided.filter(({ budget }) => budget !== undefined));
  }
  return passedUnless(undecided.length > 0 ? undecided : vacuity(run));
}

/** Why a run without violations shows nothing. */
function vacuity({ scenario, catalogue, seed, driver, recorder, script }: Run): RunReason[] {
  const { workload, atLeast, machines } = scenario;
  // A driver, or a scenario that says so, may test that operations fail. An exploration needs them in its first run only.
  const mayFail =
    (atLeast.operations === 0 && (workload.script !== undefined || machines !== undefined)) ||
    // Whether a workload without operations shows anything is decided for the sweep.
    catalogue.workloads.get(workload.type)?.operations?.length === 0 ||
    // Its few operations may all meet a fault. The final state shows what they did.
    (workload.model === ownModel && recorder.history().length > 0) ||
    driver !== undefined ||
    seed.changes.size > 0;
  if (recorder.ok === 0 && !mayFail) return [{ type: 'no-operations' }];
  const fault = script.idle();
  return fault === undefined ? [] : [{ type: 'idle-fault', fault }];
}
