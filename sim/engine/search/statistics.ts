/** Numbers that describe single runs, and how they are distributed over the seeds of a sweep. */

import { servedShare } from '../../check/availability.ts';
import { getOrCreate } from '../../check/collections.ts';
import type { AvailabilityByPeriod, AvailabilityLevel } from '../../check/index.ts';
import { OutageTotals } from '../run/observing/outages.ts';
import type { Outcome } from '../run/outcome.ts';
import { Histogram } from './distribution.ts';
import type { GapOfSeed, Percentiles, SweepAvailability } from './sweep-result.ts';

/** For each metric, by name, the percentiles over all runs that have a value for it. Aborted runs have none. */
export function metricsOf(outcomes: readonly Outcome[]): Record<string, Percentiles> {
  const distributions = new Map<string, Histogram>();
  for (const outcome of outcomes) {
    if (outcome.isAborted) continue;
    for (const [name, value] of metricsIn(outcome)) {
      getOrCreate(distributions, name, () => new Histogram()).add(value);
    }
  }
  return Object.fromEntries(
    [...distributions].map(([name, distribution]): [string, Percentiles] => [
      name,
      {
        seeds: distribution.size,
        p10: distribution.percentile(10)!,
        p50: distribution.percentile(50)!,
        p90: distribution.percentile(90)!,
        p99: distribution.percentile(99)!,
        max: distribution.percentile(100)!,
      },
    ]),
  );
}

function* metricsIn(outcome: Outcome): Generator<readonly [name: string, value: number]> {
  const { operations, virtualUs, messages, syncs, availability, figures = {}, exposed = {} } = outcome;
  if (virtualUs > 0) yield ['operationsPerSecond', (operations.ok * 1_000_000) / virtualUs];
  if (operations.ok > 0) {
    yield ['messagesPerOperation', messages.sent / operations.ok];
    if (syncs !== undefined) yield ['syncsPerOperation', syncs / operations.ok];
  }
  if (availability !== undefined) yield* served(availability.overall);
  for (const [name, value] of Object.entries(figures)) yield [`figures.${name}`, value];
  for (const [name, value] of Object.entries(exposed)) yield [`exposed.${name}`, value];
}

function* served(overall: AvailabilityByPeriod): Generator<readonly [name: string, value: number]> {
  for (const period of ['faultFree', 'faults'] as const) {
    const level = overall[period];
    if (level === undefined) continue;
    const { latencyUsP50, latencyUsP99, gapUs } = level;
    yield [`${period}.available`, servedShare(level)];
    if (latencyUsP50 !== null) yield [`${period}.latencyUsP50`, latencyUsP50];
    if (latencyUsP99 !== null) yield [`${period}.latencyUsP99`, latencyUsP99];
    yield [`${period}.longestGapUs`, gapUs];
  }
}

/** Undefined if the clients called nothing in any run. */
export function combinedAvailability(outcomes: readonly Outcome[]): SweepAvailability | undefined {
  let withinUs: number | undefined;
  const overall = new CombinedPeriods();
  const byClient = new Map<string, CombinedPeriods>();
  const outages = new OutageTotals();
  let longestGap: GapOfSeed | undefined;
  for (const { seed, availability, attacks, singleFaults } of outcomes) {
    if (availability === undefined) continue;
    withinUs ??= availability.withinUs;
    overall.add(availability.overall);
    for (const { client, ...level } of availability.clients) {
      getOrCreate(byClient, client, () => new CombinedPeriods()).add(level);
    }
    const { fromUs, toUs } = availability.longestGap;
    if (longestGap === undefined || toUs - fromUs >= longestGap.toUs - longestGap.fromUs)
      longestGap = { seed, ...availability.longestGap };
    // In these runs, the search decides when clients ask, so their waits say nothing about the system.
    for (const outage of attacks || singleFaults ? [] : availability.outages) outages.add(outage);
  }
  if (withinUs === undefined || longestGap === undefined) return undefined;
  return {
    withinUs,
    overall: overall.result(),
    clients: [...byClient]
      .sort(([left], [right]) => left.length - right.length || (left < right ? -1 : 1))
      .map(([client, periods]) => ({ client, ...periods.result() })),
    longestGap,
    outages: outages.all,
  };
}

class CombinedPeriods {
  readonly #faultFree = new CombinedLevel();
  readonly #faults = new CombinedLevel();

  add({ faultFree, faults }: AvailabilityByPeriod): void {
    if (faultFree) this.#faultFree.add(faultFree);
    if (faults) this.#faults.add(faults);
  }

  result(): AvailabilityByPeriod {
    const [faultFree, faults] = [this.#faultFree.result(), this.#faults.result()];
    return { ...(faultFree && { faultFree }), ...(faults && { faults }) };
  }
}

/** Sums and medians over all runs, in memory that does not grow with their number. */
class CombinedLevel {
  #operations = 0;
  #inTime = 0;
  #observedUs = 0;
  #servedUs = 0;
  readonly #latenciesUsP50 = new Histogram();
  readonly #latenciesUsP99 = new Histogram();
  #latencyUsMax: number | null = null;
  #longest: AvailabilityLevel | undefined;

  add(level: AvailabilityLevel): void {
    const { operations, inTime, latencyUsP50, latencyUsP99, latencyUsMax, gapUs } = level;
    this.#operations += operations;
    this.#inTime += inTime;
    this.#observedUs += level.observedUs;
    this.#servedUs += level.servedUs;
    if (latencyUsP50 !== null) this.#latenciesUsP50.add(latencyUsP50);
    if (latencyUsP99 !== null) this.#latenciesUsP99.add(latencyUsP99);
    if (latencyUsMax !== null) this.#latencyUsMax = Math.max(this.#latencyUsMax ?? 0, latencyUsMax);
    if (this.#longest === undefined || gapUs > this.#longest.gapUs) this.#longest = level;
  }

  /** Undefined if nothing was added. */
  result(): AvailabilityLevel | undefined {
    if (this.#longest === undefined) return undefined;
    const { gapUs, gapFromUs } = this.#longest;
    return {
      operations: this.#operations,
      inTime: this.#inTime,
      observedUs: this.#observedUs,
      servedUs: this.#servedUs,
      latencyUsP50: this.#latenciesUsP50.percentile(50),
      latencyUsP99: this.#latenciesUsP99.percentile(50),
      latencyUsMax: this.#latencyUsMax,
      gapUs,
      gapFromUs,
    };
  }
}

/** The lower median, if the number of values is even; 0 without any. */
export function median(values: readonly number[]): number {
  const sorted = [...values].sort((left, right) => left - right);
  return sorted[Math.floor((sorted.length - 1) / 2)] ?? 0;
}
