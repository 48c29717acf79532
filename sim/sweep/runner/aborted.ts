/** The outcomes of runs that ended without one. */

import type { HostId } from '../../../protocols/host.ts';
import type { Outcome, RunReason, Violation } from '../../engine/index.ts';
import { unmeasuredProfile } from '../../engine/run/profile/profile.ts';
import { draw } from '../../engine/run/settings/draw.ts';
import { missingMethodError } from '../../engine/scenario/catalogue/implemented.ts';
import { hostsOf } from '../../engine/scenario/hosts.ts';
import { runsProcesses } from '../../engine/scenario/machines/spec.ts';
import { systemOf } from '../../engine/scenario/machines/system.ts';
import { parseSeed } from '../../engine/search/seed.ts';
import { locationText } from '../../engine/source-location.ts';
import { spinIn } from '../../programs/go/spin.ts';
import { type Overrun, whereItLoops } from '../../sandbox/guards/endless-loop.ts';
import { framesOf, isNodeFrame, whereIn } from '../../sandbox/guards/nondeterminism.ts';
import type { AbortedJob } from '../../sandbox/threads/workers.ts';
import type { Loaded } from '../load/load.ts';

/**
 * A program that hangs, uses up the memory or ends its thread has failed. Anything else is inconclusive: the run
 * could not be prepared or judged. So is a lack of memory with ordinary programs, since all their processes share one limit with skerry,
 * and an event that was stopped although it might have ended.
 */
export function abortedOutcome(seed: string, abort: AbortedJob, loaded: Loaded): Outcome {
  const spin = abort.cause === 'hang' && loaded.builds !== undefined ? spinIn(abort.error.stack) : undefined;
  const unsupported = spin && { host: hostIn(loaded, seed, abort.machine) ?? 'a machine', atUs: 0, ...spin };
  const isOwnLimit =
    unsupported !== undefined ||
    abort.overrun !== undefined ||
    (abort.cause === 'memory' && runsProcesses(loaded.scenario.machines));
  const isToBlame = abort.isInProgram && !isOwnLimit && abort.error.name !== missingMethodError;
  const violation = isToBlame ? buildViolation(abort, hostIn(loaded, seed, abort.machine)) : undefined;
  const reason = (): RunReason => {
    if (unsupported)
      return { type: 'unsupported', host: unsupported.host, capability: unsupported.capability };
    return abort.overrun
      ? overrunReason(abort.overrun, abort.error.stack, hostIn(loaded, seed, abort.machine))
      : reasonOf(abort, loaded.module !== undefined || loaded.isInMemory === true);
  };
  return {
    seed,
    verdict: violation === undefined ? 'inconclusive' : 'failed',
    violations: violation === undefined ? [] : [violation],
    reasons: violation === undefined ? [reason()] : [],
    checks: Object.fromEntries([
      ...loaded.scenario.checks.map(({ name: check }) => [
        check,
        { is: 'undecided', why: { type: 'not-judged', check } },
      ]),
      ...(violation === undefined ? [] : [[violation.check, { is: 'violated' }]]),
    ]),
    ...(unsupported && { unsupported }),
    fingerprint: '0'.repeat(16),
    isAborted: true,
    events: abort.event,
    virtualUs: 0,
    wallMs: 0,
    faults: {},
    messages: { sent: 0, delivered: 0, lost: 0, duplicated: 0 },
    operations: { invoked: 0, ok: 0, fail: 0, info: 0, overlapping: 0 },
    sometimes: {},
  };
}

/** The name of a server or client in the run of a seed. How many servers and clients there are may depend on the seed. */
export function hostIn(
  { scenario: given, catalogue }: Loaded,
  seed: string,
  index: number,
): HostId | undefined {
  // The numbers of machines do not depend on what is measured.
  const { scenario } = draw(given, unmeasuredProfile(given, catalogue), parseSeed(seed), catalogue);
  const { servers, clients } = hostsOf(systemOf(given, catalogue), {
    ...scenario,
    clients: scenario.workload.clients,
  });
  return [...servers.map(({ id }) => id), ...clients][index];
}

/** A run with more events than this may have piled up so much work that collecting its garbage looks like a hang. */
const stormEventsMin = 500_000;

function buildViolation({ cause, event, error }: AbortedJob, host: HostId | undefined): Violation {
  const where = whereItLoops(error.stack);
  const place = where === undefined ? '' : ` (at ${locationText(where)})`;
  const moment = host === undefined ? `event ${event}` : `event ${event} on ${host}`;
  const about = host === undefined ? {} : { hosts: [host] };
  switch (cause) {
    case 'hang': {
      const advice =
        event > stormEventsMin
          ? 'after so many events, the cause may instead be work that keeps multiplying, such as retries without a limit'
          : 'if a computation needs that long, raise the limit with --budget event=30s';
      const message = `${moment} used up its processor time without getting anywhere, as an endless loop does, with or without await${place}; ${advice}`;
      return { check: 'no-livelock', message, about };
    }
    case 'memory': {
      const message = `the memory ran out at ${moment}: a program retains too much data, or allocates in an endless loop${place}`;
      return { check: 'memory-bounded', message, about };
    }
    case 'exit':
    case 'error': {
      const message = `a program ended the worker thread at ${moment}: ${error.message}`;
      return { check: 'no-uncaught-error', message, about };
    }
  }
}

export function overrunReason(
  { limitMs, request }: Overrun,
  stack: string | undefined,
  host?: HostId,
): RunReason {
  const where = whereItLoops(stack);
  return {
    type: 'long-event',
    limitMs,
    ...(host && { host }),
    ...(request && { request }),
    ...(where && { where }),
  };
}

function reasonOf({ cause, error }: AbortedJob, isOwnProgram: boolean): RunReason {
  const { name, message, stack } = error;
  if (name === missingMethodError) return { type: 'missing-method', text: message };
  const innermost = framesOf(stack ?? '').find((frame) => !isNodeFrame(frame));
  const where = isOwnProgram && innermost !== undefined ? whereIn([innermost]) : undefined;
  return {
    type: 'aborted',
    cause,
    text: cause === 'error' ? `${name}: ${message}` : message,
    ...(where !== undefined && { where }),
    ...(stack !== undefined && { stack }),
  };
}
