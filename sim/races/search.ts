/** Tries the schedules of an item of the agenda. What it finds is only a suspect until a fresh start has confirmed it. */
import type { Violation } from '../check/index.ts';
import type { Omission } from '../run/outcome.ts';
import { changedBy } from '../world/programs/footprints.ts';
import type { AgendaItem } from './agenda.ts';
import { Comparison } from './comparison.ts';
import {
  behaviourOf,
  callsOf,
  type Experiment,
  hasSucceeded,
  isFaulty,
  type Observation,
  outlineOf,
  type Round,
} from './experiment.ts';
import type { Fit } from './judge.ts';
import { freshStart, type Lab, unlessAbandoned } from './lab.ts';
import { withValues } from './moves.ts';
import { type AllowedFaults, disturbances, lateMessages, overtakings, simultaneous } from './schedules.ts';
import type { TestedSystem } from './system.ts';
import { violationOf } from './violation.ts';

export interface Suspect {
  readonly experiment: Experiment;
  readonly violation: Violation;
  /** Whether all that is wrong may be gone a little later: keys that expire, and what programs have in memory. */
  readonly mayFade: boolean;
}

export interface Tried {
  /** The numbers of schedules without a fault, and with one. */
  collisions: number;
  faults: number;
  readonly suspects: Suspect[];
  readonly omissions: Omission[];
}

/** Long enough for the usual retries, and for a queue to notice that a worker has gone. */
const repairUs = 65_000_000;
/** Once so many schedules of an item have damaged data, the others would only show the same. */
const suspectsMax = 2;

export class RaceSearch {
  readonly #system: TestedSystem;
  readonly #lab: Lab;
  readonly #allowed: AllowedFaults;
  readonly #read: readonly string[];

  /** @param read the tables and keys that some request reads */
  constructor(system: TestedSystem, lab: Lab, allowed: AllowedFaults, read: readonly string[]) {
    this.#allowed = allowed;
    this.#system = system;
    this.#lab = lab;
    this.#read = read;
  }

