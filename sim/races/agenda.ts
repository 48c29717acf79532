/** Everything that a sweep tries, the likeliest first, and divided into parts. It depends on nothing but the scenario and the programs. */

import type { Outcome } from '../run/outcome.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { kindOfData, readBy, writtenBy } from '../world/programs/footprints.ts';
import { behaviourOf, type Experiment } from './experiment.ts';
import type { OtherRequests } from './judge.ts';
import { type Concern, freshStart, Lab } from './lab.ts';
import { Moves } from './moves.ts';
import { type Meeting, meetingsOf } from './pairs.ts';
import { Profiler } from './profiles.ts';
import { Routine } from './routine.ts';
import { allowedIn, disturbances, type HoldOptions } from './schedules.ts';
import { RequestSurvey } from './survey.ts';
import { steadyScenario, type TestedSystem } from './system.ts';
import { watchClients, watchedMeetings } from './watched.ts';

/** An experiment without its schedule. */
export interface AgendaItem extends Experiment, Pick<HoldOptions, 'share'> {
  /** `book × cancel`, or the name of a single request. */
  readonly name: string;
  /** Whether an earlier item has the same requests. It is then dropped if one of them does nothing in either order. */
  readonly isVariant: boolean;
  /** For each move: an experiment in which it is known to behave in a certain way. If it no longer does, the world is spoilt. */
  readonly controls: readonly { readonly experiment: Experiment; readonly behaviour: string }[];
}

export interface Agenda {
  /** There is at least one, which may be empty. */
  readonly parts: readonly (readonly AgendaItem[])[];
  /** The number of different pairs of requests that conflict. */
  readonly pairs: number;
  readonly remedies: ReadonlyMap<string, number>;
  /** What changes without any request, and is never written by one. */
  readonly ambient: readonly string[];
  readonly others: OtherRequests;
  /** For each write that has succeeded: whether it has worked. */
  readonly writes: Readonly<Record<string, boolean>>;
  /** The writes for which no state was found in which they succeed. */
  readonly unreached: readonly string[];
  readonly concerns: readonly Concern[];
  readonly outcomes: readonly Outcome[];
}

/** The work of a part, in accesses. It outweighs the start of the system, and takes a few seconds. */
const partWork = 8_000;
/** Of a pair with more accesses, the likely schedules come first, and the others at the end of the agenda. */
const shortAccessesMax = 40;
const workOf = { experiment: 6, freshStart: 60 };

