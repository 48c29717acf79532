/**
 * Judges a script. It runs from a fresh start, as does each serial order, so nothing that was undone can have a part in the verdict.
 * Only this can make a sweep fail.
 */

import { distinctBy } from '../../check/collections.ts';
import { answerOf, type Violation } from '../../check/index.ts';
import type { Outcome } from '../../engine/run/outcome.ts';
import { writtenBy } from '../../engine/world/programs/footprints.ts';
import { serialEquivalenceCheck } from '../evidence.ts';
import { Bench, type InTurn, type Retried, WorldEnded } from './lab/bench.ts';
import { isBurst, likenessOf } from './judge/copies.ts';
import { Comparison, repetitionsMax, type SerialSampler } from './judge/comparison.ts';
import {
  type ClientMove,
  callsOf,
  durationUsOf,
  type Experiment,
  hasSucceeded,
  isDisturbed,
  isFaulty,
  isStalled,
  isStartUp,
  longWaitUs,
  type Observed,
  outlineOf,
  type Round,
  readsReplicas,
  roundsOf,
  statusOf,
  unscheduled,
} from './experiment.ts';
import { type Fit, hasFault } from './judge/judge.ts';
import { freshStart, Lab, unlessAbandoned } from './lab/lab.ts';
import { labelOf, Moves, withValues } from './moves.ts';
import { notComparedIn, undecided } from './outcomes.ts';
import { isEndless, refusalViolation, usualRetry } from './kinds/endless-refusal.ts';
import { compareReplicas } from './kinds/replicas.ts';
import type { Omission } from './results.ts';
import { withResults } from './results.ts';
import { Routine } from './survey/routine.ts';
import { isCacheBurst, stampedeIn } from './kinds/stampede.ts';
import type { LaunchWorld, TestedSystem } from './system.ts';
import { assertionViolation } from './survey/targeted.ts';
import { violationOf } from './judge/violation.ts';

const probesMax = 60;
/** More requests at once have too many orders, unless they are a burst. */
const roundMax = 4;

const areAlike = (left: Round, right: Round): boolean =>
  `${left.map(likenessOf)}` === `${right.map(likenessOf)}`;

