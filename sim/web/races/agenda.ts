/** Everything that a sweep tries, the likeliest first, and divided into parts. It depends on nothing but the scenario and the programs. */

import { distinctBy, groupBy } from '../../check/collections.ts';
import type { Outcome } from '../../engine/run/outcome.ts';
import { entriesOf } from '../../engine/scenario/machines/spec.ts';
import type { Scenario } from '../../engine/scenario/scenario.ts';
import { isSql, kindOfData, readBy, writtenBy } from '../../engine/world/programs/footprints.ts';
import {
  behaviourOf,
  type Call,
  type ClientMove,
  durationUsOf,
  type Experiment,
  readsReplicas,
} from './experiment.ts';
import type { OtherRequests } from './judge/judge.ts';
import { type Concern, freshStart, Lab } from './lab/lab.ts';
import { loadsBeyond } from './survey/loads.ts';
import { duplicateOf, labelOf, type MoveSequence, Moves, withValues } from './moves.ts';
import { type Meeting, meetingsOf, ranks } from './survey/pairs.ts';
import { affects, dataOf, Profiler, type Situation, stateOf } from './survey/profiles.ts';
import { ReplicaPlan } from './kinds/replicas.ts';
import { Routine } from './survey/routine.ts';
import { allowedIn, disturbances, type HoldOptions } from './kinds/schedules.ts';
import { RequestSurvey } from './survey/survey.ts';
import { steadyScenario, type TestedSystem } from './system.ts';
import { targetedMeeting } from './survey/targeted.ts';
import { watchClients, watchedMeetings } from './survey/watched.ts';

/** A read that may come from a cache. */
export interface CachedRead {
  /** It names the machine to which it is sent. */
  readonly move: ClientMove;
  /** What it does when it finds the entry. Absent if that is not known. */
  readonly hit?: Call;
}

/** An experiment without its schedule. */
export interface AgendaItem extends Experiment, Pick<HoldOptions, 'share'> {
  /** `book × cancel`, or the name of a single request. */
  readonly name: string;
  /** Whether an earlier item has the same requests. It is then dropped if one of them does nothing in either order. */
  readonly isVariant: boolean;
  /** For each move: an experiment in which it is known to behave in a certain way. If it no longer does, the world is spoilt. */
  readonly controls: readonly { readonly experiment: Experiment; readonly behaviour: string }[];
  /** Set if its one request is to be sent many times at once. `usualUs` is how long that takes by itself. */
  readonly burst?: { readonly size: number; readonly usualUs: number; readonly isCompared: boolean };
  /** Set if its one request is to be repeated until something runs out. */
  readonly limit?: {
    readonly walk: MoveSequence;
    /** The length of the part of the walk that is known to work. */
    readonly known: number;
    /** A request whose own search comes earlier. */
    readonly sharer: ClientMove | undefined;
    /** The items in which the last move of a walk meets others. */
    itemsAfter(walk: MoveSequence): AgendaItem[];
  };
  /** Set if its round is empty, and these reads are to be sent in bursts. */
  readonly cachedReads?: readonly CachedRead[];
  /** The names of the reads that its probes leave out. */
  readonly unrelated?: readonly string[];
  /** Takes the place of what the lab knows about its requests. */
  readonly remedy?: number;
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
  /** The writes that reach a limit within a few repetitions. */
  readonly limited: readonly string[];
  /** For each write that only stores what is there already: the fields that make it so. */
  readonly idleFields: Readonly<Record<string, readonly string[]>>;
  /** The programs with replicas whose start writes nothing. */
  readonly quietStarters: readonly string[];
  /** The entries of `ignore` that match nothing when requests run one at a time. */
  readonly unusedIgnores: readonly string[];
  readonly concerns: readonly Concern[];
  readonly outcomes: readonly Outcome[];
}

