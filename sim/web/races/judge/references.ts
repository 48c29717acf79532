/** Supplies the serial runs with which an experiment is compared: cheaply during the search, and beyond doubt to confirm a suspect. */

import { distinctBy } from '../../../check/collections.ts';
import { readBy, writtenBy } from '../../../engine/world/programs/footprints.ts';
import type { Experiment, Round } from '../experiment.ts';
import { sequenceOf, unscheduled } from '../experiment.ts';
import type { InTurn } from '../lab/bench.ts';
import type { Lab } from '../lab/lab.ts';
import { unlessAbandoned } from '../lab/lab.ts';
import { type Observed, rejectionCountOf } from '../observation.ts';
import { Routine } from '../survey/routine.ts';
import type { TestedSystem } from '../system.ts';
import type { ComparisonMeans, SerialSampler } from './comparison.ts';
import { Comparison, isRefuted, repetitionsMax } from './comparison.ts';
import { ControlRuns } from './control-runs.ts';
import { callsAt, changeOf } from './difference.ts';
import type { Deviation, Fit } from './judge.ts';
import { repeatRun } from './serial-runs.ts';

/** An observation, and how well the closest serial order explains it. The calls of both are in the same order. */
export interface Fitted {
  readonly seen: Observed;
  readonly fit: Fit;
}

/** Values differ, but no serial order could be repeated often enough before its session expired, so nothing shows which of them vary anyway. */
export class UnknownNoise extends Error {}

export interface SerialReferences {
  /** @param Method says which serial orders there are */
  fit(experiment: Experiment, seen: Observed, Method: typeof Comparison): Promise<Fitted>;
}

/** What all comparisons of a search have in common. */
export interface SharedMeans extends Pick<ComparisonMeans, 'others' | 'controls'> {
  readonly system: TestedSystem;
  readonly lab: Lab;
}

/** All schedules of the same requests share their serial runs, which the lab plays as cheaply as it can. */
export class SharedReferences implements SerialReferences {
  readonly #context: SharedMeans;
  /** Each comparison lists the requests as the first experiment that has needed it does. */
  readonly #known = new Map<string, { readonly round: readonly string[]; readonly comparison: Comparison }>();

  constructor(context: SharedMeans) {
    this.#context = context;
  }

  async fit(experiment: Experiment, played: Observed, Method: typeof Comparison): Promise<Fitted> {
    const comparison = this.comparisonFor(experiment, Method);
    const unclaimed: (string | undefined)[] = textsOf(experiment.round);
    const calls = this.#known.get(keyOf(experiment))!.round.map((move) => {
      const at = unclaimed.indexOf(move);
      unclaimed[at] = undefined;
      return played.calls[at];
    });
    const seen = { ...played, calls };
    return { seen, fit: await comparison.judge(seen, experiment) };
  }

  comparisonFor(experiment: Experiment, Method = Comparison): Comparison {
    const key = keyOf(experiment);
    if (!this.#known.has(key)) {
      const { system, lab, others, controls } = this.#context;
      const comparison = new Method(system, experiment, {
        sample: (inTurn) => lab.observe(experiment, inTurn),
        others,
        controls,
      });
      this.#known.set(key, { round: textsOf(experiment.round), comparison });
    }
    return this.#known.get(key)!.comparison;
  }

  /** False once a repetition of any order has taken another course. */
  get areRepeatable(): boolean {
    return [...this.#known.values()].every(({ comparison }) => comparison.isRepeatable);
  }

  /** Makes the next comparison of these requests play new serial runs. */
  forget(experiment: Experiment): void {
    const { round } = this.#known.get(keyOf(experiment))!;
    const moves = textsOf(experiment.round);
    this.#known.delete(keyOf(experiment));
    this.comparisonFor({ ...experiment, round: round.map((move) => experiment.round[moves.indexOf(move)]!) });
  }
}

const textsOf = (round: Round): string[] => round.map((move) => JSON.stringify(unscheduled(move)));
const keyOf = ({ state, round, settleUs }: Experiment): string =>
  JSON.stringify([state, textsOf(round).sort(), settleUs]);

/**
 * Each serial order begins with a fresh start, so nothing that was undone has a part in the verdict. There are two ways to repeat an
 * order, and each takes more for noise than it should: after an undo, whatever counts up in memory; with another seed, the random ids
 * of the state. So a result must be explained in both ways.
 */
export class FreshReferences implements SerialReferences {
  readonly #system: TestedSystem;
  readonly #lab: Lab;

  constructor(system: TestedSystem, lab: Lab) {
    this.#system = system;
    this.#lab = lab;
  }

