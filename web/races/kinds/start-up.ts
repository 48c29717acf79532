/**
 * In a *start-up* experiment, two replicas of a program start together. They must leave the same data as when one starts after the other.
 */

import type { Violation } from '../../../sim/check/verdict.ts';
import { isOn } from '../../../sim/engine/run/drivers/interruptions.ts';
import { entriesOf } from '../../../sim/engine/scenario/machines/spec.ts';
import type { ClientMove, Experiment, Round } from '../experiment.ts';
import { roundUs, sequenceOf, unscheduled } from '../experiment.ts';
import type { Fit } from '../judge/judge.ts';
import type { Order } from '../judge/serial-runs.ts';
import { violationOf } from '../judge/violation.ts';
import type { Bench, InTurn } from '../lab/bench.ts';
import type { Lab } from '../lab/lab.ts';
import { holdBoot, StartUps } from '../lab/start-ups.ts';
import { upToLastChange } from '../lab/workers.ts';
import { withValues } from '../moves.ts';
import type { Call, Observed } from '../observation.ts';
import { callsOf, routeOf, routeTextOf } from '../observation.ts';
import type { CoverageShare } from '../results.ts';
import { ranks } from '../survey/pairs.ts';
import type { ProfiledSystem } from '../survey/profiled-system.ts';
import type { Situation } from '../survey/profiles.ts';
import type { AgendaItem, ExperimentJudgement, ExperimentKind, ItemSubject } from './kind.ts';
import { assumingMemory, subjectLike } from './kind.ts';
import { itemSearchedBy, ScheduleSearch } from './schedule-search.ts';
import type { HoldOptions } from './schedules.ts';
import { overtakings, simultaneous, unholdableUs } from './schedules.ts';
import { judgeSerially, roundMax } from './serial.ts';

/** The most requests that go to each replica after a start-up. */
const probesMax = 4;
const work = 3_000;

export const startUp: ExperimentKind = {
  name: 'start-up',
  about:
    'Replicas start together: the `client` of each move names one, and its `f` is `start-up`. They must leave what they do one after the other.',
  roundSize: [0, roundMax],
  readsEverything: false,
  exceedsScripts: true,
  // Starting a replica is not a request, so there are no rounds of requests to list.
  roundsOf: () => [],
  holdBoot,
  play,
  // Once one replica has started, the others follow by themselves.
  serialOf: (experiment, [first]) => ({
    ...experiment,
    round: first === undefined ? [] : [unscheduled(experiment.round[first]!)],
  }),
  problemWith({ state, round }, { scenario }) {
    const ids = entriesOf(scenario.machines, 'program').flatMap(([entry, { count }]) =>
      count > 1 ? Array.from({ length: count }, (_, at) => `${entry}${at + 1}`) : [],
    );
    if (state.length > 0) return 'a start-up comes before all requests, so it cannot have a state';
    return round.every(({ client }) => ids.includes(client))
      ? undefined
      : `each client of a start-up must be a replica${ids.length > 0 ? `, such as ${ids[0]}` : '; give a program count: 2'}`;
  },
  propose: ({ profiled }) =>
    entriesOf(profiled.system.scenario.machines, 'program').flatMap(([entry, { count }]) =>
      count > 1 && profiled.programs.startWriters.includes(entry)
        ? { item: itemOf(entry, profiled), rank: ranks.startUp, work }
        : [],
    ),
  itemsLike: (experiment) => [startUpItem(subjectLike(experiment))],
  judge: (experiment, seen, context) => judgeSerially(experiment, seen, context, { describe }),
};

/**
 * Starts the replicas and records their changes before the clients' set-up writes anything. The probe requests that follow only check that
 * each replica works, so their bodies are discarded.
 */
async function play(experiment: Experiment, bench: Bench, inTurn?: InTurn): Promise<Observed> {
  const { round, probes, settleUs } = experiment;
  const startUps = new StartUps(bench);
  const started = await bench.record({ probes: [] }, inTurn, async () => {
    const start = (move: ClientMove) => startUps.start(move);
    const calls = await (inTurn ? bench.sendInTurn(experiment, inTurn, start) : bench.stagger(round, start));
    await bench.awaitWork(settleUs);
    return calls;
  });
  const seen = { ...started, interchangeable: round.map(({ client }) => client) };
  if (probes.length === 0 && !bench.isJudged) return seen;
  await startUps.finish();
  await bench.awaitLogins();
  const answers = await bench.probe(probes);
  return {
    ...seen,
    probes: answers.map((call) => ({ ...call, operation: { ...call.operation, output: undefined } })),
  };
}

