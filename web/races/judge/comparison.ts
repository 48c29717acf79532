/** Compares concurrent runs of a set of requests with serial runs of the same requests. Serial runs are only performed as needed. */

import type { Experiment } from '../experiment.ts';
import type { InTurn } from '../lab/bench.ts';
import type { Call, Observed } from '../observation.ts';
import { callsOf, hasFault, hasSucceeded, isTurnedAway, outlineOf, statusOf } from '../observation.ts';
import { finishesLater, type TestedSystem } from '../system.ts';
import type { ControlRuns } from './control-runs.ts';
import type { OtherRequests } from './difference.ts';
import type { Exemption } from './exemptions.ts';
import { allExemptions } from './exemptions.ts';
import { closestOf, type Fit, fitOf } from './judge.ts';
import { mayRaceAfterResponses, racesAfterResponses } from './late-writes.ts';
import type { FitWeigher } from './libraries.ts';
import { mismatches } from './noise.ts';
import type { Order, SerialRuns } from './serial-runs.ts';
import { ordersOf, repeatRun, serialRunsOf } from './serial-runs.ts';
import { withSoftRefusals } from './soft-refusals.ts';

/** Performs a serial run of the round from its state. */
export type SerialSampler = (inTurn: InTurn & { readonly repetition: number }) => Promise<Observed>;

export interface ComparisonMeans {
  readonly sample: SerialSampler;
  readonly others: OtherRequests;
  readonly controls: ControlRuns;
  readonly weigh: FitWeigher;
  /** The rules that may accept a difference as harmless. Default: `allExemptions`. */
  readonly exemptions?: readonly Exemption[];
}

/** How many times a serial order is repeated, to see which values vary anyway, before a differing value counts as wrong. */
export const repetitionsMax = 3;

/** An order, and whether each request waits for the background work of the previous one. */
export type PacedOrder = readonly [order: Order, awaitsBackground: boolean];

/** A serial order with its runs so far. */
interface Sampled {
  readonly awaitsBackground: boolean;
  runs: SerialRuns;
  repetitions: number;
}

export class Comparison {
  /** False once a repeated serial run has behaved differently from the first, unless the repetition's slower pace explains that. */
  isRepeatable = true;
  protected readonly system: TestedSystem;
  readonly #experiment: Experiment;
  readonly #means: ComparisonMeans;
  /** Whether a request is declared or has been seen to go on after its response, so that the next one waits for that. */
  protected awaitsBackground: boolean;
  /** Whether the requests can be sent in the opposite order, and may then give another result. */
  protected readonly isReversible: boolean = true;
  /** Whether repetitions may use different random numbers. Turned off once that has changed what the requests do. */
  #mayFlipCoins = true;
  readonly #byChance: string[] = [];
  readonly #sampled = new Map<string, Sampled>();

  constructor(system: TestedSystem, experiment: Experiment, means: ComparisonMeans) {
    this.system = system;
    this.#experiment = experiment;
    this.#means = means;
    this.awaitsBackground = experiment.round.some((move) => finishesLater(system, move));
  }

  async serial(order: Order): Promise<Observed> {
    return (await this.runsOf(order)).runs.samples[0]!;
  }

  /** Runs an order once more, and returns `isRepeatable`. */
  async repeat(order: Order): Promise<boolean> {
    await this.#addRun(await this.runsOf(order));
    return this.isRepeatable;
  }

  /** Plays an order that `serial` has played, in exactly the same way, and returns whether it takes the same course. */
  async recurs(order: Order): Promise<boolean> {
    const { awaitsBackground, runs } = [...this.#sampled.values()].find(
      (sampled) => `${sampled.runs.order}` === `${order}`,
    )!;
    const again = await this.#means.sample({ order, awaitsBackground, repetition: 0 });
    return outlineOf(again) === outlineOf(runs.samples[0]!);
  }