/** The work of a part, in accesses. It outweighs the start of the system, and takes a few seconds. */
const partWork = 8_000;
/** Of a pair with more accesses, the likely schedules come first, and the others at the end of the agenda. */
const shortAccessesMax = 40;
const workOf = { experiment: 6, freshStart: 60, request: 2, startUp: 3_000, stampedes: 1_000 };
/** Both exceed the ten connections that the pools of Node's database clients have by default. */
export const burstSizes = { small: 12, large: 20 };
/** With a database server and more requests than this, large bursts would cost too much. */
const fewRequests = 6;
/** A write is repeated this often in search of a limit. */
const repetitionsMax = 110;

/** @throws WorldEnded the system cannot be simulated */
export async function agendaOf(given: TestedSystem): Promise<Agenda> {
  const system = { ...given, scenario: steadyScenario(given.scenario) };
  const { targeted } = system;
  const { requests, isRead } = system.support;
  const moves = new Moves(requests, system.scenario.workload.clients);
  const isFocused = requests.some(({ isSelected }) => !isSelected);
  const involvesSelected = (some: readonly ClientMove[]) =>
    !isFocused || some.some((move) => moves.requestOf(move)?.isSelected);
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
    if (targeted !== undefined) watched = [(await targetedMeeting(targeted, profiler, moves)) ?? []].flat();
    else if (histories !== undefined) watched = await watchedMeetings(histories, profiler, moves);
    else if (requests.some(({ isSelected }) => isSelected)) {
      const survey = new RequestSurvey(profiler, moves);
      await survey.introduce(isFocused);
      if (isFocused) await survey.focus();
      await survey.deepen();
      await survey.findOccupants(burstSizes.large);
    }
    await profiler.repeatReads();
  } finally {
    await lab.close();
  }
  outcomes.push(...lab.outcomes);
  // Without a fresh start, a counter in memory would differ between repetitions, and so be taken for noise.
  for (const [f, { countsInMemory }] of profiles) if (countsInMemory) lab.remedies.set(f, freshStart);

  const requestOf = (f: string) => requests.find(({ name }) => name === f);
  const isSelected = (f: string) => requestOf(f)?.isSelected !== false;
  const meetings = (watched ?? meetingsOf(profiler, moves)).filter(({ round, probes }) =>
    involvesSelected([...round, ...probes]),
  );
  const pairs = [...new Set(meetings.filter(({ round }) => round.length > 1).map(nameOf))];
  const untried = new Set(pairs.slice(system.scenario.workload.rounds ?? pairs.length));
  const tried = meetings.filter((meeting) => !untried.has(nameOf(meeting)));
  const replicated = entriesOf(system.scenario.machines, 'program').flatMap(([entry, { count }]) =>
    count > 1 ? entry : [],
  );
  const isConcurrent = system.scenario.workload.clients > 1;
  const others = [
    ...replicated
      .filter((entry) => lab.startWriters.includes(entry))
      .map((entry) => startUpOf(entry, profiler)),
    ...(isConcurrent && !targeted
      ? [
          ...burstsOf(meetings, profiler, moves),
          ...limitsOf(profiler, moves),
          ...stampedesOf(profiler, moves),
        ]
      : []),
  ];
  const replicas = new ReplicaPlan(profiler, moves);
  const agreements = agreementsOf(targeted ? [] : replicas.writesAmong(meetings), profiler);
  const parts = targeted
    ? [meetings.flatMap((meeting) => targetedItems(meeting, profiler))]
    : partsOf(
        [
          ...collisionsOf(acrossReplicas(tried, replicas, lab), profiler, given.scenario),
          ...agreements,
          ...others,
        ]
          .filter(({ item: { round, probes, cachedReads = [] } }) =>
            involvesSelected([...round, ...probes, ...cachedReads.map(({ move }) => move)]),
          )
          .sort((left, right) => left.rank - right.rank),
      );

  const situations = [...profiles.values()].flatMap((profile) => profile.situations);
  const footprint = situations.flatMap(({ call }) => call.footprint);
  const written = [
    ...writtenBy(footprint),
    ...situations.flatMap((each) => profiler.writtenByWebhooks(each)),
  ];
  const writes = [...profiles].filter(
    ([f, { hasEffect, situations }]) => (hasEffect || !isRead(situations[0]!.walk.at(-1)!)) && isSelected(f),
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
      writes.map(([f, { hasEffect, idleFields }]) => [
        f,
        hasEffect || (requestOf(f)?.declaresSuccess === true && !idleFields),
      ]),
    ),
    idleFields: Object.fromEntries(
      writes.flatMap(([f, { hasEffect, idleFields }]) => (idleFields && !hasEffect ? [[f, idleFields]] : [])),
    ),
    unreached: requests.flatMap((request) =>
      request.isChosen && request.isSelected && !request.isRead && !profiles.has(request.name)
        ? request.name
        : [],
    ),
    limited: [...profiles].flatMap(([f, profile]) =>
      profile.isLimited && isConcurrent && isSelected(f) ? f : [],
    ),
    quietStarters: replicated.filter((entry) => !lab.startWriters.includes(entry)),
    concerns: lab.concerns.filter(
      ({ experiment: { round } }) => round.length === 0 || involvesSelected(round),
    ),
    unusedIgnores: isFocused ? [] : lab.unusedIgnores,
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

