/**
 * An *endless refusal*: after some requests, a service turns the next one away for good, because a lock, a slot or a count has leaked.
 *
 * The experiment sends its *round* (requests that overlap, or one with a fault), leaves the service idle for a long time, and then
 * sends `retry`. A refusal is only a bug if `retry` is served after the same requests one at a time, since a quota may simply be used up.
 * This file runs and judges such an experiment. It proposes none: other searches find them, with the help of `refusals.ts`.
 */

import { whole } from '../../../sim/engine/scenario/notation/values.ts';
import { longWaitUs } from '../experiment.ts';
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
  propose: () => [],
  // A fix may only have moved the leak, so a regression test also tries a burst, and the other schedules of one or two requests.
  itemsLike: (experiment) => [
    ...(experiment.round.length > 2 ? [] : [schedulesOf(subjectLike(experiment))]),
    burstItemLike({ ...experiment, round: [experiment.retry] }, experiment.round.length),
  ],
  // As a plain script: the round, the wait, and the retry.
  roundsOf: ({ round, retry, afterUs }) => [round.map((move) => ({ ...move, restUs: afterUs })), [retry]],
  async play(experiment, bench, inTurn) {
    const seen = await bench.playRound(experiment, inTurn);
    // A serial run (`inTurn`) ends here. `usualRetry` then sends `retry` itself, after shorter waits.
    return inTurn ? seen : { ...seen, retried: await bench.retry(experiment.retry, [experiment.afterUs], 0) };
  },
  async judge(experiment, seen, { lab }) {
    if (seen.retried === undefined || !isEndless(seen.retried)) return nothingWrong;
    // The same requests, one at a time, on newly started programs.
    const served = await usualRetry(lab, experiment, 'cold');
    if (served === undefined) return nothingWrong;

    // To show both runs side by side, we describe the refusal as a comparison in which only the last response differs.
    const refused = seen.retried.call;
    const sample = { ...served.serial, probes: [served.retried.call] };
    const serial = serialRunsOf([...seen.calls.keys()], [sample], { consistency: 'relaxed', ignore: [] });
    const deviations = [{ part: 'probes', index: 0, severity: 'error', mismatches: [] } as const];
    const fit = { serial, deviations, omissions: [], exempt: [] };
    return judgementOf(experiment, {
      ...violationOf({ ...seen, probes: [refused] }, fit, lab.entries),
      message: messageOf(seen, experiment.times, seen.retried, served.retried),
      cause: refusalCause(routeOf(refused)),
    });
  },
};

/** Says what was sent and how often, how long the refusal lasted, and what the retry gets after a serial run. */
function messageOf(seen: Observed, times: number, { call, waitedUs }: Retried, served: Retried): string {
  const occasion = occasionOf(callsOf(seen)) + (times > 1 ? `, ${times} times over` : '');
  const refusal = `${routeTextOf(call)} still got ${call.operation.answer?.label ?? 'no response'}`;
  const minutes = Math.round(waitedUs / 60_000_000);
  const wait = minutes < 120 ? `${minutes} minutes` : `${Math.round(minutes / 60)} hours`;
  return `after ${occasion}, ${refusal} when the service had been idle for ${wait}; after the same requests one at a time, it gets ${statusOf(served.call)}`;
}