  /**
   * How well the closest serial order explains an observation.
   * @param played the experiment with the schedule that has led to it
   */
  async judge(seen: Observed, played = this.#experiment): Promise<Fit> {
    const fit = await this.#fitAfterControls(seen, played);
    if (fit.deviations.length === 0) return fit;
    const marked = withSoftRefusals(
      seen,
      [...this.#sampled.values()].flatMap(({ runs }) => runs.samples),
    );
    return marked === seen ? fit : closestOf([fit, await this.#fitAfterControls(marked, played)]);
  }

  /**
   * Finds the closest serial order, and checks with control runs that the differences it exempted are harmless. Tries again if one is not.
   */
  async #fitAfterControls(seen: Observed, played: Experiment): Promise<Fit> {
    for (;;) {
      const fit = closestOf(await this.#means.weigh(await this.candidateFits(seen), played, seen));
      if (
        await this.#means.controls.bearOut(fit, {
          played,
          experiment: this.#experiment,
          seen,
          serial: fit.serial,
          requests: this.system.support.requests,
        })
      )
        return fit;
    }
  }

  /** The fit of one serial order that explains an observation, or else the fits from which to choose the closest. */
  protected async candidateFits(seen: Observed): Promise<Fit[]> {
    if (this.#experiment.settleUs > 0 && seen.calls.length > 1)
      this.awaitsBackground ||= mayRaceAfterResponses(seen);
    const orders = ordersOf(seen);
    const candidates: Sampled[] = [];
    const fitTo = ({ runs }: Pick<Sampled, 'runs'>) => this.fitTo(seen, runs);
    const explains = (candidate: Sampled, repetitions: number) =>
      this.#explains(seen, candidate, repetitions);
    // The orders that were repeated already cost nothing more.
    for (const { runs } of [...this.#sampled.values()].filter(
      ({ awaitsBackground, runs }) =>
        awaitsBackground === this.awaitsBackground && orders.some((order) => `${order}` === `${runs.order}`),
    )) {
      const known = fitTo({ runs });
      if (known.deviations.length === 0) return [known];
    }
    for (const order of orders) {
      const candidate = await this.runsOf(order);
      if (await explains(candidate, 1)) return [fitTo(candidate)];
      candidates.push(candidate);
    }
    // Also try serial runs that do not wait for background work. A request may see that the previous one's work is still pending, which is
    // not a race because it happens without any overlap.
    for (const awaiting of this.awaitsBackground && !hasFault(seen)
      ? candidates.filter(({ runs }) => runs.order.length > 1)
      : []) {
      const hurried = await this.runsOf(awaiting.runs.order, false);
      if (awaiting.repetitions === 0) await this.#addRun(awaiting);
      if (noticesPendingWork(hurried.runs, awaiting.runs)) candidates.push(hurried);
    }
    for (const candidate of candidates)
      if (await explains(candidate, repetitionsMax)) return [fitTo(candidate)];
    // How severe the differences are also depends on which of them are noise.
    for (const candidate of candidates) if (candidate.repetitions === 0) await this.#addRun(candidate);
    return candidates.map(fitTo).map((fit) => ({
      ...fit,
      completed: candidates.find(({ runs }) =>
        fit.serial.order.every((index, at) => runs.order[at] === index),
      )!.runs,
      omissions: [...fit.omissions, ...candidates.flatMap(({ runs }) => runs.noise)],
    }));
  }

  /**
   * Like `candidateFits`, for the given orders. To save runs, each is repeated at most once at first, and more often only if none of them
   * explains the observation.
   */
  protected async fitsAmong(seen: Observed, orders: readonly PacedOrder[]): Promise<Fit[]> {
    for (const repetitions of [1, repetitionsMax])
      for (const order of orders) {
        const candidate = await this.runsOf(...order);
        if (await this.#explains(seen, candidate, repetitions)) return [this.fitTo(seen, candidate.runs)];
        // How severe the differences are also depends on which of them are noise.
        if (repetitions > 1 && candidate.repetitions === 0) await this.#addRun(candidate);
      }
    const fits: Fit[] = [];
    for (const order of orders) fits.push(this.fitTo(seen, (await this.runsOf(...order)).runs));
    // Prefer orders in which the same requests succeed, since differing data explains a bug better than a differing status.
    const plausible = fits.filter((fit) => !isRefuted(fit));
    return plausible.length > 0 ? plausible : fits;
  }

  /** How well some runs of one order explain an observation. */
  protected fitTo(seen: Observed, runs: SerialRuns): Fit {
    const orders = [...this.#sampled.values()].map((other) => other.runs);
    const noise = orders.flatMap((other) => other.noise);
    const { others, controls, exemptions = allExemptions } = this.#means;
    const compared = { experiment: this.#experiment, seen, serial: runs };
    return fitOf(
      seen,
      runs,
      {
        ...this.system,
        ...others,
        hasUsers: this.system.support.hasUsers,
        orders,
        noise,
        byChance: this.#byChance,
        claimed: this.system.exemptionsOf(this.#experiment),
      },
      (difference, evidence) =>
        exemptions.find(
          (row) => row.covers(difference, evidence) && !controls.hasRefuted(row, difference, compared),
        ),
    );
  }

  /** Repeats an order, up to `repetitions` times in all, for as long as more noise could explain what differs. */
  async #explains(seen: Observed, candidate: Sampled, repetitions: number): Promise<boolean> {
    for (;;) {
      const fit = this.fitTo(seen, candidate.runs);
      if (fit.deviations.length === 0) return true;
      if (candidate.repetitions >= repetitions || isRefuted(fit)) return false;
      await this.#addRun(candidate);
    }
  }

  protected async runsOf(order: Order, awaitsBackground = this.awaitsBackground): Promise<Sampled> {
    const key = JSON.stringify([order, awaitsBackground]);
    if (!this.#sampled.has(key)) {
      const sample = await this.#means.sample({ order, awaitsBackground, repetition: 0 });
      this.#sampled.set(key, {
        awaitsBackground,
        runs: serialRunsOf(order, [sample], this.system),
        repetitions: 0,
      });
    }
    return this.#sampled.get(key)!;
  }

  async #addRun(sampled: Sampled): Promise<void> {
    const { order, samples } = sampled.runs;
    const repetition = 1 + (sampled.repetitions++ % repetitionsMax);
    const inTurn = { order, awaitsBackground: sampled.awaitsBackground, repetition, changesReplica: true };
    let last!: Observed;
    const play = async (flipsCoins: boolean) => {
      last = await this.#means.sample({ ...inTurn, flipsCoins });
      return last;
    };
    const repeated = await repeatRun(samples[0]!, play, this.#mayFlipCoins);
    // Tolerate a repetition in which fewer requests are rate-limited: it runs more slowly and may outlast the limit's window. A failed
    // rollback would cause more refusals, not fewer.
    this.isRepeatable &&=
      repeated !== undefined || turnedAwayByStoreIn(last) < turnedAwayByStoreIn(samples[0]!);
    if (repeated === undefined) return;
    this.#mayFlipCoins = repeated.hasFlippedCoins;
    this.#byChance.push(...repeated.byChance);
    const runs = serialRunsOf(order, [...samples, repeated.sample], this.system);
    const hasIds = this.isReversible && runs.noise.some(({ reason }) => reason === 'id');
    const reversed = hasIds && (await this.runsOf(order.toReversed(), sampled.awaitsBackground));
    sampled.runs = reversed ? serialRunsOf(order, runs.samples, this.system, reversed.runs.samples[0]) : runs;
  }
}

/**
 * Whether requests answer differently when they do not wait for each other's background work. False if their background work actually
 * raced, leaving different data or producing extra successes.
 */
function noticesPendingWork(
  { samples: [hurried], results: [result] }: SerialRuns,
  { samples, template }: SerialRuns,
): boolean {
  const differs = (part: 'answers' | 'data') => mismatches(template[part], result![part]).length > 0;
  const countIn = (seen: Observed, like: Call) =>
    callsOf(seen).filter((call) => statusOf(call) === statusOf(like)).length;
  const hasExtraSuccess = callsOf(hurried!).some(
    (call) => hasSucceeded(call) && countIn(hurried!, call) > countIn(samples[0]!, call),
  );
  if (racesAfterResponses(hurried!) && (differs('data') || hasExtraSuccess)) return false;
  return outlineOf(samples[0]!) !== outlineOf(hurried!) || differs('answers');
}

/** How many requests were turned away by a limiter that keeps its count in a store. */
const turnedAwayByStoreIn = (seen: Observed): number =>
  [...callsOf(seen), ...seen.probes].filter((call) => isTurnedAway(call) && call.readWriteSet.length > 0)
    .length;

/** Whether no amount of noise could explain a difference: a request has succeeded in one run and not in the other. */
export const isRefuted = ({ deviations }: Fit): boolean =>
  deviations.some(({ part, mismatches }) => part !== 'data' && mismatches.length === 0);