const startUpItem = ({ subject, ...rest }: ItemSubject): AgendaItem =>
  assumingMemory(
    itemSearchedBy(StartUpSearch, 'colliding', { ...rest, subject: { ...subject, kind: startUp.name } }),
  );

function itemOf(entry: string, { programs, profiles }: ProfiledSystem): AgendaItem {
  const ids = [...programs.entries.keys()].filter((id) => programs.entries.get(id) === entry).slice(0, 2);
  const isServed = ({ walk, call }: Situation) =>
    walk.length === 1 && programs.entries.get(call.servedBy ?? '') === entry;
  const probes = [...profiles.values()]
    .map(({ situations }) => situations[0]!)
    .filter(isServed)
    .slice(0, probesMax)
    .flatMap(({ walk: [move] }, at) =>
      ids.map((replica) => withValues(move!, { label: `${replica}.${at + 1}`, replica })),
    );
  const round = ids.map((client) => ({ client, f: 'start-up' }));
  return startUpItem({
    name: `the start-up of ${entry}`,
    subject: sequenceOf([round], 0, probes),
    known: [],
  });
}

function describe(seen: Observed, fit: Fit, entries: Lab['entries']): Violation {
  const calls = callsOf(seen);
  const occasion = `${calls.map(({ operation }) => operation.client).join(' and ')} started together`;
  const violation = violationOf(seen, fit, entries, { occasion });
  const [stuck] = fit.deviations.flatMap((wrong) => (wrong.part === 'answers' ? calls[wrong.index]! : []));
  return {
    ...violation,
    ...(stuck && {
      message: `after ${occasion}, ${stuck.operation.client} never listened; one at a time, it does`,
    }),
    cause: {
      name: `race condition in the ${routeTextOf(calls[0]!)}`,
      identity: { kind: 'start-up race', routes: [routeOf(calls[0]!)] },
      kind: 'start-up race',
      severity: violation.cause!.severity,
    },
  };
}

class StartUpSearch extends ScheduleSearch {
  /** The replicas are identical, so it is enough to try the schedules in which the first one leads. */
  protected override leads(): number[] {
    return [0];
  }

  protected schedules(order: Order, round: Round): Round[][] {
    return startUpSchedules(round, this.usualCourseIn(order).call).map((each) => [each]);
  }

  protected override experimentOf(round: Round): Experiment {
    return { ...this.item.subject, round };
  }

  protected judge(experiment: Experiment, seen: Observed): Promise<ExperimentJudgement> {
    return startUp.judge(experiment, seen, this.context);
  }

  protected override tallyOf({ round }: Experiment): Partial<CoverageShare>[] {
    return [{ startUps: { [this.context.lab.entries.get(round[0]!.client)!]: 1 } }];
  }
}

/** The most points at which a starting replica is held. The number is small because each schedule needs a fresh start. */
const startUpPointsMax = 6;

/** The schedules in which two replicas start together. The first is paused after the reads that its writes most likely depend on. */
function startUpSchedules(round: Round, lead: Call): Round[] {
  const readWriteSet = upToLastChange(lead.readWriteSet);
  const resumptions = readWriteSet.filter(
    ({ atUs }, at) => at === 0 || atUs - readWriteSet[at - 1]!.atUs > roundUs,
  );
  const heldWith = (share: HoldOptions['share']) =>
    overtakings(round, { ...lead, readWriteSet }, readWriteSet, { usesMemory: false, share })
      .flat()
      .flatMap(([first, second]): Round[] => {
        const { after, on } = first!.interrupt ?? {};
        const point = after && readWriteSet.filter((access) => isOn(access, on))[after - 1];
        if (!point) return [];
        // Starting up may take longer than we can hold the first replica. So delay the second one such that it finishes the preceding idle
        // stretch of its start-up just after the first reaches the hold point.
        const { atUs } = resumptions.findLast((access) => access.atUs <= point.atUs)!;
        return [[first!, { ...second!, delayUs: point.atUs - atUs + unholdableUs }]];
      });
  const spread = (all: Round[], most: number) =>
    all.filter((_, at) => Math.floor((at * most) / all.length) > Math.floor(((at - 1) * most) / all.length));
  const likely = spread(heldWith('likely'), startUpPointsMax - 1);
  return [
    ...likely,
    ...simultaneous(round, lead.readWriteSet),
    ...spread(heldWith('rest'), startUpPointsMax - likely.length),
  ];
}
