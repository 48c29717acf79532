/** Judges the schedules of one round, and performs only as many serial runs as that takes. */
import { isSql } from '../../../engine/world/programs/footprints.ts';
import type { InTurn } from '../lab/bench.ts';
import {
  completeOrderOf,
  hasWorkedInVain,
  isBurst,
  partialOrdersOf,
  realigned,
  withCommonNoise,
} from './copies.ts';
import { callsOf, hasSucceeded, type Observed, outlineOf, type Round } from '../experiment.ts';
import {
  closestOf,
  type Deviation,
  type Fit,
  fitOf,
  hasFault,
  type Order,
  type OtherRequests,
  ordersOf,
  type SerialRuns,
  serialRunsOf,
} from './judge.ts';
import { mismatches } from './noise.ts';
import { resultLike } from './result.ts';
import { finishesLater, type TestedSystem } from '../system.ts';

/** Performs a serial run of the round from its state. */
export type SerialSampler = (inTurn: InTurn & { readonly repetition: number }) => Promise<Observed>;

/** Before a value counts as wrong, its order is repeated so often.  */
export const repetitionsMax = 3;

interface Sampled {
  readonly isPatient: boolean;
  runs: SerialRuns;
  repetitions: number;
}

export class Comparison {
  /** False once a repetition of an order has taken another course. */
  isRepeatable = true;
  readonly #system: TestedSystem;
  readonly #sample: SerialSampler;
  readonly #others: OtherRequests;
  readonly #isPatient: boolean;
  readonly #isBurst: boolean;
  readonly #sampled = new Map<string, Sampled>();

  constructor(system: TestedSystem, round: Round, sample: SerialSampler, others: OtherRequests) {
    this.#system = system;
    this.#sample = sample;
    this.#others = others;
    this.#isPatient = round.some((move) => finishesLater(system, move));
    this.#isBurst = isBurst(round);
  }