/** An item with what decides its place in the agenda. */
interface Planned {
  readonly item: AgendaItem;
  readonly rank: number;
  readonly work: number;
}

function partsOf(all: readonly Planned[]): AgendaItem[][] {
  const parts: AgendaItem[][] = [[]];
  let sum = 0;
  for (const { item, work } of all) {
    if (sum >= partWork) {
      parts.push([]);
      sum = 0;
    }
    sum += work;
    parts.at(-1)!.push(item);
  }
  return parts;
}

function itemOf(meeting: Meeting, profiler: Profiler): AgendaItem {
  const { state, round, probes, situations } = meeting;
  const controls = situations.map(({ walk, call }) => ({
    experiment: profiler.experimentOf(walk.slice(0, -1), walk.slice(-1)),
    behaviour: behaviourOf(call),
  }));
  return {
    ...profiler.experimentOf(state, round, probes),
    name: nameOf(meeting),
    isVariant: false,
    controls,
  };
}

/** The collision of a targeted test. Without an assertion, crashes are judged for each request by itself, as in any agenda. */
function targetedItems(meeting: Meeting, profiler: Profiler): AgendaItem[] {
  const { crashes, assertion } = profiler.system.targeted!;
  const { round, situations } = meeting;
  const alone = distinctBy([...round.entries()], ([, { f }]) => f).map(([at, move]) => ({
    ...meeting,
    round: [move],
    situations: situations.slice(at, at + 1),
  }));
  const isStruckAlone = crashes && assertion === undefined && round.length > 1;
  return [meeting, ...(isStruckAlone ? alone : [])].map((each) => itemOf(each, profiler));
}

/** @param scenario says which faults are allowed */
function collisionsOf(meetings: readonly Meeting[], profiler: Profiler, scenario: Scenario): Planned[] {
  const isLong = (meeting: Meeting) => meeting.round.length > 1 && accessesOf(meeting) > shortAccessesMax;
  const shares = [
    ...meetings.map((meeting) => [meeting, isLong(meeting) ? 'likely' : undefined] as const),
    ...meetings.filter(isLong).map((meeting) => [meeting, 'rest'] as const),
  ];
  const names = new Set<string>();
  return shares.flatMap(([meeting, share]) => {
    const { round, probes, situations, rank } = meeting;
    const [name, accesses] = [nameOf(meeting), accessesOf(meeting)];
    // No undo empties the caches of replicas.
    const remedy = readsReplicas(meeting) ? freshStart : profiler.lab.remedyFor(round);
    const isRetried = profiler.system.support.requests.some(
      (request) => request.name === name && request.isRetried,
    );
    const usual = { ...situations[0]!, isRetried, usesMemory: remedy > 0 };
    const schedules =
      round.length > 1
        ? 2 + accesses / (share === 'likely' ? 12 : 3)
        : disturbances(round[0]!, usual, allowedIn(scenario, profiler.lab)).length;
    if (schedules === 0) return [];
    const work =
      (3 + schedules) *
      (accesses +
        probes.length +
        workOf[remedy === freshStart || round.length === 1 ? 'freshStart' : 'experiment']);
    const item = {
      ...itemOf(meeting, profiler),
      share,
      isVariant: names.has(name),
      ...(readsReplicas(meeting) && { remedy }),
    };
    names.add(name);
    return { item, work, rank: share === 'rest' ? 2 * ranks.read + rank : rank };
  });
}

