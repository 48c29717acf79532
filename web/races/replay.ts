/**
 * Replays and judges the experiments of a scenario. Each experiment, and each run it is compared with, gets a fresh start, so an incomplete
 * rollback cannot affect the verdict. An experiment can only fail a sweep through such a replay.
 */

import { distinctBy } from '../../sim/check/collections.ts';
import type { Violation } from '../../sim/check/verdict.ts';
import { causeOf } from '../../sim/engine/run/judging/causes.ts';
import type { Outcome } from '../../sim/engine/run/outcome.ts';
import { amended, testCheck, violationEntries } from '../../sim/engine/verdict/results.ts';
import { changedBy, intersect, isSql, writtenBy } from '../../sim/engine/world/programs/read-write-sets.ts';
import type { Experiment } from './experiment.ts';
import { sequenceOf } from './experiment.ts';
import { FreshReferences, UnknownNoise } from './judge/references.ts';
import { kindOf } from './kinds/index.ts';
import type { ExperimentJudgement } from './kinds/kind.ts';
import { roundMax } from './kinds/serial.ts';
import type { LaunchWorld } from './lab/bench.ts';
import { WorldEnded } from './lab/bench.ts';
import { Lab, unlessAbandoned } from './lab/lab.ts';
import { Moves } from './moves.ts';
import { Notes } from './notes.ts';
import { type Call, isUnserved, type Observed, requestAccessesIn } from './observation.ts';
import { notComparedIn, undecided } from './outcomes.ts';
import { unfinishedAmong, withResults } from './results.ts';
import { experimentsInScript } from './script.ts';
import type { TestedSystem } from './system.ts';
import { openBench } from './system.ts';

const probesMax = 60;
const fewReads = 12;

/** Whether a scenario has too many reads to compare them all after each experiment. A failure file then names those that it needs. */
export const hasManyReads = ({ support }: TestedSystem): boolean =>
  support.requests.filter(({ isRead }) => isRead).length > fewReads;

/** The experiment of a failure file, or those of a script. */
export function experimentsOf(system: TestedSystem): Experiment[] {
  const { scenario, support } = system;
  const { experiment, clients } = scenario.workload;
  const moves = new Moves(support.requests, clients);
  return (experiment ? [experiment] : experimentsInScript(system)).map((each) => {
    const listed = kindOf(each).readsEverything ? moves.probes(each.state.flat(), each.round, true) : [];
    return {
      ...each,
      probes: [...each.probes, ...listed.slice(0, probesMax)],
      settleUs: Math.max(each.settleUs, scenario.recoveryUs),
    };
  });
}

/**
 * @param launchMain performs the run of the last experiment, which is the one that a report shows
 * @param isAlone whether to leave out the runs that it is compared with
 */
export async function replayExperiments(
  system: TestedSystem,
  seed: string,
  launchMain: LaunchWorld,
  isAlone = false,
): Promise<Outcome> {
  const { scenario } = system;
  const experiments = experimentsOf(system);
  const problem = problemWith(experiments, system);
  const playMain = (experiment: Experiment) =>
    playAfresh({ ...system, launch: launchMain }, seed, experiment, true);
  if (problem !== undefined) return undecided((await playMain(sequenceOf([]))).outcome, problem, scenario);
  const main = await playMain(experiments.at(-1)!);
  const { outcome } = main;
  // A leak or a hang must not hide a race.
  if (
    isAlone ||
    main.seen === undefined ||
    outcome.violations.some(({ cause }) => cause?.severity !== 'error')
  )
    return outcome;
  const judgements: ExperimentJudgement[] = [];
  try {
    for (const experiment of experiments) {
      const { seen } =
        experiment === experiments.at(-1) ? main : await playAfresh(system, seed, experiment, false);
      const judged =
        seen &&
        (await unlessAbandoned(
          judgeAfresh(system, seed, ...withoutRemoteProbes(withChosenValues(experiment, seen), seen, system)),
        ));
      if (judged === undefined)
        return undecided(outcome, 'another check fails when the requests are sent one at a time', scenario);
      judgements.push(judged);
    }
  } catch (error) {
    if (error instanceof UnknownNoise)
      return undecided(
        outcome,
        'sessions expire before the requests can be repeated one at a time; let them last longer under test',
        scenario,
      );
    if (!(error instanceof WorldEnded)) throw error;
    return outcome.verdict === 'failed' ? outcome : { ...error.outcome, seed: outcome.seed };
  }
  const judged = withJudgements(outcome, judgements, system);
  const unfinished = unfinishedAmong(judgements.flatMap(({ omissions }) => omissions));
  return unfinished.length === 0 || judged.verdict === 'failed'
    ? judged
    : undecided(judged, `work in the background kept changing ${unfinished.join(', ')}`, scenario);
}