  async serial(order: Order): Promise<Observed> {
    return (await this.#runsOf(order)).runs.samples[0]!;
  }

  /** Runs an order once more, and returns `isRepeatable`. */
  async repeat(order: Order): Promise<boolean> {
    await this.#repeat(await this.#runsOf(order));
    return this.isRepeatable;
  }

  /** How well the closest serial order explains an observation. */
  async judge(seen: Observed): Promise<Fit> {
    if (this.#isBurst) return this.#judgeBurst(seen);
    const orders = ordersOf(seen);
    const torn = callsOf(seen).find(
      (call) => call.mayBePartial && call.fault && (call.wasRepeated || !hasSucceeded(call)),
    );
    if (torn !== undefined) {
      const { runs: serial } = await this.#runsOf(orders[0]!);
      return { serial, deviations: [], omissions: [{ reason: 'partial', path: [torn.operation.f] }] };
    }
    const candidates: Sampled[] = [];
    const fitTo = ({ runs }: Pick<Sampled, 'runs'>) => this.#fit(seen, runs);
    const explains = (candidate: Sampled, repetitions: number) =>
      this.#explains(seen, candidate, repetitions);
    // The orders that were repeated already cost nothing more.
    for (const { runs } of [...this.#sampled.values()].filter(
      ({ isPatient, runs }) =>
        isPatient === this.#isPatient && orders.some((order) => `${order}` === `${runs.order}`),
    )) {
      const known = fitTo({ runs });
      if (known.deviations.length === 0) return known;
    }
    for (const order of orders) {
      const candidate = await this.#runsOf(order);
      if (await explains(candidate, 1)) return fitTo(candidate);
      candidates.push(candidate);
    }
    // A request may notice that the work of the one before is pending. That is no race, as it needs no overlap.
    for (const patient of this.#isPatient && !hasFault(seen)
      ? candidates.filter(({ runs }) => runs.order.length > 1)
      : []) {
      const hurried = await this.#runsOf(patient.runs.order, false);
      if (patient.repetitions === 0) await this.#repeat(patient);
      const { template, samples } = patient.runs;
      const isAlike =
        outlineOf(samples[0]!) === outlineOf(hurried.runs.samples[0]!) &&
        mismatches(template.answers, hurried.runs.results[0]!.answers).length === 0;
      // A queue in Redis records whether it ran empty between two jobs.
      const differsOnlyInRedis = fitTo(patient).deviations.every(
        (wrong) => wrong.part === 'data' && (wrong.observed ?? wrong.serial)!.store === 'redis',
      );
      if (!isAlike || differsOnlyInRedis) candidates.push(hurried);
    }
    for (const candidate of candidates)
      if (await explains(candidate, repetitionsMax)) return fitTo(candidate);
    // How severe the differences are also depends on which of them are noise.
    for (const candidate of candidates) if (candidate.repetitions === 0) await this.#repeat(candidate);
    const closest = closestOf(candidates.map(fitTo));
    const { order } = closest.serial;
    const complete = candidates.find(({ runs }) => order.every((index, at) => runs.order[at] === index));
    return {
      ...closest,
      completed: complete!.runs,
      omissions: [...closest.omissions, ...candidates.flatMap(({ runs }) => runs.noise)],
    };
  }

  async #judgeBurst(seen: Observed): Promise<Fit> {
    const complete = await this.#runsOf(completeOrderOf(seen), false);
    const orders = [complete.runs.order, ...partialOrdersOf(seen, complete.runs.samples[0]!)];
    const candidates: Sampled[] = [];
    for (const isPatient of new Set([false, this.#isPatient]))
      for (const order of orders) {
        candidates.push(await this.#runsOf(order, isPatient));
        if (await this.#explains(seen, candidates.at(-1)!, 1))
          return this.#fit(seen, candidates.at(-1)!.runs);
      }
    for (const candidate of candidates) {
      if (await this.#explains(seen, candidate, repetitionsMax)) return this.#fit(seen, candidate.runs);
      if (candidate.repetitions === 0) await this.#repeat(candidate);
    }
    // What has been turned away is best shown by what it has changed, rather than by its status.
    const fits = candidates.map(({ runs }) => this.#fit(seen, runs));
    const plausible = fits.filter((fit) => !isRefuted(fit));
    return closestOf(plausible.length > 0 ? plausible : fits);
  }

  #fit(seen: Observed, runs: SerialRuns): Fit {
    const noise = [...this.#sampled.values()].flatMap((other) => other.runs.noise);
    const context = { ...this.#system, ...this.#others, noise, isBurst: this.#isBurst };
    if (!this.#isBurst) return fitOf(seen, runs, context);
    const { order, samples } = realigned(
      withCommonNoise(runs),
      seen,
      resultLike(runs.samples[0]!, seen, this.#system),
    );
    const fit = fitOf(seen, withCommonNoise(serialRunsOf(order, samples, this.#system)), context);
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

  /** Repeats an order, up to so many times in all, for as long as more noise could explain what differs. */
  async #explains(seen: Observed, candidate: Sampled, repetitions: number): Promise<boolean> {
    for (
      let now = this.#fit(seen, candidate.runs);
      now.deviations.length > 0;
      now = this.#fit(seen, candidate.runs)
    ) {
      if (candidate.repetitions >= repetitions || isRefuted(now)) return false;
      await this.#repeat(candidate);
    }
    return true;
  }

  async #runsOf(order: Order, isPatient = this.#isPatient): Promise<Sampled> {
    const key = JSON.stringify([order, isPatient]);
    if (!this.#sampled.has(key)) {
      const sample = await this.#sample({ order, isPatient, repetition: 0 });
      this.#sampled.set(key, {
        isPatient,
        runs: serialRunsOf(order, [sample], this.#system),
        repetitions: 0,
      });
    }
    return this.#sampled.get(key)!;
  }

  async #repeat(sampled: Sampled): Promise<void> {
    const { order, samples } = sampled.runs;
    const repetition = 1 + (sampled.repetitions++ % repetitionsMax);
    const sample = await this.#sample({
      order,
      isPatient: sampled.isPatient,
      repetition,
      changesReplica: true,
    });
    if (outlineOf(sample) === outlineOf(samples[0]!))
      sampled.runs = serialRunsOf(order, [...samples, sample], this.#system);
    else this.isRepeatable = false;
  }
}

/** Whether no amount of noise could explain a difference: a request has succeeded in one run and not in the other. */
const isRefuted = ({ deviations }: Fit): boolean =>
  deviations.some(({ part, mismatches }) => part !== 'data' && mismatches.length === 0);
