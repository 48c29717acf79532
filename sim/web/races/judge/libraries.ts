/** Weighs the differences in the data that a library, such as a queue, keeps for itself. */

import { bySeverity } from '../../../check/index.ts';
import type { Change } from '../../../engine/world/programs/changes.ts';
import { changesOf, isCounter } from './difference.ts';
import type { Deviation, Fit } from './judge.ts';

/**
 * A library's data never counts as damaged, so the search goes on to look for real harm. A counter only gets a warning. Any other
 * difference still fails, since it may be a lost or a second job that is not due yet.
 */
export function withLibraryData(fit: Fit, belongsToLibrary: (change: Change) => unknown): Fit {
  const deviations = fit.deviations.map((wrong): Deviation => {
    if (wrong.part !== 'data' || !changesOf(wrong).every(belongsToLibrary)) return wrong;
    const severity = wrong.severity === 'warning' || isCounter(wrong) ? 'warning' : 'error';
    return { ...wrong, severity, isOfLibrary: true };
  });
  return { ...fit, deviations: deviations.sort(bySeverity) };
}