/** Of the meetings of the same requests, only the first is tried on chosen replicas. */
function acrossReplicas(meetings: readonly Meeting[], replicas: ReplicaPlan, lab: Lab): Meeting[] {
  const firsts = distinctBy(meetings, nameOf);
  return meetings.flatMap((meeting) => {
    const added = firsts.includes(meeting) ? replicas.collisionsFor(meeting) : [];
    // Two writes also meet as usual, unless that would take as many fresh starts again.
    const isReplaced = added.length > (lab.remedyFor(meeting.round) === freshStart ? 0 : 1);
    return isReplaced ? added : [meeting, ...added];
  });
}

const agreementsOf = (writes: ReturnType<ReplicaPlan['writesAmong']>, profiler: Profiler): Planned[] =>
  writes.map((meeting) => ({
    item: {
      ...itemOf(meeting, profiler),
      unrelated: meeting.unrelated,
      ...(meeting.concernsMemory && { remedy: freshStart }),
    },
    rank: meeting.rank,
    work:
      accessesOf(meeting) +
      workOf.request * meeting.probes.length +
      workOf[meeting.concernsMemory ? 'freshStart' : 'experiment'],
  }));

/** An item for the reads that need the same state, and that load less when they are repeated, or may answer from memory. */
function stampedesOf(profiler: Profiler, moves: Moves): Planned[] {
  const { profiles, system } = profiler;
  const all = [...profiles.values()];
  // A cache may be filled when the program starts, or by a write.
  const hasSource =
    Object.values(system.scenario.machines).length > 1 ||
    all.some(({ situations }) => situations[0]!.call.footprint.some(isSql));
  const cached = all.filter(
    ({ situations: [first], repeated, mayUseMemory }) =>
      repeated && ((hasSource && mayUseMemory) || loadsBeyond(first!.call, repeated).length > 0),
  );
  const groups = groupBy(
    distinctBy(cached, ({ situations }) => signatureOf(situations[0]!.call.operation.f, moves)),
    ({ situations }) => JSON.stringify(stateOf(situations[0]!)),
  );
  return [...groups.values()].map((group) => {
    const cachedReads = group.map(({ situations: [first], repeated }, at) => ({
      move: withValues(duplicateOf(first!.walk.at(-1)!, `r${at}`), { replica: first!.call.servedBy }),
      hit: repeated!,
    }));
    const item = {
      ...profiler.experimentOf(stateOf(group[0]!.situations[0]!), []),
      name: cachedReads.map(({ move }) => move.f).join(', '),
      isVariant: false,
      controls: [],
      cachedReads,
    };
    return { item, rank: ranks.stampedes, work: workOf.stampedes };
  });
}

/** Several flows may have the same request as a step. */
const signatureOf = (f: string, moves: Moves): string => moves.requestOf({ f })?.signature ?? f;

/** A burst of each write, and of each read that waits for anything. A read is not compared, unless it meets a limiter. */
function burstsOf(meetings: readonly Meeting[], profiler: Profiler, moves: Moves): Planned[] {
  const { profiles, system } = profiler;
  const writes = distinctBy(
    // The client of a protocol performs one operation at a time.
    meetings.filter(({ round }) => round.length === 1 && labelOf(round[0]!) !== undefined),
    ({ round: [move] }) => signatureOf(move!.f, moves),
  );
  const isWrite = (f: string) =>
    writes.some(({ round: [move] }) => signatureOf(move!.f, moves) === signatureOf(f, moves));
  const reads = system.support.requests.flatMap(({ name, isChosen }): Meeting[] => {
    const situation = profiles.get(name)?.situations[0];
    if (!isChosen || situation === undefined || situation.call.isInstant || isWrite(name)) return [];
    // A read may do more once there is something to return.
    const adder = writes.find(
      ({ situations: [write] }) => write!.appended.length > 0 && affects(dataOf(write!), dataOf(situation)),
    );
    const walk = adder ? moves.joined(adder.situations[0]!.walk, situation.walk) : situation.walk;
    return [
      { state: walk.slice(0, -1), round: walk.slice(-1), probes: [], situations: [situation], rank: 0 },
    ];
  });
  return [...writes, ...reads].map((meeting) => plannedBurst(meeting, profiler, writes.includes(meeting)));
}

