/** Supplies the serial runs with which an experiment is compared: cheap shared runs for the search, and fresh starts to confirm a bug. */

import { distinctBy, getOrCreate } from '../../../sim/check/collections.ts';
import { readBy, writtenBy } from '../../../sim/engine/world/programs/read-write-sets.ts';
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
import { libraryWeigher } from './libraries.ts';
import { repeatRun } from './serial-runs.ts';

/** An observation, and how well the closest serial order explains it. The calls of both are in the same order. */
export interface Fitted {
  readonly seen: Observed;
  readonly fit: Fit;
}

/** Thrown when values differ but might just be noise: sessions expired before the serial order had been repeated often enough to tell. */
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
  /** Cached comparisons. `round` lists the requests in the order of the first experiment that needed the comparison. */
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
    return getOrCreate(this.#known, keyOf(experiment), () => {
      const { system, lab, others, controls } = this.#context;
      const comparison = new Method(system, experiment, {
        sample: (inTurn) => lab.observe(experiment, inTurn),
        others,
        controls,
        weigh: libraryWeigher(system, lab),
      });
      return { round: textsOf(experiment.round), comparison };
    }).comparison;
  }

  /** False once any serial order has behaved differently when repeated. */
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
 * Runs each serial order from a fresh start, so that an imperfect rollback cannot affect the verdict. Orders are repeated in two ways to
 * detect noise, and each ignores too much: a rollback makes in-memory counters look like noise, and another seed does the same for the
 * state's random ids. A result must therefore pass both comparisons.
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
    // If the scenario fails on warnings, treat all changed data as read by some request, so that no difference is exempted as unread.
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
          weigh: libraryWeigher(this.#system, this.#lab),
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
    if (seen.probes.every(({ readWriteSet }) => writtenBy(readWriteSet).length === 0)) {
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
          // Skip the repetitions if no store changed: any effects are then in memory, which cannot be rolled back.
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

  /**
   * Learns what the service changes even on reads, by sending each of the experiment's reads alone. A replayed experiment has no earlier
   * survey of the requests to take this from.
   */
  async #routineOf({ state, probes }: Experiment): Promise<Routine> {
    const alone: Observed[] = [];
    // Drop the concurrent reads that warm up a connection pool, since they would hide a change that only the first read makes.
    const writes = state.filter((round) => round.length < 2 || !round.every(this.#system.support.isRead));
    for (const move of distinctBy(probes.filter(this.#system.support.isRead), ({ f }) => f)) {
      const beginning = alone.length === 0 ? 'cold' : 'restored';
      alone.push(await this.#lab.observe(sequenceOf([...writes, [move]]), { order: [0] }, beginning));
    }
    return Routine.forLeftovers(alone);
  }
}

const fails = ({ deviations }: Fit): boolean => deviations.some(({ severity }) => severity !== 'warning');

/** Whether a failure might just be noise that went undetected, because repeated serial runs were rejected, as with an expired session. */
export function lacksRepetition(fit: Fit, seen: Observed, played: readonly Observed[]): boolean {
  const [first, ...repetitions] = fit.serial.samples;
  const hasExpired = played.some((sample) => rejectionCountOf(sample) > rejectionCountOf(first!));
  // Only a serial run on the same replica can show which parts of a response depend on the replica.
  const isFromOtherReplica = (wrong: Deviation) =>
    wrong.part !== 'data' &&
    fit.serial.samples.every((sample) => {
      const [call, other] = callsAt(wrong, seen, { ...fit.serial, samples: [sample] });
      return other !== undefined && call.servedBy !== other.servedBy;
    });
  const isUntried = repetitions.length === 0 || fit.deviations.every(isFromOtherReplica);
  return fails(fit) && !isRefuted(fit) && isUntried && hasExpired;
}

/**
 * Whether all differences are in stored data that the final reads query but do not return. A client's first read may have written such data
 * itself, for example a session.
 */
function isHiddenFromProbes({ deviations }: Fit, { probes }: Observed): boolean {
  const read = readBy(probes.flatMap(({ readWriteSet }) => readWriteSet));
  return (
    deviations.length > 0 &&
    deviations.every((wrong) => wrong.part === 'data' && read.includes(changeOf(wrong).place))
  );
}
