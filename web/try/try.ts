/** Starts a scenario once, without faults, sends some requests, and collects what each has done. */

import { isWorking } from '../../sim/check/answers.ts';
import { propertiesOf } from '../../sim/check/plain.ts';
import type { Driver } from '../../sim/engine/run/driver.ts';
import { healthOf } from '../../sim/engine/run/judging/unhealthy.ts';
import type { Outcome } from '../../sim/engine/run/outcome.ts';
import { faultFreeScenario } from '../../sim/engine/scenario/fault-free.ts';
import { formatProblem } from '../../sim/engine/scenario/problem.ts';
import { locationText } from '../../sim/engine/source-location.ts';
import type { TraceEvent, TraceEventOf } from '../../sim/engine/world/events.ts';
import { bodyText, parsed } from '../../sim/http/messages.ts';
import { LoopError, whereItLoops } from '../../sim/sandbox/guards/endless-loop.ts';
import { runGuarded } from '../../sim/sandbox/harness/guarded.ts';
import { overrunReason } from '../../sim/sweep/runner/aborted.ts';
import { planTry } from './plan.ts';
import type { ProgramActivity, TriedRequest, TryReport } from './report.ts';
import { type Attempt, Sending } from './sending.ts';

/** @throws UsageError the scenario or a request is invalid */
export async function tryRequests(file: string, requests: readonly string[]): Promise<TryReport> {
  const plan = await planTry(file, requests);
  const { scenario, catalogue, locate } = plan.loaded;
  // A run may start again, so these belong to its last attempt.
  let sending: Sending | undefined;
  const watched: TraceEvent[] = [];
  const driver: Driver = {
    ...{ controlsRun: true, isScripted: true, followsRequests: true },
    start(run) {
      watched.length = 0;
      sending = new Sending(run, plan);
      return sending.drive();
    },
  };
  const options = {
    driver,
    record: 'full',
    watchTrace: (event: TraceEvent) => void watched.push(event),
  } as const;
  // Unless a failure is expected, a crash for want of a variable loses its error.
  const single = { ...faultFreeScenario(scenario), expect: { verdict: 'failed' } } as const;
  const ending = await runGuarded(single, '1', catalogue, options).catch((error) => {
    if (error instanceof LoopError) return error;
    throw error;
  });
  const outcome = ending instanceof LoopError ? undefined : ending;
  const trace = outcome?.record?.trace ?? watched;
  const { attempts, programs, target, startedUs = Number.POSITIVE_INFINITY, begun } = sending!;
  const between = (fromUs: number, toUs = Number.POSITIVE_INFINITY) =>
    trace.filter(({ atUs }) => fromUs <= atUs && atUs < toUs);
  const failure = outcome?.reasons.find((reason) => reason.type === 'set-up')?.failure;
  const end = failure ? undefined : endOf(ending);
  const isReady = begun > 0 || (failure ?? end ?? outcome?.unsupported) === undefined;
  const inSetUp = between(startedUs, attempts[0]?.fromUs);
  const lastTask = statementsIn(inSetUp).findLast(({ task }) => task.name !== 'background')?.task;
  const { unreached, ...issue } = failure ?? {};
  return {
    stage: isReady ? 'requests' : Number.isFinite(startedUs) && unreached === undefined ? 'set-up' : 'start',
    target,
    signsIn: ['setup', 'login', 'run'].some((key) => key in propertiesOf(scenario.workload.settings)),
    requests: attempts.map((attempt, at) => {
      const statements = statementsIn(trace).filter(({ task }) => task.operation === attempt.label);
      return {
        ...triedOf(
          attempt,
          statements.some(({ writes }) => writes.length > 0),
        ),
        ...activityIn(between(attempt.fromUs, attempts[at + 1]?.fromUs), []),
        statements,
        respondedAt: outcome?.record?.responseLines?.[attempt.label],
      };
    }),
    unsent: requests.slice(begun),
    ...(failure && {
      failure: formatProblem(locate!({ path: [], message: '', ...issue, code: 'no-effect' })),
      unreached,
    }),
    ...(!isReady && {
      programs: programs.map((machine) => healthOf(machine, outcome?.violations ?? [])),
      setUp: activityIn(
        inSetUp,
        statementsIn(inSetUp).filter(({ task }) => task === lastTask),
      ),
    }),
    end,
    unsupported: outcome?.unsupported,
    missingFeatures: outcome?.missingFeatures,
  };
}

/** What has cut the run short, other than a failed set-up or something that is not simulated. */
function endOf(ending: Outcome | LoopError): TryReport['end'] {
  if (ending instanceof LoopError) {
    if (ending.overrun) return { reason: overrunReason(ending.overrun, ending.stack) };
    const where = whereItLoops(ending.stack ?? '');
    return {
      message: `a program is stuck in an infinite loop${where ? ` (at ${locationText(where)})` : ''}`,
    };
  }
  const [[violation], [reason]] = [ending.violations, ending.reasons];
  if (violation !== undefined) return { message: violation.message };
  return reason && reason.type !== 'unsupported' ? { reason } : undefined;
}

function triedOf(
  { request, neededFor, lacks, note, error, captured = {} }: Attempt,
  hasWritten: boolean,
): Omit<TriedRequest, keyof ProgramActivity> {
  const { request: sent, response } = note() ?? {};
  const { method, url, headers } = sent ?? request;
  const body = sent && bodyText(sent);
  return {
    name: request.name,
    ok: response !== undefined && isWorking(response.answer, hasWritten || request.isRead),
    neededFor,
    request: { method, url, headers, body: body === undefined ? undefined : parsed(body) },
    response: response && {
      status: response.status,
      label: response.answer.label,
      headers: Object.fromEntries(response.headers),
      body: response.body,
    },
    error: error === undefined ? undefined : String(propertiesOf(error).message ?? error),
    lacks,
    captured,
    uncaptured: Object.keys(request.capture).filter(
      (name) => response?.answer.kind === 'success' && !(name in captured),
    ),
  };
}

const statementsIn = (events: readonly TraceEvent[]): TraceEventOf<'statement'>[] =>
  events.filter((event) => event.type === 'statement');

const activityIn = (
  events: readonly TraceEvent[],
  statements: ProgramActivity['statements'],
): ProgramActivity => ({
  statements,
  printed: events.flatMap((event) =>
    event.type === 'log' && (event.name === 'stdout' || event.name === 'stderr')
      ? { host: event.host, stream: event.name, line: String(event.fields.line) }
      : [],
  ),
});
