/** Judges the schedules of one round, and performs only as many serial runs as that takes. */
import type { Experiment } from '../experiment.ts';
import type { InTurn } from '../lab/bench.ts';
import type { Observed } from '../observation.ts';
import { callsOf, hasSucceeded, outlineOf } from '../observation.ts';
import { finishesLater, type TestedSystem } from '../system.ts';
import {
  closestOf,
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

/** Performs a serial run of the round from its state. */
export type SerialSampler = (inTurn: InTurn & { readonly repetition: number }) => Promise<Observed>;

/** Before a value counts as wrong, its order is repeated so often.  */
export const repetitionsMax = 3;

/** A serial order with its runs so far. */
export interface Sampled {
  readonly isPatient: boolean;
  runs: SerialRuns;
  repetitions: number;
}

export class Comparison {
  /** False once a repetition of an order has taken another course. */
  isRepeatable = true;
  protected readonly system: TestedSystem;
  readonly #sample: SerialSampler;
  readonly #others: OtherRequests;
  /** Whether a request goes on after its response, so that the next one waits for that. */
  protected readonly isPatient: boolean;
  readonly #kind: string;
  readonly #sampled = new Map<string, Sampled>();

  constructor(
    system: TestedSystem,
    { kind, round }: Experiment,
    sample: SerialSampler,
    others: OtherRequests,
  ) {
    this.system = system;
    this.#sample = sample;
    this.#others = others;
    this.isPatient = round.some((move) => finishesLater(system, move));
    this.#kind = kind;
  }

  async serial(order: Order): Promise<Observed> {
    return (await this.runsOf(order)).runs.samples[0]!;
  }

  /** Runs an order once more, and returns `isRepeatable`. */
  async repeat(order: Order): Promise<boolean> {
    await this.addRun(await this.runsOf(order));
    return this.isRepeatable;
  }

  /** How well the closest serial order explains an observation. */
  async judge(seen: Observed): Promise<Fit> {
    const orders = ordersOf(seen);
    const torn = callsOf(seen).find(
      (call) => call.mayBePartial && call.fault && (call.wasRepeated || !hasSucceeded(call)),
    );
    if (torn !== undefined) {
      const { runs: serial } = await this.runsOf(orders[0]!);
      return { serial, deviations: [], omissions: [{ reason: 'partial', path: [torn.operation.f] }] };
    }
    const candidates: Sampled[] = [];
    const fitTo = ({ runs }: Pick<Sampled, 'runs'>) => this.fitTo(seen, runs);
    const explains = (candidate: Sampled, repetitions: number) => this.explains(seen, candidate, repetitions);
    // The orders that were repeated already cost nothing more.
    for (const { runs } of [...this.#sampled.values()].filter(
      ({ isPatient, runs }) =>
        isPatient === this.isPatient && orders.some((order) => `${order}` === `${runs.order}`),
    )) {
      const known = fitTo({ runs });
      if (known.deviations.length === 0) return known;
    }
    for (const order of orders) {
      const candidate = await this.runsOf(order);
      if (await explains(candidate, 1)) return fitTo(candidate);
      candidates.push(candidate);
    }
    // A request may notice that the work of the one before is pending. That is no race, as it needs no overlap.
    for (const patient of this.isPatient && !hasFault(seen)
      ? candidates.filter(({ runs }) => runs.order.length > 1)
      : []) {
      const hurried = await this.runsOf(patient.runs.order, false);
      if (patient.repetitions === 0) await this.addRun(patient);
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
    for (const candidate of candidates) if (candidate.repetitions === 0) await this.addRun(candidate);
    const closest = closestOf(candidates.map(fitTo));
    const { order } = closest.serial;
    const complete = candidates.find(({ runs }) => order.every((index, at) => runs.order[at] === index));
    return {
      ...closest,
      completed: complete!.runs,
      omissions: [...closest.omissions, ...candidates.flatMap(({ runs }) => runs.noise)],
    };
  }

  /** How well some runs of one order explain an observation. */
  protected fitTo(seen: Observed, runs: SerialRuns): Fit {
    const noise = [...this.#sampled.values()].flatMap((other) => other.runs.noise);
    return fitOf(seen, runs, { ...this.system, ...this.#others, noise, kind: this.#kind });
  }

  /** Repeats an order, up to so many times in all, for as long as more noise could explain what differs. */
  protected async explains(seen: Observed, candidate: Sampled, repetitions: number): Promise<boolean> {
    for (
      let now = this.fitTo(seen, candidate.runs);
      now.deviations.length > 0;
      now = this.fitTo(seen, candidate.runs)
    ) {
      if (candidate.repetitions >= repetitions || isRefuted(now)) return false;
      await this.addRun(candidate);
    }
    return true;
  }

  protected async runsOf(order: Order, isPatient = this.isPatient): Promise<Sampled> {
    const key = JSON.stringify([order, isPatient]);
    if (!this.#sampled.has(key)) {
      const sample = await this.#sample({ order, isPatient, repetition: 0 });
      this.#sampled.set(key, {
        isPatient,
        runs: serialRunsOf(order, [sample], this.system),
        repetitions: 0,
      });
    }
    return this.#sampled.get(key)!;
  }

  protected async addRun(sampled: Sampled): Promise<void> {
    const { order, samples } = sampled.runs;
    const repetition = 1 + (sampled.repetitions++ % repetitionsMax);
    const sample = await this.#sample({
      order,
      isPatient: sampled.isPatient,
      repetition,
      changesReplica: true,
    });
    if (outlineOf(sample) === outlineOf(samples[0]!))
      sampled.runs = serialRunsOf(order, [...samples, sample], this.system);
    else this.isRepeatable = false;
  }
}

/** Whether no amount of noise could explain a difference: a request has succeeded in one run and not in the other. */
export const isRefuted = ({ deviations }: Fit): boolean =>
  deviations.some(({ part, mismatches }) => part !== 'data' && mismatches.length === 0);
