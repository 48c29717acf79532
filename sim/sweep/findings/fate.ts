/** Decides what has become of a saved failure, from what its runs show with the program as it is now. */

import type { FailureFate, FailureSighting, RepeatedRun } from '../../../reports/index.ts';
import { hasSameFaults, mayShow } from '../../check/cause.ts';
import type { Catalogue, Outcome, Shrunk, Violation } from '../../engine/index.ts';
import { causeOf } from '../../engine/run/judging/causes.ts';
import type { Failure } from './failure-file.ts';
import { isSettled } from './identity.ts';
import { hasSameSymptom } from './plugin.ts';

/** What each run has shown. One that was not performed is absent. */
export type Sightings = Readonly<Partial<Record<RepeatedRun, FailureSighting | undefined>>>;

const runs: readonly RepeatedRun[] = ['shrunk', 'timing', 'original', 'search'];

/** A sighting outweighs all later ones: nothing is called gone while any run may still show it. */
const byWeight: readonly FailureSighting[] = [
  'same',
  'unrepeatable',
  'faultless',
  'alike',
  'unexamined',
  'hidden',
  'undecided',
  'different',
];

/** @param timings how many other timings have not shown the saved failure */
export function fateOf(seen: Sightings, timings = 0): FailureFate {
  // Once the shrunk run and its timings have ruled the failure out, it does not matter how far the longer runs get.
  const isRuledOut = seen.shrunk !== undefined && timings > 0;
  const sightings: Sightings = {
    ...seen,
    ...(isRuledOut && seen.original === 'hidden' && { original: 'different' }),
    ...(seen.search === 'hidden' && { search: 'different' }),
  };
  for (const sighting of byWeight) {
    const run = runs.find((each) => sightings[each] === sighting);
    if (run !== undefined) return { sighting, run, timings };
  }
  return { sighting: 'none', run: 'original', timings };
}

/** Whether the saved failure no longer happens, although a different one may. */
export const isGone = ({ sighting, timings }: FailureFate): boolean =>
  (sighting === 'none' || sighting === 'different') && timings > 0;

export const isOtherFailure = (sighting: FailureSighting | undefined): boolean =>
  sighting === 'different' || sighting === 'hidden';

/** What a failed run shows of a saved violation, going by its symptoms alone. */
export function sightingInFailed(
  catalogue: Catalogue,
  { violations, checks, hasEndedEarly, isAborted }: Outcome,
  saved: Pick<Violation, 'check' | 'cause'>,
): FailureSighting {
  if (violations.some((violation) => resembles(catalogue, violation, saved))) return 'same';
  return hasEndedEarly || isAborted || checks[saved.check]?.is === 'undecided' ? 'hidden' : 'different';
}

/** Whether a violation looks like the saved one. A regression test only knows its check. */
export const resembles = (
  catalogue: Catalogue,
  violation: Violation,
  saved: Pick<Violation, 'check' | 'cause'>,
): boolean =>
  saved.cause === undefined
    ? violation.check === saved.check
    : // A change of the program, or another timing, may turn the anomaly of a bug into a related one.
      causeOf(violation).name === saved.cause.name ||
      hasSameSymptom(catalogue, causeOf(violation), saved.cause);

/**
 * Compares the original run of a failure file, or another seed of its scenario, which has the saved symptom, with the saved failure. Shrinking may have chosen one
 * of several bugs in that run, so the symptom alone proves nothing.
 * @param shrunk what that run shrinks to now
 */
export function likenessOf(
  failure: Pick<Failure, 'violations' | 'shrunk'>,
  { violations: [violation] }: Pick<Outcome, 'violations'>,
  shrunk?: Shrunk,
): FailureSighting {
  const kept = failure.shrunk;
  const [then, now] = [(kept ?? failure).violations[0]!, shrunk?.outcome.violations[0] ?? violation!].map(
    causeOf,
  );
  // A cause without kinds of fault names its bug, and not only a check.
  if (then!.faults === undefined || now!.faults === undefined) return 'same';
  const isRepeated = violation!.message === failure.violations[0]!.message;
  if (kept === undefined) return isRepeated ? 'same' : 'unexamined';
  const [isThenSettled, isNowSettled] = [isSettled(kept), isSettled(shrunk)];
  if ((isThenSettled && !mayShow(now!, then!)) || (isNowSettled && !mayShow(then!, now!))) return 'different';
  if (isRepeated && hasSameFaults(then!, now!)) return 'same';
  return isThenSettled && isNowSettled ? 'alike' : 'unexamined';
}
