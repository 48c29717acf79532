/**
 * A service may turn requests away for a while. If it still does so when it has been idle for hours, although the same requests one at a
 * time leave it open, then a slot, a lock or a count has leaked.
 */

import type { Cause, Violation } from '../../../check/index.ts';
import type { Route } from '../../evidence.ts';
import { routeText } from '../../evidence.ts';
import type { Retried } from '../lab/bench.ts';
import {
  type ClientMove,
  callsOf,
  type Experiment,
  isFaulty,
  isTurnedAway,
  isUnserved,
  longWaitUs,
  type Observed,
  routeOf,
  routeTextOf,
  statusOf,
  unscheduled,
} from '../experiment.ts';
import { serialRunsOf } from '../judge/judge.ts';
import type { Lab } from '../lab/lab.ts';
import { duplicateOf } from '../moves.ts';
import { occasionOf, violationOf } from '../judge/violation.ts';

/** They add up to a little more than the usual windows of rate limits: a second, a minute, a quarter of an hour, an hour and a day. */
const waitsUs = [2, 63, 15 * 60 - 5, 49 * 60, (25 * 60 - 65) * 60].map((seconds) => seconds * 1_000_000);

export const isEndless = ({ call, waitedUs, mayExpire }: Retried): boolean =>
  isUnserved(call) && waitedUs >= longWaitUs && !mayExpire;

/** The move that shows whether a round has left the service closed. Undefined if nothing suggests that it has. */
export function retryAfter({ round }: Experiment, { calls }: Observed): ClientMove | undefined {
  const move = round.find((_, at) => isTurnedAway(calls[at]!)) ?? round.find(isFaulty);
  return move && duplicateOf(unscheduled(move), 'r');
}

/** Sends all requests of an experiment one at a time, and then the move. */
async function retriedSerially(lab: Lab, experiment: Experiment, move: ClientMove, waits: readonly number[]) {
  const state = experiment.state.flat().map((earlier) => [unscheduled(earlier)]);
  const order = [...experiment.round.keys()];
  const serial = await lab.observe({ ...experiment, state, probes: [] }, { order });
  return { serial, retried: await lab.retry(move, waits, experiment.settleUs) };
}

/** What the `retry` of an experiment gets after the same requests one at a time. Undefined if that is an endless refusal, too. */
export async function usualRetry(
  lab: Lab,
  experiment: Experiment,
  { move, afterUs }: NonNullable<Experiment['retry']>,
) {
  const waits = [0, ...waitsUs].filter(
    (_, at) => waitsUs.slice(0, at).reduce((sum, us) => sum + us, 0) <= afterUs,
  );
  const { serial, retried } = await retriedSerially(lab, experiment, move, waits);
  await lab.close();
  return retried && !isUnserved(retried.call) ? { serial, retried } : undefined;
}

/**
 * To be called when a move has not been served right after an experiment.
 * @param reachesLimits whether it has so many requests that an ordinary rate limit may hide a leak
 * @returns the experiment with its `retry`, if the refusal does not end. `spoilt`: the service was closed before it began
 */
export async function endlessRefusalAfter(
  lab: Lab,
  experiment: Experiment,
  move: ClientMove,
  reachesLimits = false,
): Promise<Experiment | 'spoilt' | undefined> {
  if (lab.endlessRefusals.has(move.f)) return lab.endlessRefusals.get(move.f);
  const { serial, retried } = await retriedSerially(lab, experiment, move, [0]);
  if (retried === undefined) return undefined;
  const isUsual = isUnserved(retried.call);
  if (isUsual && [...serial.earlier, ...callsOf(serial)].every(isUnserved)) return 'spoilt';
  if (isUsual && !(reachesLimits && isTurnedAway(retried.call))) return undefined;
  await lab.observe(experiment);
  const last = await lab.retry(move, waitsUs, experiment.settleUs);
  if (last === undefined || last.waitedUs < longWaitUs) return undefined;
  // Hours may have passed in this world.
  await lab.close();
  const retry = { move, afterUs: last.waitedUs };
  if (!isEndless(last) || (isUsual && !(await usualRetry(lab, experiment, retry)))) return undefined;
  return lab.endlessRefusals.set(move.f, { ...experiment, retry }).get(move.f);
}

export const refusalCause = (route: Route): Cause => ({
  name: `endless refusal of ${routeText(route)}`,
  identity: { kind: 'endless refusal', routes: [route] },
  severity: 'error',
  kind: 'endless refusal',
});

/** @param times how often the round was sent */
export function refusalViolation(
  seen: Observed,
  { call, waitedUs }: Retried,
  usual: { readonly serial: Observed; readonly retried: Retried },
  { times, entries }: { readonly times: number; readonly entries: ReadonlyMap<string, string> },
): Violation {
  const sample = { ...usual.serial, probes: [usual.retried.call] };
  const serial = serialRunsOf([...seen.calls.keys()], [sample], { consistency: 'relaxed', ignore: [] });
  const deviations = [{ part: 'probes', index: 0, severity: 'error', mismatches: [] } as const];
  const minutes = Math.round(waitedUs / 60_000_000);
  const wait = minutes < 120 ? `${minutes} minutes` : `${Math.round(minutes / 60)} hours`;
  return {
    ...violationOf({ ...seen, probes: [call] }, { serial, deviations, omissions: [] }, entries),
    message: `after ${occasionOf(callsOf(seen))}${times > 1 ? `, ${times} times over` : ''}, ${routeTextOf(call)} still got ${call.operation.answer?.label ?? 'no response'} when the service had been idle for ${wait}; after the same requests one at a time, it gets ${statusOf(usual.retried.call)}`,
    cause: refusalCause(routeOf(call)),
  };
}
