/** Compares a burst with serial orders. If its requests are interchangeable, a few orders are enough. */

import { distinctBy } from '../../../sim/check/collections.ts';
import { isSql } from '../../../sim/engine/world/programs/read-write-sets.ts';
import { callsOf, type Observed } from '../observation.ts';
import type { Omission } from '../results.ts';
import { Comparison, isRefuted, type PacedOrder } from './comparison.ts';
import {
  completeOrderOf,
  hasFailureWithFullEffect,
  partialOrdersOf,
  realigned,
  withCommonNoise,
} from './copies.ts';
import { changeOf } from './difference.ts';
import { byCloseness, closestOf, type Deviation, type Fit } from './judge.ts';
import { resultLike } from './result.ts';
import type { Order, SerialRuns } from './serial-runs.ts';
import { ordersOf, serialRunsOf } from './serial-runs.ts';

export class BurstComparison extends Comparison {
  protected override readonly isReversible = false;

  protected override async candidateFits(seen: Observed): Promise<Fit[]> {
    const complete = await this.runsOf(completeOrderOf(seen), false);
    const orders = [complete.runs.order, ...partialOrdersOf(seen, complete.runs.samples[0]!)];
    return this.fitsAmong(seen, this.atEachPace(orders));
  }

  protected atEachPace(orders: readonly Order[]): PacedOrder[] {
    return [...new Set([false, this.awaitsBackground])].flatMap((awaitsBackground) =>
      orders.map((order) => [order, awaitsBackground] as const),
    );
  }

  /** Rearranges serial runs so that each copy is compared with the one that got the same response. */
  protected aligned(seen: Observed, runs: SerialRuns): SerialRuns {
    const { order, samples } = realigned(
      withCommonNoise(runs),
      seen,
      resultLike(runs.samples[0]!, seen, this.system),
    );
    return serialRunsOf(order, samples, this.system);
  }

  protected override fitTo(seen: Observed, runs: SerialRuns): Fit {
    const fit = super.fitTo(seen, withCommonNoise(this.aligned(seen, runs)));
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

/** How many of the closest orders of a distinct burst are repeated, to see whether noise explains what differs. */
const repeatedOrdersMax = 2;

/** Copies with distinct values are not interchangeable, so each must get its own answer, and a difference only counts if no order explains it. */
export class DistinctBurstComparison extends BurstComparison {
  protected override aligned(_: Observed, runs: SerialRuns): SerialRuns {
    return runs;
  }

  protected override async candidateFits(seen: Observed): Promise<Fit[]> {
    const likely = await super.candidateFits(seen);
    return likely[0]!.deviations.length === 0 ? likely : this.withOtherOrders(seen, likely);
  }

  /** Plays each order once, and only repeats the promising ones. To tell which those are, it borrows the noise of a likely order. */
  protected async withOtherOrders(seen: Observed, likely: readonly Fit[]): Promise<Fit[]> {
    const tried: { readonly paced: PacedOrder; readonly fit: Fit }[] = [];
    for (const paced of this.atEachPace(likeliestFirst(ordersOf(seen), seen))) {
      const guess = this.fitTo(seen, withCommonNoise((await this.runsOf(...paced)).runs, likely[0]!.serial));
      const fit = guess.deviations.length > 0 ? guess : closestOf(await this.fitsAmong(seen, [paced]));
      if (fit.deviations.length === 0) return [fit];
      tried.push({ paced, fit });
    }
    const closest = tried
      .filter(({ fit }) => !isRefuted(fit))
      .sort((left, right) => byCloseness(left.fit, right.fit))
      .slice(0, repeatedOrdersMax);
    return [
      ...likely,
      ...(await this.fitsAmong(
        seen,
        closest.map(({ paced }) => paced),
      )),
    ];
  }
}

/** Puts first the orders in which the requests made their first accesses, their second ones, and so on. One of these usually explains a burst. */
function likeliestFirst(orders: readonly Order[], seen: Observed): Order[] {
  const calls = callsOf(seen);
  const likely = calls[0]!.readWriteSet.map((_, step) => {
    const usOf = (index: number) => calls[index]!.readWriteSet[step]?.atUs ?? seen.periodUs[1];
    return [...calls.keys()].sort((left, right) => usOf(left) - usOf(right)).join();
  });
  return distinctBy([...orders.filter((order) => likely.includes(order.join())), ...orders]);
}

/**
 * A hand-written burst may have too many orders to try. Each request then gets to be first and last once, and only the parts of the result
 * that are the same in all those orders are compared.
 */
export class LargeDistinctBurstComparison extends DistinctBurstComparison {
  protected override async withOtherOrders(seen: Observed, likely: readonly Fit[]): Promise<Fit[]> {
    const partOf = (wrong: Deviation) => (wrong.part === 'data' ? changeOf(wrong).place : wrong.part);
    const order = completeOrderOf(seen);
    const { runs } = await this.runsOf(order);
    const dependent = new Set<string>();
    for (const other of [
      order.toReversed(),
      ...order.map((_, at) => [...order.slice(at), ...order.slice(0, at)]),
    ])
      for (const wrong of this.fitTo(await this.serial(other), runs).deviations) dependent.add(partOf(wrong));
    const omissions = [...dependent].map(
      (part): Omission => ({ reason: 'order-dependent', path: [seen.calls[0]!.operation.f, part] }),
    );
    return likely.map((fit) => ({
      ...fit,
      deviations: fit.deviations.filter((wrong) => !dependent.has(partOf(wrong))),
      omissions: [...fit.omissions, ...omissions],
    }));
  }
}
