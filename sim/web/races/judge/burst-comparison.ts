/** Compares a burst with the few serial orders that its interchangeable requests have. */

import { isSql } from '../../../engine/world/programs/footprints.ts';
import type { Observed } from '../observation.ts';
import type { Sampled } from './comparison.ts';
import { Comparison, isRefuted, repetitionsMax } from './comparison.ts';
import { completeOrderOf, hasWorkedInVain, partialOrdersOf, realigned, withCommonNoise } from './copies.ts';
import type { Deviation, Fit } from './judge.ts';
import { closestOf } from './judge.ts';
import { resultLike } from './result.ts';
import type { SerialRuns } from './serial-runs.ts';
import { serialRunsOf } from './serial-runs.ts';

export class BurstComparison extends Comparison {
  protected override async closestFit(seen: Observed): Promise<Fit> {
    const complete = await this.runsOf(completeOrderOf(seen), false);
    const orders = [complete.runs.order, ...partialOrdersOf(seen, complete.runs.samples[0]!)];
    const candidates: Sampled[] = [];
    for (const isPatient of new Set([false, this.isPatient]))
      for (const order of orders) {
        candidates.push(await this.runsOf(order, isPatient));
        if (await this.explains(seen, candidates.at(-1)!, 1))
          return this.fitTo(seen, candidates.at(-1)!.runs);
      }
    for (const candidate of candidates) {
      if (await this.explains(seen, candidate, repetitionsMax)) return this.fitTo(seen, candidate.runs);
      if (candidate.repetitions === 0) await this.addRun(candidate);
    }
    // What has been turned away is best shown by what it has changed, rather than by its status.
    const fits = candidates.map(({ runs }) => this.fitTo(seen, runs));
    const plausible = fits.filter((fit) => !isRefuted(fit));
    return closestOf(plausible.length > 0 ? plausible : fits);
  }

  protected override fitTo(seen: Observed, runs: SerialRuns): Fit {
    const { order, samples } = realigned(
      withCommonNoise(runs),
      seen,
      resultLike(runs.samples[0]!, seen, this.system),
    );
    const fit = super.fitTo(seen, withCommonNoise(serialRunsOf(order, samples, this.system)));
    // Two requests are enough to show what only deserves a warning.
    const deviations = fit.deviations.flatMap((wrong): Deviation[] => {
      if (wrong.severity !== 'warning') return [wrong];
      const isRow =
        wrong.part === 'data' && isSql((wrong.observed ?? wrong.serial)!) && wrong.serial === undefined;
      return isRow && hasWorkedInVain(seen) ? [{ ...wrong, severity: 'error' }] : [];
    });
    const harmless = { reason: 'overload', path: [seen.calls[0]!.operation.f] } as const;
    return deviations.length === fit.deviations.length
      ? { ...fit, deviations }
      : { ...fit, deviations, omissions: [...fit.omissions, harmless] };
  }
}
