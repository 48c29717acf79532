/** Compares a burst with the few serial orders that its interchangeable requests have. */

import { isSql } from '../../../engine/world/programs/footprints.ts';
import { callsOf, type Observed, statusOf } from '../observation.ts';
import type { Omission } from '../results.ts';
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
import type { Order, SerialRuns } from './serial-runs.ts';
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
    // Drop warnings, which the two-request experiments report. The exception is an extra row when a failed request had the full effect of a
    // successful one: that becomes an error.
    const deviations = fit.deviations.flatMap((wrong): Deviation[] => {
      if (wrong.severity !== 'warning') return [wrong];
      const isRow = wrong.part === 'data' && isSql(changeOf(wrong)) && wrong.serial === undefined;
      return isRow && hasFailureWithFullEffect(seen) ? [{ ...wrong, severity: 'error' }] : [];
    });
    return { ...fit, deviations };
  }
}

/**
 * Copies with distinct values have too many orders to try. So a difference only counts if two further orders, the reverse and a rotation,
 * show that the order does not matter.
 */
export class DistinctBurstComparison extends BurstComparison {
  protected override async closestFit(seen: Observed): Promise<Fit> {
    const fit = await super.closestFit(seen);
    if (fit.deviations.length === 0 || (await this.#commute(completeOrderOf(seen)))) return fit;
    const omission: Omission = { reason: 'order-dependent', path: [seen.calls[0]!.operation.f] };
    return { ...fit, deviations: [], excused: [], omissions: [...fit.omissions, omission] };
  }

  async #commute(order: Order): Promise<boolean> {
    const statusesIn = (run: Observed) => callsOf(run).map(statusOf).join();
    for (const other of [order.toReversed(), [...order.slice(1), order[0]!]]) {
      const run = await this.serial(other);
      if (statusesIn(run) !== statusesIn(await this.serial(order))) return false;
      if ((await this.closestAmong(run, [[order, this.awaitsBackground]])).deviations.length > 0)
        return false;
    }
    return true;
  }
}