function plannedBurst(meeting: Meeting, profiler: Profiler, isCompared: boolean): Planned {
  const hasDatabase = entriesOf(profiler.system.scenario.machines, 'service').length > 0;
  const size = burstSizes[hasDatabase && profiler.profiles.size > fewRequests ? 'small' : 'large'];
  const burst = { size, usualUs: durationUsOf(meeting.situations[0]!.call), isCompared };
  const work = (isCompared ? 3 : 1) * size * (accessesOf(meeting) + workOf.request);
  const item = { ...itemOf(meeting, profiler), burst };
  // A race between workers is cheaper to find, and easier to read, with a single job.
  return { item, rank: item.settleUs > 0 ? ranks.pair : ranks.burst, work };
}

/** A search for the limit of each write that the survey could repeat as often as it has tried. */
function limitsOf(profiler: Profiler, moves: Moves): Planned[] {
  const writes = distinctBy(
    [...profiler.profiles].filter(([f, { repeatable }]) => repeatable && moves.requestOf({ f }).isChosen),
    ([f]) => signatureOf(f, moves),
  );
  const [, leader] =
    writes.find(([, { situations, isLate }]) => situations[0]!.walk.length === 1 && !isLate) ?? [];
  return writes.map(([f, profile]): Planned => {
    const { situation, next } = profile.repeatable!;
    let { walk } = situation;
    while (walk.filter((move) => move.f === f).length < repetitionsMax) walk = next(walk);
    const sharer =
      leader && leader !== profile ? duplicateOf(leader.situations[0]!.walk[0]!, 's') : undefined;
    const itemsAfter = (reached: MoveSequence) =>
      meetingsOf(profiler, moves, { ...situation, walk: reached }).map((meeting) => ({
        ...(meeting.round.length > 1
          ? itemOf(meeting, profiler)
          : plannedBurst(meeting, profiler, true).item),
        // The repetitions must come at the same pace as in the search, without a rest for workers after each.
        state: meeting.state.map((move) => [move]),
      }));
    const meeting = { state: [], round: walk.slice(-1), probes: [], situations: [], rank: ranks.limit };
    const item = {
      ...itemOf(meeting, profiler),
      limit: { walk, known: situation.walk.length, sharer, itemsAfter },
    };
    return {
      item,
      rank: ranks.limit,
      work: walk.length * (situation.call.footprint.length + workOf.request),
    };
  });
}

/** So many requests go to each replica after a start-up. */
const startUpProbesMax = 4;

function startUpOf(entry: string, { lab, profiles }: Profiler): Planned {
  const replicas = [...lab.entries.keys()].filter((id) => lab.entries.get(id) === entry).slice(0, 2);
  const isServed = ({ walk, call }: Situation) =>
    walk.length === 1 && lab.entries.get(call.servedBy ?? '') === entry;
  const probes = [...profiles.values()]
    .map(({ situations }) => situations[0]!)
    .filter(isServed)
    .slice(0, startUpProbesMax)
    .flatMap(({ walk: [move] }, at) =>
      replicas.map((replica) => withValues(move!, { label: `${replica}.${at + 1}`, replica })),
    );
  const round = replicas.map((client) => ({ client, f: 'start-up' }));
  const item = {
    state: [],
    round,
    probes,
    settleUs: 0,
    name: `the start-up of ${entry}`,
    isVariant: false,
    controls: [],
  };
  return { item, rank: ranks.startUp, work: workOf.startUp };
}