  async fit(experiment: Experiment, seen: Observed, Method: typeof Comparison): Promise<Fitted> {
    const [afterUndo, withOtherSeed] = this.#samplersFor(experiment, seen);
    const controls = new ControlRuns(this.#lab);
    // A scenario that tolerates no warning takes all data to be read.
    const read = this.#system.scenario.warnings === 'fail' ? seen.changes.map(({ place }) => place) : [];
    const fitWith = async (routine: Routine) => {
      const judge = async (sampler: SerialSampler) => {
        const played: Observed[] = [];
        const sample: SerialSampler = async (inTurn) => {
          played.push(await sampler(inTurn));
          return played.at(-1)!;
        };
        const fit = await new Method(this.#system, experiment, {
          others: { read, routine },
          controls,
          sample,
        }).judge(seen);
        if (lacksRepetition(fit, seen, played)) throw new UnknownNoise();
        return fit;
      };
      const fit = await judge(afterUndo);
      if (fails(fit)) return fit;
      const other = await judge(withOtherSeed);
      return fit.deviations.length === 0 || fails(other) ? other : fit;
    };
    // Learning what reads change takes another fresh start, so it is only done if that may matter.
    if (seen.probes.every(({ footprint }) => writtenBy(footprint).length === 0)) {
      const fit = await fitWith(new Routine());
      if (!isHiddenFromProbes(fit, seen)) return { seen, fit };
    }
    return { seen, fit: await fitWith(await this.#routineOf(experiment)) };
  }

  #samplersFor(experiment: Experiment, seen: Observed): [SerialSampler, SerialSampler] {
    const lab = this.#lab;
    const cache = new Map<string, Observed[]>();
    const remembered = async (key: unknown, observe: () => Promise<Observed[]>) => {
      if (!cache.has(JSON.stringify(key))) cache.set(JSON.stringify(key), await observe());
      return cache.get(JSON.stringify(key))!;
    };
    const inOneWorld = ({ order, awaitsBackground }: InTurn) =>
      remembered([order, awaitsBackground], async () => {
        const samples = [await lab.observe(experiment, { order, awaitsBackground }, 'cold')];
        for (let repetition = 1; repetition <= repetitionsMax; repetition += 1) {
          // Without a change in a store, all that the requests have done is in memory, where no undo reaches.
          if (seen.changes.length === 0 || lab.isFresh) break;
          const inTurn = { order, awaitsBackground, repetition, changesReplica: true };
          const repeated = await unlessAbandoned(
            repeatRun(samples[0]!, (flipsCoins) => lab.observe(experiment, { ...inTurn, flipsCoins })),
          );
          if (repeated === undefined) break;
          samples.push(repeated.sample);
        }
        return samples;
      });
    const inAnotherWorld = (inTurn: InTurn) =>
      remembered(inTurn, async () => [await lab.observe(experiment, inTurn, 'cold')]);
    const withOtherSeed: SerialSampler = async (inTurn) =>
      (await (inTurn.repetition === 0 ? inOneWorld(inTurn) : inAnotherWorld(inTurn)))[0]!;
    return [
      async (inTurn) => (await inOneWorld(inTurn))[inTurn.repetition] ?? withOtherSeed(inTurn),
      withOtherSeed,
    ];
  }

  /** A single experiment comes without a survey, so this sends each of its probes by itself. */
  async #routineOf({ state, probes }: Experiment): Promise<Routine> {
    const alone: Observed[] = [];
    // The reads that warm a pool would leave nothing to see of a change that only the first read makes.
    const writes = state.filter((round) => round.length < 2 || !round.every(this.#system.support.isRead));
    for (const move of distinctBy(probes.filter(this.#system.support.isRead), ({ f }) => f)) {
      const beginning = alone.length === 0 ? 'cold' : 'restored';
      alone.push(await this.#lab.observe(sequenceOf([...writes, [move]]), { order: [0] }, beginning));
    }
    return Routine.forLeftovers(alone);
  }
}

const fails = ({ deviations }: Fit): boolean => deviations.some(({ severity }) => severity !== 'warning');

/** Whether noise could explain what is wrong, and the repetitions that would show it were rejected where the first run was not. */
export function lacksRepetition(fit: Fit, seen: Observed, played: readonly Observed[]): boolean {
  const [first, ...repetitions] = fit.serial.samples;
  const hasExpired = played.some((sample) => rejectionCountOf(sample) > rejectionCountOf(first!));
  // Only a repetition on the same replica shows which parts of an answer depend on that.
  const isFromOtherReplica = (wrong: Deviation) =>
    wrong.part !== 'data' &&
    fit.serial.samples.every((sample) => {
      const [call, other] = callsAt(wrong, seen, { ...fit.serial, samples: [sample] });
      return other !== undefined && call.servedBy !== other.servedBy;
    });
  const isUntried = repetitions.length === 0 || fit.deviations.every(isFromOtherReplica);
  return fails(fit) && !isRefuted(fit) && isUntried && hasExpired;
}

/** Whether only data differs that the probes look at without showing it. The first read of a client may have written that, as a session. */
function isHiddenFromProbes({ deviations }: Fit, { probes }: Observed): boolean {
  const read = readBy(probes.flatMap(({ footprint }) => footprint));
  return (
    deviations.length > 0 &&
    deviations.every((wrong) => wrong.part === 'data' && read.includes(changeOf(wrong).place))
  );
}
