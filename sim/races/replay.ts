/**
 * Judges a script. It runs from a fresh start, as does each serial order, so nothing that was undone can have a part in the verdict.
 * Only this can make a sweep fail.
 */
import type { Violation } from '../check/index.ts';
import type { Omission, Outcome } from '../run/outcome.ts';
import { writtenBy } from '../world/programs/footprints.ts';
import { Bench, type InTurn, WorldEnded } from './bench.ts';
import { Comparison, repetitionsMax, type SerialSampler } from './comparison.ts';
import {
  type ClientMove,
  callsOf,
  type Experiment,
  hasSucceeded,
  isDisturbed,
  type Observed,
  outlineOf,
  type Round,
  roundsOf,
} from './experiment.ts';
import { type Fit, hasFault } from './judge.ts';
import { freshStart, Lab, unlessAbandoned } from './lab.ts';
import { distinctBy, labelOf, Moves, withValues } from './moves.ts';
import { notComparedIn, undecided } from './outcomes.ts';
import { Routine } from './routine.ts';
import type { LaunchWorld, TestedSystem } from './system.ts';
import { violationOf } from './violation.ts';

const probesMax = 60;
/** More requests at once have too many orders. */
const roundMax = 4;

/** An experiment for each round of a script that overlaps or is interrupted, and the rounds after the last of them. */
export function experimentsIn({ scenario, support }: TestedSystem): {
  experiments: Experiment[];
  rest: Round[];
} {
  const counts = new Map<string, number>();
  // The workload would number them in the order in which they are sent, and that differs between serial orders.
  const labelled = (move: ClientMove) => {
    counts.set(move.client, (counts.get(move.client) ?? 0) + 1);
    const isListed = support.requests.some(({ name }) => name === move.f);
    return isListed && labelOf(move) === undefined
      ? withValues(move, { label: `${move.client}.${counts.get(move.client)}` })
      : move;
  };
  const rounds = roundsOf(scenario.workload.script!, support.isRead).map((round) => round.map(labelled));
  const moves = new Moves(support.requests, scenario.workload.clients);
  const last = rounds.findLastIndex(isDisturbed);
  const rest = rounds.slice(last + 1);
  const experiments = rounds.flatMap((round, at): Experiment[] => {
    if (!isDisturbed(round) || (at < last && round.every(support.isRead))) return [];
    const state = rounds.slice(0, at);
    const probes = [
      ...(at === last ? rest.flat() : []),
      ...moves.probes(state.flat(), round, true).slice(0, probesMax),
    ];
    return [{ state, round, probes, settleUs: scenario.recoveryUs }];
  });
  return { experiments, rest: last < 0 ? rest : [] };
}

/** @param launchMain performs the run of the script itself */
export async function replayScript(
  system: TestedSystem,
  seed: string,
  launchMain: LaunchWorld,
  isAlone = false,
): Promise<Outcome> {
  const { experiments, rest } = experimentsIn(system);
  const watch = async (launch: LaunchWorld, experiment: Experiment | undefined, isJudged: boolean) => {
    const bench = new Bench({ ...system, launch }, seed, isJudged);
    let seen: Observed | undefined;
    try {
      await bench.start();
      const state = experiment?.state ?? rest;
      if (state.length > 0) await bench.advance(state);
      seen = experiment && (await bench.observe(experiment));
    } catch (error) {
      if (error instanceof WorldEnded) return { outcome: error.outcome };
      await bench.close();
      throw error;
    }
    return { seen, entries: bench.entries, outcome: await bench.close() };
  };
  const main = await watch(launchMain, experiments.at(-1), true);
  const { outcome } = main;
  // A leak or a hang must not hide a race.
  if (
    isAlone ||
    main.seen === undefined ||
    outcome.violations.some(({ cause }) => cause?.severity !== 'error')
  )
    return outcome;
  if (experiments.some(({ round }) => round.length > roundMax))
    return undecided(
      outcome,
      `a script can send at most ${roundMax} requests at once, because each order of them is tried`,
    );

  const hangs = outcome.violations.some(({ check }) => check === 'requests-answered');
  const violations: Violation[] = [];
  const omissions: Omission[] = [];
  try {
    for (const experiment of experiments) {
      const { seen } =
        experiment === experiments.at(-1) ? main : await watch(system.launch, experiment, false);
      const fit = seen && (await unlessAbandoned(judgeAfresh(system, seed, experiment, seen)));
      if (fit === undefined)
        return undecided(outcome, 'another check fails when the requests are sent one at a time');
      omissions.push(...fit.omissions);
      // A read that a hang has left without a response says nothing about the data.
      const deviations = fit.deviations.filter(
        (wrong) =>
          !(hangs && wrong.part === 'probes' && seen!.probes[wrong.index]!.operation.answer === undefined),
      );
      if (deviations.length > 0)
        violations.push({
          ...violationOf(seen!, { ...fit, deviations }, main.entries),
          atUs: outcome.virtualUs,
        });
    }
  } catch (error) {
    if (!(error instanceof WorldEnded)) throw error;
    return outcome.verdict === 'failed' ? outcome : { ...error.outcome, seed: outcome.seed };
  }
  const compared = { ...outcome, notCompared: notComparedIn(system, omissions) };
  const all = [...outcome.violations, ...distinctBy(violations, ({ cause }) => cause)];
  return all.length === 0 ? compared : { ...compared, verdict: 'failed', violations: all, reasons: [] };
}

