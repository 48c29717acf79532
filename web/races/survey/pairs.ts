/**
 * Chooses which of the scenario's requests are sent concurrently, from which states, and with which clients and values. A *move* is one
 * client's request, a *walk* is a sequence of moves, and a *situation* is a state in which a request succeeds.
 */
import { distinctBy } from '../../../sim/check/collections.ts';
import { intersect, isSql, kindOfData, readBy } from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { ClientMove } from '../experiment.ts';
import {
  duplicateOf,
  labelOf,
  type MoveSequence,
  type Moves,
  refersTo,
  sourceOf,
  valuesOf,
  withValues,
} from '../moves.ts';
import type { ProfiledSystem } from './profiled-system.ts';
import { affects, courseOf, dataOf, type Situation, type UsedData } from './profiles.ts';
import { hasStake } from './prospects.ts';

/** One request or two, and the state from which they are sent. */
export interface Meeting {
  readonly state: MoveSequence;
  readonly round: MoveSequence;
  readonly probes: MoveSequence;
  /** For each move of the round, a situation in which it is known to work. */
  readonly situations: readonly Situation[];
  /** The lower, the likelier it is to show a bug. */
  readonly rank: number;
}

/** The order in which the kinds of experiments are tried, lowest first. Within a rank, the simplest clients and values come first. */
export const ranks = {
  error: -2,
  replicas: -1,
  unguardedTwin: 0,
  unguardedPair: 10,
  startUp: 18,
  burst: 19,
  twin: 20,
  alone: 30,
  worker: 35,
  pair: 40,
  otherValue: 48,
  limit: 49,
  read: 50,
  stampedes: 60,
};
export const probesMax = 12;