/** An experiment for each round of a script that overlaps or is interrupted, and the rounds after the last of them. */
export function experimentsIn(system: TestedSystem): {
  experiments: Experiment[];
  rest: Round[];
} {
  const { scenario, support } = system;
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
  // A write by itself is an experiment if the script ends with reads from several replicas.
  const lastWrite = rounds.findLastIndex((round) => isDisturbed(round) || !support.isRead(round[0]!));
  const isReadBack =
    lastWrite >= 0 &&
    readsReplicas({ round: rounds[lastWrite]!, probes: rounds.slice(lastWrite + 1).flat() });
  const last = isReadBack ? lastWrite : rounds.findLastIndex(isDisturbed);
  const afterUs = rounds[last]?.[0]?.restUs ?? 0;
  const hasRetry = last === rounds.length - 2 && afterUs >= longWaitUs;
  const rest = hasRetry ? [] : rounds.slice(last + 1);
  const experiments = rounds.flatMap((round, at): Experiment[] => {
    if (at !== last && (!isDisturbed(round) || round.every(support.isRead))) return [];
    // A round is repeated to wear a limiter out. Only the end of that matters.
    if (hasRetry && at < last && areAlike(round, rounds[last]!)) return [];
    const state = rounds.slice(0, at);
    const probes = [
      ...(at === last ? rest.flat() : []),
      ...(isStartUp(round) || !isDisturbed(round) || isCacheBurst(round, system) || system.targeted?.assertion
        ? []
        : moves.probes(state.flat(), round, true).slice(0, probesMax)),
    ];
    const retry = hasRetry && at === last ? { move: rounds.at(-1)![0]!, afterUs } : undefined;
    return [{ state, round, probes, settleUs: scenario.recoveryUs, retry }];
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
    const { state = rest, round, retry } = experiment ?? {};
    const bench = new Bench({ ...system, launch }, seed, {
      isJudged,
      hasStartUp: isStartUp(state[0] ?? round),
    });
    let seen: Observed | undefined;
    let retried: Retried | undefined;
    try {
      await bench.start();
      if (state.length > 0) await bench.advance(state);
      seen = experiment && (await bench.observe(experiment));
      retried = retry && (await bench.retry(retry.move, [retry.afterUs], 0));
    } catch (error) {
      if (error instanceof WorldEnded) return { outcome: error.outcome };
      await bench.close();
      throw error;
    }
    return { seen, retried, entries: bench.entries, outcome: await bench.close() };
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
  const hangs = outcome.violations.some(({ check }) => check === 'requests-answered');
  const last = withChosenValues(experiments.at(-1)!, main.seen);
  if (system.targeted?.assertion) return withAssertion(outcome, system, seed, last, main);
  const violations: Violation[] = [];
  const omissions: Omission[] = [];
  const judgeCaches = async (experiment: Experiment, seen: Observed) => {
    const judged = await unlessAbandoned(cachesIn(system, seed, experiment, seen));
    violations.push(...(judged?.violations ?? []).map((found) => ({ ...found, atUs: outcome.virtualUs })));
    omissions.push(...(judged?.omissions ?? [{ reason: 'abandoned', path: [experiment.round[0]!.f] }]));
  };
  try {
    const blockage = await unlessAbandoned(blockageIn(system, seed, last, main));
    if (blockage !== undefined) {
      // A regression test keeps this check, without which a timeout would hide the deadlock from it.
      const found = { atUs: outcome.virtualUs, ...blockage, check: serialEquivalenceCheck };
      const others = outcome.violations.filter(({ cause }) => cause?.name !== found.cause!.name);
      return { ...outcome, verdict: 'failed', violations: [found, ...others], reasons: [] };
    }
    // Which requests of a burst hang is a matter of chance.
    if (hangs && isBurst(last.round)) return outcome;
    for (const scripted of experiments) {
      const { seen } = scripted === experiments.at(-1) ? main : await watch(system.launch, scripted, false);
      const experiment = seen ? withChosenValues(scripted, seen) : scripted;
      if (experiment.round.length > roundMax && !isBurst(experiment.round))
        return undecided(
          outcome,
          `a script can send at most ${roundMax} requests at once, because each order of them is tried; a burst of equal requests from one client may have more`,
        );
      if (seen !== undefined && (isCacheBurst(experiment.round, system) || !isDisturbed(experiment.round))) {
        await judgeCaches(experiment, seen);
        continue;
      }
      const fit = seen && (await unlessAbandoned(judgeAfresh(system, seed, experiment, seen)));
      if (fit === undefined)
        return undecided(outcome, 'another check fails when the requests are sent one at a time');
      omissions.push(...fit.omissions);
      if (await unlessAbandoned(isDueToTime(system, seed, experiment, seen!, fit))) {
        omissions.push({ reason: 'expired', path: [experiment.round[0]!.f] });
        continue;
      }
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
      else if (!experiment.round.some(isFaulty)) await judgeCaches(experiment, seen!);
    }
  } catch (error) {
    if (!(error instanceof WorldEnded)) throw error;
    return outcome.verdict === 'failed' ? outcome : { ...error.outcome, seed: outcome.seed };
  }
  const compared = withResults(outcome, { notCompared: notComparedIn(system, omissions) });
  const all = [...outcome.violations, ...distinctBy(violations, ({ cause }) => cause)];
  return all.length === 0 ? compared : { ...compared, verdict: 'failed', violations: all, reasons: [] };
}

/** The assertion of a targeted test decides. If it has failed, the comparison with serial orders only helps to explain why. */
async function withAssertion(
  outcome: Outcome,
  system: TestedSystem,
  seed: string,
  experiment: Experiment,
  { seen, entries }: { seen?: Observed | undefined; entries?: Bench['entries'] },
): Promise<Outcome> {
  if (seen?.failure === undefined) return outcome;
  const fit = await unlessAbandoned(judgeAfresh(system, seed, experiment, seen));
  const race = fit?.deviations.length ? violationOf(seen, fit, entries!) : undefined;
  const violation = { ...assertionViolation(seen.failure, callsOf(seen), race), atUs: outcome.virtualUs };
  return { ...outcome, verdict: 'failed', violations: [violation, ...outcome.violations], reasons: [] };
}

/** A script may leave the choice of some values to its clients. */
const withChosenValues = (experiment: Experiment, { calls }: Observed): Experiment => ({
  ...experiment,
  round: experiment.round.map((move, at) => ({ ...move, value: calls[at]!.operation.value ?? move.value })),
});

/** What is wrong with the caches in an experiment: a stampede, or replicas that disagree. Each run that this takes has a fresh start. */
async function cachesIn(
  system: TestedSystem,
  seed: string,
  experiment: Experiment,
  seen: Observed,
): Promise<{ violations: Violation[]; omissions: readonly Omission[] }> {
  const lab = new Lab(
    system,
    seed,
    experiment.round.map(({ f }) => [f, freshStart]),
  );
  try {
    if (isCacheBurst(experiment.round, system))
      return { violations: [(await stampedeIn(lab, experiment, seen)) ?? []].flat(), omissions: [] };
    const { found, omissions } = await compareReplicas(lab, experiment, seen, system);
    return { violations: found.map(({ violation }) => violation), omissions };
  } finally {
    await lab.close();
  }
}

/** The violation for a pool that has deadlocked, or for a refusal that has not ended. Both are told by what happens one at a time. */
async function blockageIn(
  system: TestedSystem,
  seed: string,
  experiment: Experiment,
  {
    seen,
    retried,
    entries,
  }: { seen?: Observed | undefined; retried?: Retried | undefined; entries?: Bench['entries'] },
): Promise<Violation | undefined> {
  const { state, retry } = experiment;
  const lab = new Lab(system, seed);
  try {
    if (seen!.stall !== undefined) {
      const { calls } = await lab.observe({ ...experiment, probes: [], settleUs: 0 }, { order: [0] });
      if (isStalled(seen!, durationUsOf(calls[0]!))) return seen!.stall.violation;
      await lab.close();
    }
    if (retried === undefined || !isEndless(retried)) return undefined;
    const usual = await usualRetry(lab, experiment, retry!);
    if (usual === undefined) return undefined;
    const times =
      1 + state.filter((earlier) => areAlike(earlier, state.at(-1)!) && isDisturbed(earlier)).length;
    return refusalViolation(seen!, retried, usual, { times, entries: entries! });
  } finally {
    await lab.close();
  }
}

/**
 * Serial runs take another time than a collision does, so a session may end in only one of them. This says whether a request that only
 * one of them has rejected is also rejected at that time if nothing else is sent.
 */
async function isDueToTime(
  system: TestedSystem,
  seed: string,
  experiment: Experiment,
  seen: Observed,
  { deviations, serial }: Fit,
): Promise<boolean> {
  const rejections = deviations.flatMap((wrong) => {
    if (wrong.part === 'data' || wrong.mismatches.length > 0) return [];
    const move = experiment[wrong.part === 'answers' ? 'round' : 'probes'][wrong.index]!;
    return [seen, serial.samples[0]!].flatMap(({ calls, probes, periodUs: [fromUs] }) => {
      const call = (wrong.part === 'answers' ? calls : probes)[wrong.index];
      return call && answerOf(call.operation) === 'rejected'
        ? { move, call, afterUs: call.operation.callUs! - fromUs }
        : [];
    });
  });
  const latest = rejections.sort((left, right) => left.afterUs - right.afterUs).at(-1);
  if (latest === undefined || isStartUp(experiment.round)) return false;
  const [lab, move] = [new Lab(system, seed), unscheduled(latest.move)];
  const isRejectedIn = async (alone: Omit<Experiment, 'state'>) => {
    const { calls, probes } = await lab
      .observe({ state: experiment.state, ...alone })
      .finally(() => lab.close());
    return statusOf(calls[0] ?? probes[0]!) === statusOf(latest.call);
  };
  // A request that is rejected from the beginning needs another one before it.
  return (
    (await isRejectedIn({ round: [], probes: [move], settleUs: latest.afterUs })) &&
    !(await isRejectedIn({ round: [move], probes: [], settleUs: 0 }))
  );
}

/**
 * There are two ways to repeat an order, and each takes more for noise than it should: after an undo, whatever counts up in memory; with
 * another seed, the random ids of the state. So a result must be explained in both ways.
 */
async function judgeAfresh(
  system: TestedSystem,
  seed: string,
  experiment: Experiment,
  seen: Observed,
): Promise<Fit> {
  const { round } = experiment;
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
      const canUndo = seen.changes.length > 0 && !isStartUp(round);
      for (let repetition = 1; repetition <= repetitionsMax && canUndo; repetition += 1) {
        const sample = await unlessAbandoned(
          undoing.observe(experiment, { order, isPatient, repetition, changesReplica: true }),
        );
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