  async try(item: AgendaItem): Promise<Tried> {
    this.#system.announce(`${item.round.length > 1 ? 'colliding' : 'disturbing'} ${item.name}`);
    let tried!: Tried;
    const finished = this.#lab.untilRestored(item.round, () => {
      tried = { collisions: 0, faults: 0, suspects: [], omissions: [] };
      return this.#try(item, tried);
    });
    if (!(await unlessAbandoned(finished.then(() => true))))
      tried.omissions.push({ reason: 'abandoned', path: [item.name] });
    return tried;
  }

  /** Resolves with false as soon as a state turns out not to be restored. */
  async #try(item: AgendaItem, tried: Tried): Promise<boolean> {
    const lab = this.#lab;
    const { round } = item;
    const isExact = lab.remedyFor(round) === freshStart;
    const comparisons = new Map<number, Comparison>();
    const comparisonAt = (settleUs: number) => {
      if (!comparisons.has(settleUs))
        comparisons.set(
          settleUs,
          new Comparison(
            this.#system,
            round,
            (inTurn) => lab.observe({ ...item, settleUs }, inTurn),
            this.#read,
          ),
        );
      return comparisons.get(settleUs)!;
    };
    const usual = comparisonAt(item.settleUs);
    const isSymmetric =
      new Set(round.map((move) => JSON.stringify(withValues(move, { label: '' })))).size === 1;
    const indexes = [...round.keys()];
    const orders = indexes
      .slice(0, isSymmetric ? 1 : undefined)
      .map((lead) => [lead, ...indexes.filter((other) => other !== lead)]);
    const serial: Observation[] = [];
    for (const order of orders) serial.push(await usual.serial(order));

    // A request that has stopped working agrees with itself in every order, so this cannot wait for a suspect.
    for (const [index, { experiment, behaviour }] of item.controls.entries()) {
      const calls = serial.flatMap((seen) => (isSymmetric ? callsOf(seen) : seen.calls[index]!));
      if (
        calls.some(
          (call) =>
            behaviourOf(call) === behaviour || (hasSucceeded(call) && changedBy(call.footprint).length > 0),
        )
      )
        continue;
      const isSound = async () =>
        isExact || behaviourOf((await lab.observe(experiment, { order: [0] })).calls[0]!) === behaviour;
      if (calls.some(({ isUnsent }) => isUnsent) || (item.isVariant && !calls.some(hasSucceeded)))
        return isSound();
      return (await isSound()) && this.#try({ ...item, controls: [] }, tried);
    }
    if (!isExact && !(await usual.repeat(orders[0]!))) return false;

    for (const [at, order] of orders.entries()) {
      for (const scheduled of this.#schedules(
        order.map((index) => round[index]!),
        order,
        serial,
        at,
      )) {
        const hasFault = scheduled.some(isFaulty);
        const recoveryUs = this.#system.scenario.recoveryUs + Math.ceil(lab.startUs / 1e6) * 1e6;
        let last!: { seen: Observation; fit: Fit; experiment: Experiment };
        for (const settleUs of hasFault ? [recoveryUs, repairUs] : [item.settleUs]) {
          const experiment = { state: item.state, probes: item.probes, round: scheduled, settleUs };
          const played = await lab.observe(experiment);
          const seen = { ...played, calls: indexes.map((index) => played.calls[order.indexOf(index)]) };
          // What a program has lost in a crash must not be missing from the serial runs.
          if (
            hasFault &&
            !isExact &&
            outlineOf(await lab.observe(item, { order })) !== outlineOf(serial[at]!)
          ) {
            await lab.close();
            lab.remedies.set(round[0]!.f, freshStart);
            return this.#try(item, Object.assign(tried, { collisions: 0, faults: 0 }));
          }
          last = { seen, fit: await comparisonAt(settleUs).judge(seen), experiment };
          if (last.fit.deviations.length === 0) break;
        }
        const { seen, fit, experiment } = last;
        const hasRefusals =
          !hasFault &&
          !serial.some((one) => outlineOf(one) === outlineOf(seen)) &&
          fit.omissions.some(({ reason }) => reason === 'refusal');
        if (
          !isExact &&
          hasRefusals &&
          outlineOf(await lab.observe(item, { order })) !== outlineOf(serial[at]!)
        )
          return false;
        if (!isExact && !usual.isRepeatable) return false;
        tried[hasFault ? 'faults' : 'collisions'] += 1;
        tried.omissions.push(...fit.omissions);
        if (fit.deviations.length === 0) continue;
        const mayFade = fit.deviations.every((wrong) =>
          wrong.part === 'data'
            ? [wrong.observed, wrong.serial].some((change) => Object(change?.after).expires === true)
            : wrong.part === 'probes',
        );
        tried.suspects.push({ experiment, violation: violationOf(seen, fit, lab.entries), mayFade });
        if (
          tried.suspects.filter(({ violation }) => violation.cause!.severity === 'data').length ===
          suspectsMax
        )
          return true;
      }
    }
    return true;
  }

  /** @param round in the order of `serial[at]` */
  #schedules(
    round: Round,
    [lead, ...others]: readonly number[],
    serial: readonly Observation[],
    at: number,
  ): Round[] {
    const { support } = this.#system;
    const { calls, background } = serial[at]!;
    const usesMemory = this.#lab.remedyFor(round) > 0;
    const isRetried = support.requests.some((request) => request.name === round[0]!.f && request.isRetried);
    const usual = { call: calls[lead!]!, background, isRetried, usesMemory };
    if (round.length === 1) return disturbances(round[0]!, usual, this.#allowed).map((move) => [move]);
    const rivals = serial.flatMap((seen) =>
      serial.length === 1 ? callsOf(seen) : others.map((index) => seen.calls[index]!),
    );
    const footprint = rivals.flatMap((call) => call.footprint);
    // Triggers and cascades write to tables that no statement names.
    const [model] = footprint.filter(({ writes }) => writes.length > 0);
    const named = serial.flatMap(callsOf).flatMap((call) => changedBy(call.footprint));
    const writes = serial
      .flatMap(({ changes }) => changes.map(({ place }) => place))
      .filter((place) => !named.includes(place));
    return [
      ...overtakings(round, usual.call, model ? [...footprint, { ...model, writes }] : footprint, usesMemory),
      ...(at === 0
        ? simultaneous(
            round,
            callsOf(serial[0]!).flatMap((call) => call.footprint),
          )
        : []),
      ...lateMessages(round, usual, this.#allowed),
    ];
  }
}