/** @param only an extra situation that is not in `profiles`. If it is given, only the meetings that involve it are returned */
export function meetingsOf(
  {
    profiles,
    cachedReads,
    programs,
    system,
  }: Pick<ProfiledSystem, 'profiles' | 'cachedReads' | 'programs' | 'system'>,
  moves: Moves,
  only?: Situation,
): Meeting[] {
  const chosen = [...profiles].filter(([f]) => moves.requestOf({ f }).isChosen);
  const signatureOf = (move: ClientMove) => moves.signatureOf(move);
  const read = readBy(
    chosen.flatMap(([, { situations }]) => situations.flatMap(({ call }) => call.readWriteSet)),
  );
  const onlyLogs = ({ changed, appended, call }: Situation) =>
    changed.length > 0 &&
    changed.length === appended.length &&
    call.readWriteSet.every(isSql) &&
    !intersect(changed, read);
  const known = distinctBy(
    chosen.flatMap(([f, { situations, hasEffect, shownBy }]) =>
      [...situations, ...(only?.walk.at(-1)?.f === f ? [only] : [])].map((situation) => ({
        f,
        situation,
        shownBy,
        data: dataOf(situation),
        isSimplest: situation === situations[0],
        isWrite: !situation.call.isRead || (hasEffect && !onlyLogs(situation)),
        usesMemory:
          programs.retentionUsOf(situation.walk.slice(-1)) > 0 || situation.call.readWriteSet.length === 0,
      })),
    ),
    ({ situation }) => situation.walk.map((move) => [signatureOf(move), move.value]),
  );
  const hasUsers = system.support.hasUsers || known.some(({ situation }) => situation.call.setsCookie);

  /**
   * Chooses the reads to send after a round. Skips those that only query tables, since the changed rows already show all that they would.
   */
  const probesFor = (state: MoveSequence, round: MoveSequence): MoveSequence => {
    const usesMemory = programs.retentionUsOf(round) > 0;
    const isTelling = ({ f }: ClientMove) => {
      if (cachedReads.has(f) && programs.retentionUsOf([{ f }]) > programs.retentionUsOf(round)) return false;
      const { readWriteSet = [] } = profiles.get(f)?.situations[0]?.call ?? {};
      const isShown = round.some((move) => profiles.get(move.f)!.shownBy.includes(f));
      const isCached = readWriteSet.some((access) => !isSql(access) && access.writes.length > 0);
      const isOpaque = readWriteSet.every(({ store }) => store === 'call');
      return isOpaque ? usesMemory || isShown || profiles.has(f) : isShown && (usesMemory || isCached);
    };
    return moves.probes(state, round, hasUsers).filter(isTelling).slice(0, probesMax);
  };
  const meeting = (walk: MoveSequence, situations: Situation[], rank: number): Meeting => {
    const [state, round] = [walk.slice(0, -situations.length), walk.slice(-situations.length)];
    return { state, round, probes: probesFor(state, round), situations, rank };
  };

  const earlySteps = new Set(system.support.requests.flatMap(({ predecessors }) => predecessors));
  const meetings: Meeting[] = [];
  for (const first of known.filter(
    ({ isWrite, situation }) => isWrite && situation === (only ?? situation),
  )) {
    meetings.push(meeting(first.situation.walk, [first.situation], ranks.alone));
    for (const second of system.scenario.workload.clients > 1
      ? known.filter(({ isSimplest }) => isSimplest)
      : []) {
      const isTwin = signatureOf(first.situation.walk.at(-1)!) === signatureOf(second.situation.walk.at(-1)!);
      const shareMemory = first.usesMemory && second.usesMemory;
      const isSeen = affects(first.data, second.data) || first.shownBy.includes(second.f);
      const { readWriteSet, isInstant } = second.situation.call;
      // Merely seeing a half-finished write is allowed, unless consistency is strict. So look for reads that could fail on it, or cache it.
      const { changed, appended } = first.situation;
      const queries = readWriteSet.filter(({ reads }) => intersect(reads, changed)).length;
      const mayBeHurt =
        system.consistency === 'strict' ||
        cachedReads.has(second.f) ||
        (profiles.get(second.f)!.isRemembered && programs.replicasFor(second.f).length > 1) ||
        intersect(second.situation.routine, changed) ||
        (first.usesMemory && (!isInstant || changed.length > 0)) ||
        queries > 1 ||
        (queries > 0 && readWriteSet.length > 1 && appended.length < changed.length);
      // If only one of the two changes what the other uses, and only adds rows, they can hardly get in each other's way.
      const onlyAdds = (writer: typeof first, other: typeof first) =>
        !affects(other.data, writer.data) &&
        writer.situation.changed.length === 1 &&
        writer.situation.appended.length === 1;
      const isRemote =
        !second.isWrite || (!isTwin && !shareMemory && (onlyAdds(first, second) || onlyAdds(second, first)));
      if (isRemote && !first.isSimplest) continue;
      if (
        second.isWrite
          ? !(isTwin || shareMemory || isSeen || affects(second.data, first.data))
          : !(isSeen && mayBeHurt)
      )
        continue;
      const isLikely =
        !isRemote &&
        (shareMemory || isUnguarded(first.data, second.data) || isUnguarded(second.data, first.data));
      const rank = second.isWrite
        ? isTwin
          ? ranks[isLikely ? 'unguardedTwin' : 'twin']
          : ranks[isLikely ? 'unguardedPair' : 'pair']
        : ranks.read;
      // Try a flow's last step before its earlier ones, since it has the most at stake. Postpone states that other requests have to
      // prepare.
      const isRepetition = first.situation.walk.at(-2)?.f === first.f;
      const lateness = (earlySteps.has(first.f) ? 2 : 0) + (first.isSimplest || isRepetition ? 0 : 3);
      const urgency = [first, second].some(({ situation }) => hasStake(situation.call.readWriteSet))
        ? 0.5
        : 0;
      const walks = walksOf(first.situation.walk, second.situation.walk, moves, {
        isTwin,
        hasUsers,
        maySkew:
          isUnguarded(first.data, second.data) && isUnguarded(second.data, first.data) && first.isSimplest,
      });
      for (const [at, walk] of walks.slice(0, isRemote ? 1 : undefined).entries())
        meetings.push(
          meeting(walk, [first.situation, second.situation], rank + Math.min(at, 4) + lateness - urgency),
        );
    }
  }
  // Also race each write against itself with each of its other listed values. A check in the handler may pass for one value and fail for
  // another, even though the statements are the same.
  const ofValues = known.flatMap(({ f, situation: first, isSimplest, isWrite, data, usesMemory }) =>
    isSimplest &&
    isWrite &&
    only === undefined &&
    system.scenario.workload.clients > 1 &&
    (usesMemory || isUnguarded(data, data))
      ? (profiles.get(f)!.otherValues ?? []).flatMap((situation) => {
          const walks = walksOf(situation.walk, situation.walk, moves, { isTwin: true, hasUsers });
          // Try all walks if this value changes data that the first value did not, since the first may only have stored what was already
          // there.
          const changesMore = situation.changed.some(
            (place) => !first.changed.map(kindOfData).includes(kindOfData(place)),
          );
          return walks
            .slice(0, changesMore ? undefined : 1)
            .map((walk) => meeting(walk, [situation, situation], ranks.otherValue));
        })
      : [],
  );
  // The key for removing duplicates. It ignores the order of two different requests, since each meeting tries both orders anyway.
  const keyOf = ({ state, round, situations }: Meeting) => {
    const [mine, other = mine] = round.map(valuesOf) as [ReturnType<typeof valuesOf>];
    const differing = Object.keys(mine).filter(
      (name) => name in other && JSON.stringify(mine[name]) !== JSON.stringify(other[name]),
    );
    const twin = round[0]!.f === round.at(-1)!.f && round;
    return [
      state.map(signatureOf).sort(),
      round.map(signatureOf).sort(),
      round[0]!.client === round[1]?.client,
      differing.sort(),
      situations.map(courseOf).sort(),
      twin,
    ];
  };
  return distinctBy(
    [...meetings, ...ofValues].sort((left, right) => left.rank - right.rank),
    keyOf,
  );
}