/** Why the experiments of a scenario cannot be run, if they cannot. */
export function problemWith(experiments: readonly Experiment[], system: TestedSystem): string | undefined {
  if (experiments.some((experiment) => experiment.round.length > kindOf(experiment).roundSize[1]))
    return `at most ${roundMax} requests can collide, because each order of them is tried; for more copies of one request, write an experiment of the kind burst`;
  const [problem] = experiments.flatMap(
    (experiment) => kindOf(experiment).problemWith?.(experiment, system) ?? [],
  );
  return problem && `the experiment cannot be run: ${problem}`;
}

/** Plays an experiment in a new world. The result lacks `seen` if that world has ended before the experiment did. */
async function playAfresh(
  system: TestedSystem,
  seed: string,
  experiment: Experiment,
  isJudged: boolean,
): Promise<{ readonly outcome: Outcome; readonly seen?: Observed }> {
  const bench = openBench(system, seed, { isJudged, holdBoot: kindOf(experiment).holdBoot });
  try {
    const seen = await bench.guarded(async () => {
      await bench.start();
      if (experiment.state.length > 0) await bench.advance(experiment.state);
      return bench.observe(experiment);
    });
    return { seen, outcome: await bench.close() };
  } catch (error) {
    if (error instanceof WorldEnded) return { outcome: error.outcome };
    await bench.close();
    throw error;
  }
}

const judgeAfresh = (
  system: TestedSystem,
  seed: string,
  experiment: Experiment,
  seen: Observed,
): Promise<ExperimentJudgement> =>
  new Lab(system, seed).during((lab) =>
    kindOf(experiment).judge(experiment, seen, {
      system,
      lab,
      references: new FreshReferences(system, lab),
      notes: new Notes(),
    }),
  );

/** Leaves out the last probes of a failure file if they have only queried tables that nothing has written, so that serial runs need not send them. */
function withoutRemoteProbes(
  experiment: Experiment,
  seen: Observed,
  system: TestedSystem,
): [Experiment, Observed] {
  const named = system.scenario.workload.experiment?.probes;
  // Keep all probes if no store changed, since any read may then reveal a change in memory. Also keep them if a worker changed a table,
  // since it may write something for each read, such as a log entry.
  if (
    named === undefined ||
    !hasManyReads(system) ||
    seen.changes.length === 0 ||
    changedBy(seen.background.filter(isSql)).length > 0
  )
    return [experiment, seen];
  const written = [...seen.changes.map(({ place }) => place), ...writtenBy(requestAccessesIn(seen))];
  const isRemote = (probe: Call) =>
    !isUnserved(probe) &&
    probe.readWriteSet.length > 0 &&
    probe.readWriteSet.every(
      (access) => isSql(access) && access.writes.length === 0 && !intersect(access.reads, written),
    );
  const count = Math.max(named.length, seen.probes.findLastIndex((probe) => !isRemote(probe)) + 1);
  return [
    { ...experiment, probes: experiment.probes.slice(0, count) },
    { ...seen, probes: seen.probes.slice(0, count) },
  ];
}

/** Fills in the values that the clients actually sent, since a script may let them choose some. */
const withChosenValues = (experiment: Experiment, { calls }: Observed): Experiment => ({
  ...experiment,
  round: experiment.round.map((move, at) => ({ ...move, value: calls[at]!.operation.value ?? move.value })),
});

/**
 * Merges the violations that the experiments found into the outcome of the run. Failed assertions and violations that both found come
 * first, then the run's own, then the rest.
 */
function withJudgements(
  outcome: Outcome,
  judgements: readonly ExperimentJudgement[],
  system: TestedSystem,
): Outcome {
  const compared = withResults(outcome, {
    notCompared: notComparedIn(
      system,
      judgements.flatMap(({ omissions }) => omissions),
    ),
  });
  const found = distinctBy(
    judgements.flatMap(({ suspects }) =>
      suspects.map(({ violation }): Violation => ({ atUs: outcome.virtualUs, ...violation })),
    ),
    ({ cause }) => cause,
  );
  const isSame = (left: Violation, right: Violation) => left.cause?.name === right.cause?.name;
  const first = found.filter(
    (each) => each.check === testCheck || outcome.violations.some((other) => isSame(each, other)),
  );
  const violations = distinctBy([...first, ...outcome.violations, ...found], (each) => causeOf(each).name);
  return amended(compared, violationEntries(violations), system.scenario);
}