/**
 * There are two ways to repeat an order, and each takes more for noise than it should: after an undo, whatever counts up in memory; with
 * another seed, the random ids of the state. So a result must be explained in both ways.
 */
async function judgeAfresh(
  system: TestedSystem,
  seed: string,
  scripted: Experiment,
  seen: Observed,
): Promise<Fit> {
  // A script may leave the choice of some values to its clients.
  const round = scripted.round.map((move, at) => ({
    ...move,
    value: seen.calls[at]!.operation.value ?? move.value,
  }));
  const experiment = { ...scripted, round };
  const undoing = new Lab(system, seed);
  const afresh = new Lab(
    system,
    seed,
    round.map(({ f }) => [f, freshStart]),
  );
  const cache = new Map<string, Observed[]>();
  const remembered = async (key: unknown, lab: Lab, observe: () => Promise<Observed[]>) => {
    if (!cache.has(JSON.stringify(key)))
      cache.set(JSON.stringify(key), await observe().finally(() => lab.close()));
    return cache.get(JSON.stringify(key))!;
  };
  const afterUndo = ({ order, isPatient }: InTurn) =>
    remembered([order, isPatient], undoing, async () => {
      const samples = [await undoing.observe(experiment, { order, isPatient })];
      for (let repetition = 1; repetition <= repetitionsMax && seen.changes.length > 0; repetition += 1) {
        const sample = await unlessAbandoned(undoing.observe(experiment, { order, isPatient, repetition }));
        if (sample === undefined || outlineOf(sample) !== outlineOf(samples[0]!)) break;
        samples.push(sample);
      }
      return samples;
    });
  const withOtherSeed: SerialSampler = async (inTurn) =>
    (
      await (inTurn.repetition === 0
        ? afterUndo(inTurn)
        : remembered(inTurn, afresh, async () => [await afresh.observe(experiment, inTurn)]))
    )[0]!;
  const cheaply: SerialSampler = async (inTurn) =>
    (await afterUndo(inTurn))[inTurn.repetition] ?? withOtherSeed(inTurn);
  // A script does not show what other requests read. One that tolerates no warning takes all data to be read.
  const read = system.scenario.warnings === 'fail' ? seen.changes.map(({ place }) => place) : [];
  // What reads change only matters if a request has not got through.
  const needsRoutine =
    (hasFault(seen) || !callsOf(seen).every(hasSucceeded)) &&
    seen.probes.some(({ footprint }) => writtenBy(footprint).length > 0);
  const reads = needsRoutine ? distinctBy(experiment.probes.filter(system.support.isRead), ({ f }) => f) : [];
  const alone = await remembered('reads', undoing, async () => {
    const all: Observed[] = [];
    for (const move of reads)
      all.push(
        await undoing.observe({ ...experiment, round: [move], probes: [], settleUs: 0 }, { order: [0] }),
      );
    return all;
  });
  const others = { read, routine: Routine.forLeftovers(alone) };
  const fit = await new Comparison(system, round, cheaply, others).judge(seen);
  const fails = ({ deviations }: Fit) => deviations.some(({ severity }) => severity !== 'warning');
  if (fails(fit)) return fit;
  const other = await new Comparison(system, round, withOtherSeed, others).judge(seen);
  return fit.deviations.length === 0 || fails(other) ? other : fit;
}
