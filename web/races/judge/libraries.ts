/** Weighs the differences in the data that a library, such as a queue, keeps for itself. */

import { bySeverity } from '../../../sim/check/cause.ts';
import { isClient } from '../../../sim/engine/scenario/hosts.ts';
import { changedBy } from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import { type Experiment, isFaulty } from '../experiment.ts';
import { type Lab, unlessAbandoned } from '../lab/lab.ts';
import type { Observed } from '../observation.ts';
import { KnownLibraries } from '../recovery/idle.ts';
import type { TestedSystem } from '../system.ts';
import { changeOf, changesOf, isCounter } from './difference.ts';
import type { Deviation, Fit } from './judge.ts';

/**
 * Lowers the severity of differences in a library's own data, so that the search keeps looking for damage to application data. A differing
 * counter becomes a warning. Other differences remain errors, since they may be a lost or duplicated job that is not due yet.
 */
export function withLibraryData(fit: Fit, belongsToLibrary: (change: Change) => unknown): Fit {
  const deviations = fit.deviations.map((wrong): Deviation => {
    if (wrong.part !== 'data' || !changesOf(wrong).every(belongsToLibrary)) return wrong;
    const severity = wrong.severity === 'warning' || isCounter(wrong) ? 'warning' : 'error';
    return { ...wrong, severity, isOfLibrary: true };
  });
  return { ...fit, deviations: deviations.sort(bySeverity) };
}

/** Reassesses how well each of several serial orders explains a run of an experiment. */
export type FitWeigher = (
  fits: readonly Fit[],
  played: Experiment,
  seen: Observed,
) => Promise<readonly Fit[]>;

/**
 * Returns a function that applies `withLibraryData` to each fit. Looking for libraries takes fresh starts, so it only does that if requests
 * raced without a fault, background work changed something, every order fails, and stored data differs.
 */
export const libraryWeigher =
  ({ established }: TestedSystem, lab: Lab): FitWeigher =>
  async (fits, played, seen) => {
    const failures = fits.map(({ deviations }) =>
      deviations.filter(({ severity }) => severity !== 'warning'),
    );
    const mayBeOfLibrary =
      played.round.every((move) => isClient(move.client) && !isFaulty(move)) &&
      changedBy(seen.background).length > 0 &&
      failures.every(({ length }) => length > 0) &&
      failures.flat().some((wrong) => wrong.part === 'data' && changeOf(wrong).store !== 'call');
    const belongsToLibrary =
      mayBeOfLibrary && (await unlessAbandoned(established.of(KnownLibraries).behind(played, lab)));
    return belongsToLibrary ? fits.map((fit) => withLibraryData(fit, belongsToLibrary)) : fits;
  };
