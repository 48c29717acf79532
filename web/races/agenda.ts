/**
 * Builds the agenda: all experiments to try, ordered by how likely they are to find a bug, and divided into one part per seed. It depends
 * only on the scenario and the programs.
 */

import { distinctBy } from '../../sim/check/collections.ts';
import type { Outcome } from '../../sim/engine/run/outcome.ts';
import { entriesOf } from '../../sim/engine/scenario/machines/spec.ts';
import type { ClientMove } from './experiment.ts';
import type { OtherRequests } from './judge/difference.ts';
import { assertionItem } from './kinds/assertion.ts';
import { burstSizes } from './kinds/burst.ts';
import { schedulesOf } from './kinds/fault.ts';
import { kinds } from './kinds/index.ts';
import type { AgendaItem, Proposal, SurveyResult } from './kinds/kind.ts';
import { subjectOf } from './kinds/kind.ts';
import { withLeftoverFiles } from './kinds/leftover-file.ts';
import { mayBreakSteps, recovery } from './kinds/recovery.ts';
import { allowedIn } from './kinds/schedules.ts';
import { type Concern, Lab } from './lab/lab.ts';
import { forever } from './lab/retention.ts';
import { Moves } from './moves.ts';
import type { Observed } from './observation.ts';
import { type Meeting, meetingsOf, titleOfRound } from './survey/pairs.ts';
import { Profiler } from './survey/profiles.ts';
import { SampledLogs } from './survey/sampled-logs.ts';
import { shapesIn } from './survey/shapes.ts';
import { slowDownRequests } from './survey/slow-requests.ts';
import { ambientIn, othersIn, surveyedSystem } from './survey/surroundings.ts';
import { RequestSurvey } from './survey/survey.ts';
import { targetedMeeting } from './survey/targeted.ts';
import { watchClients, watchedMeetings } from './survey/watched.ts';
import type { TestedSystem } from './system.ts';

export interface Agenda {
  /** The items, with one part for each seed. There is at least one part, which may be empty. */
  readonly parts: readonly (readonly AgendaItem[])[];
  /** The number of different pairs of requests that conflict. */
  readonly pairs: number;
  /** For each request name, how long programs still remember the request after the stores have been restored. */
  readonly retentionsUs: ReadonlyMap<string, number>;
  /** The tables, keys and files that change while the system is idle, and that no request writes. */
  readonly ambient: readonly string[];
  /** All places that change while the system is idle, including mocks, and those that requests write too. */
  readonly changedWhenIdle: readonly string[];
  /** The log tables that record only a sample of the requests. */
  readonly sampled: readonly string[];
  readonly others: OtherRequests;
  /** How long the work of some requests may go on in the background. */
  settleUsOf(round: readonly ClientMove[]): number;
  /** The shapes (statuses, field names and types) of all responses seen while the agenda was built; see `survey/shapes.ts`. */
  readonly shapes: ReadonlySet<string>;
  /** For each write that has got a successful answer: whether it has also had an effect. */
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

/**
 * The target size of a part, in store accesses. It is large enough to outweigh the cost of starting the system, and takes a few seconds.
 */
const partWork = 8_000;

/** @throws WorldEnded the system cannot be simulated */
export async function agendaOf(given: TestedSystem): Promise<Agenda> {
  const logs = new SampledLogs();
  const shapes = new Set<string>();
  const onObserved = (seen: Observed) => {
    for (const trait of shapesIn(seen)) shapes.add(trait);
    given.onObserved?.(seen);
  };
  const system = surveyedSystem({ ...given, onObserved }, logs);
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
  const allowed = allowedIn(given.scenario, lab);
  let watched: Meeting[] | undefined;
  await lab.during(async () => {
    system.announce('starting the system');
    await profiler.watchIdle();
    if (targeted !== undefined) watched = [(await targetedMeeting(targeted, profiler, moves)) ?? []].flat();
    else if (histories !== undefined) watched = await watchedMeetings(histories, profiler, moves);
    else if (requests.some(({ isSelected }) => isSelected)) {
      const survey = new RequestSurvey(profiler, moves);
      await survey.introduce(isFocused);
      if (isFocused) await survey.focus();
      if (system.lacksModel) return profiler.findSlowWork(true);
      await survey.deepen();
      await survey.findOccupants(burstSizes.large);
    }
    await profiler.repeatReads();
    await slowDownRequests(profiler, logs);
    if (targeted === undefined) await profiler.findSlowWork(mayBreakSteps(allowed, lab));
  });
  outcomes.push(...lab.outcomes);
  // Without a fresh start, a counter in memory would differ between repetitions, and so be taken for noise.
  for (const [f, { countsInMemory }] of profiles) if (countsInMemory) lab.noteRetention(f, forever);

  const requestOf = (f: string) => requests.find(({ name }) => name === f);
  const isSelected = (f: string) => requestOf(f)?.isSelected !== false;
  const meetings = (watched ?? meetingsOf(profiler, moves)).filter(({ round, probes }) =>
    involvesSelected([...round, ...probes]),
  );
  const replicated = entriesOf(system.scenario.machines, 'program').flatMap(([entry, { count }]) =>
    count > 1 ? entry : [],
  );
  const isConcurrent = system.scenario.workload.clients > 1;
  const survey = { profiler, moves, meetings, allowed };
  const parts = targeted
    ? [meetings.flatMap((meeting) => targetedItems(meeting, survey))]
    : system.lacksModel
      ? [recovery.propose(survey).map(({ item }) => item)]
      : partsOf(
          kinds
            .flatMap((kind) => kind.propose(survey))
            .filter(({ item: { subject } }) => involvesSelected([...subject.round, ...subject.probes]))
            .sort((left, right) => left.rank - right.rank),
        );

  const writes = [...profiles].filter(
    ([f, { hasEffect, situations }]) => (hasEffect || !isRead(situations[0]!.walk.at(-1)!)) && isSelected(f),
  );
  return {
    parts,
    pairs: distinctBy(meetings.flatMap(({ round }) => (round.length > 1 ? titleOfRound(round) : []))).length,
    retentionsUs: lab.retentionsUs,
    ambient: ambientIn(profiler),
    changedWhenIdle: profiler.ambient,
    sampled: logs.tables,
    others: othersIn(profiler),
    shapes,
    settleUsOf: (round) => profiler.settleUsOf(round),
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

function partsOf(all: readonly Proposal[]): AgendaItem[][] {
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

/**
 * The agenda items for a test that names the requests to collide. If it asks for crashes and has no assertion, each request also gets an
 * item of its own, since crashes are judged one request at a time.
 */
function targetedItems(meeting: Meeting, survey: SurveyResult): AgendaItem[] {
  const { crashes, assertion } = survey.profiler.system.targeted!;
  const { round, situations } = meeting;
  const alone = distinctBy([...round.entries()], ([, { f }]) => f).map(([at, move]) => ({
    ...meeting,
    round: [move],
    situations: situations.slice(at, at + 1),
  }));
  if (assertion !== undefined) return [assertionItem(subjectOf(meeting, survey.profiler))];
  return [meeting, ...(crashes && round.length > 1 ? alone : [])].map((each) => {
    const item = schedulesOf(subjectOf(each, survey.profiler));
    return each.round.length > 1 ? item : withLeftoverFiles(item, each, survey);
  });
}