/** @throws WorldEnded the system cannot be simulated */
export async function agendaOf(given: TestedSystem): Promise<Agenda> {
  const system = { ...given, scenario: steadyScenario(given.scenario) };
  const { requests, isRead } = system.support;
  const moves = new Moves(requests, system.scenario.workload.clients);
  const outcomes: Outcome[] = [];
  const histories = requests.some(({ isChosen }) => isChosen)
    ? undefined
    : await watchClients(system, outcomes);
  const lab = new Lab(system, '1');
  const profiler = new Profiler(system, lab);
  const { profiles } = profiler;
  let watched: Meeting[] | undefined;
  try {
    system.announce('starting the system');
    await profiler.watchIdle();
    if (histories !== undefined) watched = await watchedMeetings(histories, profiler, moves);
    else {
      const survey = new RequestSurvey(profiler, moves);
      await survey.introduce();
      await survey.deepen();
    }
  } finally {
    await lab.close();
  }
  outcomes.push(...lab.outcomes);
  // Without a fresh start, a counter in memory would differ between repetitions, and so be taken for noise.
  for (const [f, { countsInMemory }] of profiles) if (countsInMemory) lab.remedies.set(f, freshStart);

  const requestOf = (f: string) => requests.find(({ name }) => name === f);
  const meetings = watched ?? meetingsOf(profiler, moves);
  const pairs = [...new Set(meetings.filter(({ round }) => round.length > 1).map(nameOf))];
  const untried = new Set(pairs.slice(system.scenario.workload.rounds ?? pairs.length));
  const parts = partsOf(
    meetings.filter((meeting) => !untried.has(nameOf(meeting))),
    profiler,
    given.scenario,
  );

  const situations = [...profiles.values()].flatMap((profile) => profile.situations);
  const footprint = situations.flatMap(({ call }) => call.footprint);
  const written = [
    ...writtenBy(footprint),
    ...situations.flatMap((each) => profiler.writtenByWebhooks(each)),
  ];
  const writes = [...profiles].filter(
    ([, { hasEffect, situations }]) => hasEffect || !isRead(situations[0]!.walk.at(-1)!),
  );
  // The key of a heartbeat may contain the random name of its process.
  const widened = (place: string) =>
    place.startsWith(`${kindOfData(place)}:`) && !written.map(kindOfData).includes(kindOfData(place))
      ? `${kindOfData(place)}:*`
      : place;
  return {
    parts,
    pairs: pairs.length,
    remedies: lab.remedies,
    ambient: [
      ...new Set(
        profiler.ambient.filter((place) => place.includes('/') && !written.includes(place)).map(widened),
      ),
    ],
    others: {
      read: readBy(footprint.filter((access) => access.writes.length === 0)),
      routine: Routine.forLeftovers(profiler.reads),
    },
    writes: Object.fromEntries(
      writes.map(([f, { hasEffect }]) => [f, hasEffect || requestOf(f)?.declaresSuccess === true]),
    ),
    unreached: requests.flatMap((request) =>
      request.isChosen && !request.isRead && !profiles.has(request.name) ? request.name : [],
    ),
    concerns: lab.concerns,
    outcomes,
  };
}

const nameOf = ({ round }: Meeting): string =>
  round
    .map(({ f }) => f)
    .sort()
    .join(' × ');
const accessesOf = ({ situations }: Meeting): number =>
  situations.flatMap(({ call }) => call.footprint).length;

/** @param scenario says which faults are allowed */
function partsOf(meetings: readonly Meeting[], profiler: Profiler, scenario: Scenario): AgendaItem[][] {
  const isLong = (meeting: Meeting) => meeting.round.length > 1 && accessesOf(meeting) > shortAccessesMax;
  const shares = [
    ...meetings.map((meeting) => [meeting, isLong(meeting) ? 'likely' : undefined] as const),
    ...meetings.filter(isLong).map((meeting) => [meeting, 'rest'] as const),
  ];
  const names = new Set<string>();
  const parts: AgendaItem[][] = [[]];
  let work = 0;
  for (const [meeting, share] of shares) {
    const { state, round, probes, situations } = meeting;
    const [name, accesses, remedy] = [nameOf(meeting), accessesOf(meeting), profiler.lab.remedyFor(round)];
    const isRetried = profiler.system.support.requests.some(
      (request) => request.name === name && request.isRetried,
    );
    const usual = { ...situations[0]!, isRetried, usesMemory: remedy > 0 };
    const schedules =
      round.length > 1
        ? 2 + accesses / (share === 'likely' ? 12 : 3)
        : disturbances(round[0]!, usual, allowedIn(scenario)).length;
    if (schedules === 0) continue;
    if (work >= partWork) {
      parts.push([]);
      work = 0;
    }
    work +=
      (3 + schedules) *
      (accesses +
        probes.length +
        workOf[remedy === freshStart || round.length === 1 ? 'freshStart' : 'experiment']);
    const controls = situations.map(({ walk, call }) => ({
      experiment: profiler.experimentOf(walk.slice(0, -1), walk.slice(-1)),
      behaviour: behaviourOf(call),
    }));
    parts.at(-1)!.push({
      ...profiler.experimentOf(state, round, probes),
      name,
      share,
      isVariant: names.has(name),
      controls,
    });
    names.add(name);
  }
  return parts;
}