/** Whether a request that writes has read, without a lock, what another one changes. */
export const isUnguarded = (reader: UsedData, writer: UsedData): boolean =>
  reader.writes.length > 0 && intersect(reader.peeksAt, writer.writes);

interface Kinship {
  /** Whether both are the same request. */
  readonly isTwin: boolean;
  readonly hasUsers: boolean;
  /** Whether each reads without a lock what the other changes. */
  readonly maySkew?: boolean;
}

/** The ways in which the last moves of two walks can meet. Each is a walk that ends with both. */
export function walksOf(
  first: MoveSequence,
  second: MoveSequence,
  moves: Moves,
  { isTwin, hasUsers, maySkew }: Kinship,
): MoveSequence[] {
  const [lead, usual] = [first.at(-1)!, second.at(-1)!];
  const { variables, predecessors } = moves.requestOf(usual);
  const pools = moves.poolsOf(usual);

  /**
   * Builds a walk that ends with both requests. The second takes over the first one's values, except for resources that its own walk has
   * created.
   */
  const walkWith = (
    places: number,
    change = (move: ClientMove) => move,
    repeats?: (move: ClientMove) => boolean,
  ): MoveSequence => {
    const joined = moves.joined(first.slice(0, -1), second, repeats, places);
    const [state, rival] = [joined.slice(0, -1), joined.at(-1)!];
    const prepared = state.slice(first.length - 1).map(labelOf);
    const shared = variables.filter(
      ({ name, source }) =>
        source !== 'fresh' && name in valuesOf(lead) && !prepared.includes(sourceOf(valuesOf(rival)[name])),
    );
    const client = isTwin && prepared.length === 0 ? moves.clientAfter(lead.client, places) : rival.client;
    const adopted = withValues(
      { ...rival, client },
      Object.fromEntries(shared.map(({ name }) => [name, valuesOf(lead)[name]])),
    );
    const walk = [...state, moves.placed(state, lead)];
    return [...walk, moves.placed(walk, change(adopted))];
  };
  // Without users, it does not matter who sends a request.
  const sameUser = hasUsers ? 0 : 1;
  const withOtherData = (move: ClientMove) =>
    moves.shifted(
      move,
      pools.filter(({ name, isAddress }) => !isAddress && name in valuesOf(lead)),
    );
  const swaps = moves.requestOf(lead).variables.flatMap((mine) =>
    variables
      .filter(
        ({ name, domain, source }) => name !== mine.name && domain === mine.domain && source !== 'fresh',
      )
      .map(({ name }) => (move: ClientMove) => {
        const back = mine.name in valuesOf(move) && { [mine.name]: valuesOf(move)[name] };
        return withValues(move, { ...back, [name]: valuesOf(lead)[mine.name] });
      }),
  );
  const producers = second.filter((move) => refersTo(usual, move));
  const inFlow = ({ f }: ClientMove) => predecessors.includes(f);
  const walks = [
    ...(isTwin && second.length === 1 ? [walkWith(1)] : []),
    walkWith(sameUser),
    walkWith(1, undefined, inFlow),
    ...(isTwin ? [[...first, duplicateOf(lead)]] : []),
    walkWith(sameUser, withOtherData),
    // Swap two values in the second request, since a deadlock needs resources to be locked in opposite orders.
    ...swaps.map((swap) => walkWith(sameUser, swap)),
    // Change one value at a time in the second request, since write skew needs the requests to differ in one.
    ...pools
      .filter(({ isAddress }) => isTwin || (maySkew && isAddress))
      .map((pool) => walkWith(sameUser, (move) => moves.shifted(move, [pool]))),
    // Each of two users may act on what belongs to the other.
    ...pools
      .filter(({ isAddress }) => isTwin && maySkew && hasUsers && isAddress)
      .map((pool) => walkWith(1, (move) => moves.shifted(move, [pool]))),
    ...(isTwin ? producers : maySkew ? producers.slice(-1) : []).map((producer) =>
      walkWith(sameUser, undefined, (move) => move === producer),
    ),
    ...(isTwin ? [walkWith(1, withOtherData, inFlow), walkWith(1, undefined, () => true)] : []),
  ];
  return distinctBy(walks, (walk) => walk.map((move) => withValues(move, { label: '' })));
}

/** `book × cancel`, or the name of a single request. */
export const titleOfRound = (round: MoveSequence): string =>
  round
    .map(({ f }) => f)
    .sort()
    .join(' × ');

export const accessCountOf = ({ situations }: Meeting): number =>
  situations.flatMap(({ call }) => call.readWriteSet).length;
