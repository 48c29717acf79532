/**
 * A service may turn requests away for a while. If it still does so when it has been idle for hours, although the same requests one at a
 * time leave it open, then a slot, a lock or a count has leaked. The searches of other kinds look for that with these functions.
 */

import type { Cause } from '../../../sim/check/cause.ts';
import { causeOfKind, type Route, routeText } from '../../../sim/http/evidence.ts';
import {
  type ClientMove,
  type Experiment,
  isFaulty,
  longWaitUs,
  sequenceOf,
  unscheduled,
} from '../experiment.ts';
import type { Retried } from '../lab/bench.ts';
import type { Lab } from '../lab/lab.ts';
import { duplicateOf } from '../moves.ts';
import type { Observed } from '../observation.ts';
import { callsOf, isTurnedAway, isUnserved } from '../observation.ts';
import type { SearchContext, Suspect } from './kind.ts';

/**
 * The waits between the retries of a refused request. Their running totals just exceed the usual windows of rate limits: a second, a
 * minute, a quarter of an hour, an hour and a day.
 */
const waitsUs = [2, 63, 15 * 60 - 5, 49 * 60, (25 * 60 - 65) * 60].map((seconds) => seconds * 1_000_000);

export interface EndlessRefusal extends Experiment {
  readonly kind: 'endless-refusal';
  /** The request that follows once the service has been idle for `afterUs`. It must not be turned away. */
  readonly retry: ClientMove;
  readonly afterUs: number;
  /** How often the round is sent. All but the last time are at the end of the state. */
  readonly times: number;
}

export const isEndless = ({ call, waitedUs }: Retried): boolean => isUnserved(call) && waitedUs >= longWaitUs;

/** The request to send again, to see whether the service keeps refusing: the first that was turned away, or else one with a fault. */
export function retryAfter({ round }: Experiment, { calls }: Observed): ClientMove | undefined {
  const move = round.find((_, at) => isTurnedAway(calls[at]!)) ?? round.find(isFaulty);
  return move && duplicateOf(unscheduled(move), 'r');
}

/** Sends all requests of an experiment one at a time, and then the move. */
async function retriedSerially(
  lab: Lab,
  experiment: Experiment,
  move: ClientMove,
  waits: readonly number[],
  beginning?: 'cold',
) {
  const state = experiment.state.flat().map((earlier) => [unscheduled(earlier)]);
  const order = [...experiment.round.keys()];
  const serial = await lab.observe(
    sequenceOf([...state, experiment.round], experiment.settleUs),
    { order },
    beginning,
  );
  return { serial, retried: await lab.retry(move, waits, experiment.settleUs) };
}

/** What the `retry` of an experiment gets after the same requests one at a time. Undefined if that is an endless refusal, too. */
export async function usualRetry(lab: Lab, experiment: EndlessRefusal, beginning?: 'cold') {
  const { retry: move, afterUs } = experiment;
  const waits = [0, ...waitsUs].filter(
    (_, at) => waitsUs.slice(0, at).reduce((sum, us) => sum + us, 0) <= afterUs,
  );
  const { serial, retried } = await retriedSerially(lab, experiment, move, waits, beginning);
  return retried && !isUnserved(retried.call) ? { serial, retried } : undefined;
}

/** Caches the suspected endless refusals by request name, since it takes a long time to establish one. */
class KnownRefusals extends Map<string, Suspect> {}

/**
 * Checks whether a request that was not served right after an experiment is still refused after long waits.
 * @param times how often the experiment's round was sent
 * @param reachesLimits whether the experiment has so many requests that an ordinary rate limit may hide a leak
 * @returns a suspect if the refusal does not end, and `refused before` if the service already refused everything before the experiment
 */
export async function endlessRefusalAfter(
  experiment: Experiment,
  move: ClientMove,
  { lab, notes }: SearchContext,
  { times = 1, reachesLimits = false } = {},
): Promise<Suspect | 'refused before' | undefined> {
  const known = notes.of(KnownRefusals);
  if (known.has(move.f)) return known.get(move.f);
  const { serial, retried } = await retriedSerially(lab, experiment, move, [0]);
  if (retried === undefined) return undefined;
  const isUsual = isUnserved(retried.call);
  if (isUsual && [...serial.earlier, ...callsOf(serial)].every(isUnserved)) return 'refused before';
  if (isUsual && !(reachesLimits && isTurnedAway(retried.call))) return undefined;
  await lab.observe(experiment);
  const last = await lab.retry(move, waitsUs, experiment.settleUs);
  if (last === undefined || !isEndless(last)) return undefined;
  const refusal: EndlessRefusal = {
    ...experiment,
    kind: 'endless-refusal',
    probes: [],
    retry: move,
    afterUs: last.waitedUs,
    times,
  };
  if (isUsual && !(await usualRetry(lab, refusal))) return undefined;
  const suspect: Suspect = {
    experiment: refusal,
    culprit: move.f,
    cause: refusalCause({ name: move.f }),
    mayFade: true,
    routine: [],
    closesService: true,
  };
  known.set(move.f, suspect);
  return suspect;
}

export const refusalCause = (route: Route): Cause =>
  causeOfKind('endless refusal', 'error', `endless refusal of ${routeText(route)}`, { routes: [route] });
