/** Compares a burst with the few serial orders that its interchangeable requests have. */

import { isSql } from '../../../engine/world/programs/footprints.ts';
import type { Observed } from '../observation.ts';
import { Comparison } from './comparison.ts';
import {
  completeOrderOf,
  hasFailureWithFullEffect,
  partialOrdersOf,
  realigned,
  withCommonNoise,
} from './copies.ts';
import { changeOf } from './difference.ts';
import type { Deviation, Fit } from './judge.ts';
import { resultLike } from './result.ts';
import type { SerialRuns } from './serial-runs.ts';
import { serialRunsOf } from './serial-runs.ts';

export class BurstComparison extends Comparison {
  protected override readonly isReversible = false;

  protected override async closestFit(seen: Observed): Promise<Fit> {
    const complete = await this.runsOf(completeOrderOf(seen), false);
    const orders = [complete.runs.order, ...partialOrdersOf(seen, complete.runs.samples[0]!)];
    const all = [...new Set([false, this.awaitsBackground])].flatMap((awaitsBackground) =>
      orders.map((order) => [order, awaitsBackground] as const),
    );
    return this.closestAmong(seen, all);
  }

  protected override fitTo(seen: Observed, runs: SerialRuns): Fit {
    const { order, samples } = realigned(
      withCommonNoise(runs),
      seen,
      resultLike(runs.samples[0]!, seen, this.system),
    );
    const fit = super.fitTo(seen, withCommonNoise(serialRunsOf(order, samples, this.system)));
    // Warnings are left to the collisions of two requests. A surplus row is an error if a failed request has had the effect of a success.
    const deviations = fit.deviations.flatMap((wrong): Deviation[] => {
      if (wrong.severity !== 'warning') return [wrong];
      const isRow = wrong.part === 'data' && isSql(changeOf(wrong)) && wrong.serial === undefined;
      return isRow && hasFailureWithFullEffect(seen) ? [{ ...wrong, severity: 'error' }] : [];
    });
    return { ...fit, deviations };
  }
}
