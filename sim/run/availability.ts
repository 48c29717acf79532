/** How well clients were served in a run, and in all runs of a sweep. */
import {
  type FaultPeriod,
  type History,
  measureAvailability,
  type Service,
  type ServiceByPeriod,
  type Surroundings,
} from '../check/index.ts';
import { factsOf, type StartedFault } from '../world/faults/faults.ts';
import type { FaultKind } from '../world/spec.ts';
import { Distribution } from './distribution.ts';
import type { GapOfSeed, Outcome, RunAvailability, SweepAvailability } from './outcome.ts';

/** Faults that stop their hosts. */
const stopping: readonly FaultKind[] = ['kill', 'pause', 'restart'];

/** @param endUs the end of the run */
export function surroundingsOf(
  started: readonly StartedFault[],
  endUs: number,
): Surroundings & { readonly faults: readonly (FaultPeriod & { readonly started: StartedFault })[] } {
  const faults = started
    // Membership changes are permanent, and break nothing.
    .filter(({ line }) => line.fault.kind !== 'members')
    .map((fault) => ({ ...periodOf(fault, endUs), started: fault }));
  return { faults, endUs };
}

function periodOf(
  { line, hosts, endedUs = Number.POSITIVE_INFINITY }: StartedFault,
  endUs: number,
): FaultPeriod {
  const { atUs: fromUs, fault } = line;
  const restartUs = fault.kind === 'kill' ? fault.restartAfterUs : undefined;
  const toUs = Math.min(endedUs, endUs, fromUs + (restartUs ?? Number.POSITIVE_INFINITY));
  return { fromUs, toUs, ...(stopping.includes(fault.kind) && { stopped: hosts }) };
}

/** Undefined if the clients called nothing. */
export function measureRunAvailability(
  history: History,
  started: readonly StartedFault[],
  endUs: number,
): RunAvailability | undefined {
  const surroundings = surroundingsOf(started, endUs);
  const availability = measureAvailability(history, surroundings);
  if (availability === undefined) return undefined;
  const { longestGap } = availability;
  let most: StartedFault | undefined;
  let mostUs = 0;
  for (const { fromUs, toUs, started: fault } of surroundings.faults) {
    const sharedUs = Math.min(toUs, longestGap.toUs) - Math.max(fromUs, longestGap.fromUs);
    if (sharedUs <= mostUs) continue;
    [most, mostUs] = [fault, sharedUs];
  }
  return { ...availability, longestGap: { ...longestGap, ...(most && { fault: factsOf(most) }) } };
}

/** Undefined if the clients called nothing in any run. */
export function combinedAvailability(outcomes: readonly Outcome[]): SweepAvailability | undefined {
  let withinUs: number | undefined;
  const overall = new CombinedPeriods();
  const byClient = new Map<string, CombinedPeriods>();
  const gaps: { readonly place: number; readonly lengthUs: number }[] = [];
  for (const [place, { availability }] of outcomes.entries()) {
    if (availability === undefined) continue;
    withinUs ??= availability.withinUs;
    overall.add(availability.overall);
    for (const { client, ...service } of availability.clients) {
      const own = byClient.get(client) ?? new CombinedPeriods();
      byClient.set(client, own);
      own.add(service);
    }
    const { fromUs, toUs } = availability.longestGap;
    gaps.push({ place, lengthUs: toUs - fromUs });
  }
  if (withinUs === undefined) return undefined;
  gaps.sort((left, right) => left.lengthUs - right.lengthUs);
  const gapAt = (rank: number): GapOfSeed => {
    const { seed, availability } = outcomes[gaps[rank]!.place]!;
    return { seed, ...availability!.longestGap };
  };
  return {
    withinUs,
    overall: overall.result(),
    clients: [...byClient]
      .sort(([left], [right]) => (left.length - right.length || left < right ? -1 : 1))
      .map(([client, periods]) => ({ client, ...periods.result() })),
    longestGap: gapAt(gaps.length - 1),
    medianGap: gapAt(Math.floor((gaps.length - 1) / 2)),
  };
}

class CombinedPeriods {
  readonly #faultFree = new CombinedService();
  readonly #faults = new CombinedService();

  add({ faultFree, faults }: ServiceByPeriod): void {
    if (faultFree) this.#faultFree.add(faultFree);
    if (faults) this.#faults.add(faults);
  }

  result(): ServiceByPeriod {
    const [faultFree, faults] = [this.#faultFree.result(), this.#faults.result()];
    return { ...(faultFree && { faultFree }), ...(faults && { faults }) };
  }
}

/** Sums and medians over all runs, in memory that does not grow with their number. */
class CombinedService {
  #operations = 0;
  #inTime = 0;
  readonly #latenciesUsP50 = new Distribution();
  readonly #latenciesUsP99 = new Distribution();
  #latencyUsMax: number | null = null;
  #longest: Service | undefined;

  add(service: Service): void {
    const { operations, inTime, latencyUsP50, latencyUsP99, latencyUsMax, gapUs } = service;
    this.#operations += operations;
    this.#inTime += inTime;
    if (latencyUsP50 !== null) this.#latenciesUsP50.add(latencyUsP50);
    if (latencyUsP99 !== null) this.#latenciesUsP99.add(latencyUsP99);
    if (latencyUsMax !== null) this.#latencyUsMax = Math.max(this.#latencyUsMax ?? 0, latencyUsMax);
    if (this.#longest === undefined || gapUs > this.#longest.gapUs) this.#longest = service;
  }

  /** Undefined if nothing was added. */
  result(): Service | undefined {
    if (this.#longest === undefined) return undefined;
    const { gapUs, gapFromUs } = this.#longest;
    return {
      operations: this.#operations,
      inTime: this.#inTime,
      latencyUsP50: this.#latenciesUsP50.percentile(50),
      latencyUsP99: this.#latenciesUsP99.percentile(50),
      latencyUsMax: this.#latencyUsMax,
      gapUs,
      gapFromUs,
    };
  }
}
