/**
 * Builds the agenda: all experiments to try, ordered by how likely they are to find a bug, and divided into one part per seed. It follows
 * from the survey, and takes no runs.
 */

import { distinctBy } from '../../sim/check/collections.ts';
import { entriesOf } from '../../sim/engine/scenario/machines/spec.ts';
import type { ClientMove } from './experiment.ts';
import { assertionItem } from './kinds/assertion.ts';
import { schedulesOf } from './kinds/fault.ts';
import { kinds } from './kinds/index.ts';
import type { AgendaItem, Proposal, SurveyResult } from './kinds/kind.ts';
import { subjectOf } from './kinds/kind.ts';
import { withLeftoverFiles } from './kinds/leftover-file.ts';
import { recovery } from './kinds/recovery.ts';
import type { Concern } from './lab/lab.ts';
import { Moves } from './moves.ts';
import { allowedIn } from './permitted-faults.ts';
import { type Meeting, meetingsOf, titleOfRound } from './survey/pairs.ts';
import type { ProfiledSystem } from './survey/profiled-system.ts';
import { isFocused, type SystemSurvey } from './survey/system-survey.ts';

export interface Agenda {
  /** The items, with one part for each seed. There is at least one part, which may be empty. */
  readonly parts: readonly (readonly AgendaItem[])[];
  /** The number of different pairs of requests that conflict. */
  readonly pairs: number;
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
}

/**
 * The target size of a part, in store accesses. It is large enough to outweigh the cost of starting the system, and takes a few seconds.
 */
const partWork = 8_000;

export function agendaOf(survey: SystemSurvey, profiled: ProfiledSystem): Agenda {
  const { system, profiles, programs } = profiled;
  const { targeted } = system;
  const { requests, isRead } = system.support;
  const moves = new Moves(requests, system.scenario.workload.clients);
  const involvesSelected = (some: readonly ClientMove[]) =>
    !isFocused(system) || some.some((move) => moves.requestOf(move)?.isSelected);
  const requestOf = (f: string) => requests.find(({ name }) => name === f);
  const isSelected = (f: string) => requestOf(f)?.isSelected !== false;
  const meetings = (survey.meetings ?? meetingsOf(profiled, moves)).filter(({ round, probes }) =>
    involvesSelected([...round, ...probes]),
  );
  const replicated = entriesOf(system.scenario.machines, 'program').flatMap(([entry, { count }]) =>
    count > 1 ? entry : [],
  );
  const isConcurrent = system.scenario.workload.clients > 1;
  const result = { profiled, moves, meetings, allowed: allowedIn({}, survey.permitted) };
  const parts = targeted
    ? [meetings.flatMap((meeting) => targetedItems(meeting, result))]
    : system.lacksModel
      ? [recovery.propose(result).map(({ item }) => item)]
      : partsOf(
          kinds
            .flatMap((kind) => kind.propose(result))
            .filter(({ item: { subject } }) => involvesSelected([...subject.round, ...subject.probes]))
            .sort((left, right) => left.rank - right.rank),
        );

  const writes = [...profiles].filter(
    ([f, { hasEffect, situations }]) => (hasEffect || !isRead(situations[0]!.walk.at(-1)!)) && isSelected(f),
  );
  return {
    parts,
    pairs: distinctBy(meetings.flatMap(({ round }) => (round.length > 1 ? titleOfRound(round) : []))).length,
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
    quietStarters: replicated.filter((entry) => !programs.startWriters.includes(entry)),
    concerns: survey.concerns.filter(
      ({ experiment: { round } }) => round.length === 0 || involvesSelected(round),
    ),
    unusedIgnores: isFocused(system) ? [] : survey.unusedIgnores,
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
  const { crashes, assertion } = survey.profiled.system.targeted!;
  const { round, situations } = meeting;
  const alone = distinctBy([...round.entries()], ([, { f }]) => f).map(([at, move]) => ({
    ...meeting,
    round: [move],
    situations: situations.slice(at, at + 1),
  }));
  if (assertion !== undefined) return [assertionItem(subjectOf(meeting, survey.profiled))];
  return [meeting, ...(crashes && round.length > 1 ? alone : [])].map((each) => {
    const item = schedulesOf(subjectOf(each, survey.profiled));
    return each.round.length > 1 ? item : withLeftoverFiles(item, each, survey);
  });
}
