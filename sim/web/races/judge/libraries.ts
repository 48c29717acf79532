/** Weighs the differences in the data that a library, such as a queue, keeps for itself. */

import { bySeverity } from '../../../check/index.ts';
import type { Change } from '../../../engine/world/programs/changes.ts';
import { changesOf, isCounter } from './difference.ts';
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
