/** An *endless refusal*: after some requests, a service turns the next one away for good. `refusals.ts` finds the suspects. */

import type { Violation } from '../../../check/index.ts';
import { whole } from '../../../engine/scenario/notation/values.ts';
import { isDisturbed, longWaitUs } from '../experiment.ts';
import { sizeMax } from '../judge/copies.ts';
import { serialRunsOf } from '../judge/serial-runs.ts';
import { occasionOf, violationOf } from '../judge/violation.ts';
import type { Retried } from '../lab/bench.ts';
import { clientMove, microseconds } from '../move-notation.ts';
import type { Observed } from '../observation.ts';
import { callsOf, routeOf, routeTextOf, statusOf } from '../observation.ts';
import { burstItemLike } from './burst.ts';
import { schedulesOf } from './fault.ts';
import type { ExperimentKind } from './kind.ts';
import { judgementOf, nothingWrong, subjectLike } from './kind.ts';
import type { EndlessRefusal } from './refusals.ts';
import { isEndless, refusalCause, usualRetry } from './refusals.ts';

export const endlessRefusal: ExperimentKind<EndlessRefusal, Observed & { readonly retried?: Retried }> = {
  name: 'endless-refusal',
  about:
    'Long after the round, `retry` must not be turned away, unless it also is after the same requests one at a time.',
  fields: {
    retry: clientMove.describe('the request that follows the wait.'),
    afterUs: microseconds
      .min(longWaitUs)
      .describe('how long the service is idle before it, in microseconds.'),
    times: whole(1, 10_000).describe('how often the round is sent, including those at the end of the state.'),
  },
  roundSize: [1, sizeMax],
  readsEverything: false,
  // Nothing to propose: these experiments come from refusals that turn up while searching collisions, faults and bursts.
  propose: () => [],
  itemsLike(experiment) {
    const { state, round, retry } = experiment;
    const undisturbed = {
      ...experiment,
      state: state.filter((earlier) => !isDisturbed(earlier)),
      round: [retry],
    };
    return [
      ...(round.length > 2 ? [] : [schedulesOf(subjectLike(experiment))]),
      burstItemLike(undisturbed, round.length),
    ];
  },
  roundsOf: ({ round, retry, afterUs }) => [round.map((move) => ({ ...move, restUs: afterUs })), [retry]],
  async play(experiment, bench, inTurn) {
    const seen = await bench.playRound(experiment, inTurn);
    return inTurn ? seen : { ...seen, retried: await bench.retry(experiment.retry, [experiment.afterUs], 0) };
  },
  async judge(experiment, seen, { lab }) {
    if (seen.retried === undefined || !isEndless(seen.retried)) return nothingWrong;
    const usual = await usualRetry(lab, experiment, 'cold');
    return judgementOf(
      experiment,
      usual && refusalViolation(seen, seen.retried, usual, { times: experiment.times, entries: lab.entries }),
    );
  },
};

/** @param times how often the round was sent */
function refusalViolation(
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
    ...violationOf({ ...seen, probes: [call] }, { serial, deviations, omissions: [], excused: [] }, entries),
    message: `after ${occasionOf(callsOf(seen))}${times > 1 ? `, ${times} times over` : ''}, ${routeTextOf(call)} still got ${call.operation.answer?.label ?? 'no response'} when the service had been idle for ${wait}; after the same requests one at a time, it gets ${statusOf(usual.retried.call)}`,
    cause: refusalCause(routeOf(call)),
  };
}
