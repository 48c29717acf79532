/**
 * Repeats a write until something runs out. Only the requests that meet over the last unit can show a race for it.
 * This is no kind of experiment. It finds the state just before a limit, and adds collisions and bursts that begin there.
 */

import { distinctBy } from '../../../check/collections.ts';
import { answerOf } from '../../../check/index.ts';
import type { ClientMove } from '../experiment.ts';
import { rateWindowUs, roundUs, sequenceOf } from '../experiment.ts';
import { quietUs } from '../lab/bench.ts';
import type { Lab } from '../lab/lab.ts';
import { duplicateOf, type MoveSequence, withValues } from '../moves.ts';
import type { Call } from '../observation.ts';
import { behaviourOf, hasSucceeded, isTurnedAway } from '../observation.ts';
import type { Meeting } from '../survey/pairs.ts';
import { meetingsOf, ranks } from '../survey/pairs.ts';
import { courseOf } from '../survey/profiles.ts';
import { proposedBurst } from './burst.ts';
import { collisionItem } from './collision.ts';
import type { AgendaItem, Proposal, SearchContext, SurveyResult, TriedItem } from './kind.ts';
import { assumingMemory, subjectOf, tryUntilRestored, workOf } from './kind.ts';

/** A write is repeated this often in search of a limit. */
const writesMax = 110;
/** The most pairs that collide at a limit. */
const pairsMax = 8;
/** The waits after which a rate limit may have opened again. They add up to a little more than a minute, and a quarter of an hour. */
const windowsUs = [rateWindowUs, 840_000_000];

/**
 * The indexes of the first repetition that takes another course than those before it, and of the first that is refused.
 * @param known the length of the walk up to the last repetition that is known to work
 */
export function turnsIn(walk: MoveSequence, calls: readonly Call[], known: number): number[] {
  const repetitions = [...walk.keys()].filter((at) => at >= known - 1 && walk[at]!.f === walk[known - 1]!.f);
  const usual = calls[known - 1]!;
  // The first request that a replica serves may also load its settings.
  const isWarmUp = (call: Call) =>
    calls.find(({ servedBy }) => servedBy === call.servedBy) === call &&
    behaviourOf(call) === behaviourOf(usual);
  const turn = repetitions.find((at) => courseIn(calls[at]!) !== courseIn(usual) && !isWarmUp(calls[at]!));
  const refusal = repetitions.find((at) => !hasSucceeded(calls[at]!));
  return [...new Set(refusal === known - 1 ? [refusal] : [turn, refusal])].filter((at) => at !== undefined);
}

/** Work that comes long after the response is left out, since it is only recorded for a repetition that a rest follows. */
function courseIn(call: Call): string {
  const endUs = (call.operation.returnUs ?? Number.POSITIVE_INFINITY) + quietUs;
  return courseOf({
    call: { ...call, footprint: call.footprint.filter(({ atUs }) => atUs <= endUs) },
    appended: [],
  });
}

/** Whether two requests were turned away by the same check. Numbers in their answers may count the time. */
export const shareLimit = (left: Call, right: Call): boolean =>
  isTurnedAway(left) &&
  distinctBy([left, right], (call) => [
    courseIn(call),
    JSON.stringify(call.operation.output)?.replace(/\d+/g, ''),
  ]).length === 1;

/** Whether the last move is the first to use the values of an earlier one again. Then the scenario has run out, and not the service. */
export function reusesValues(walk: MoveSequence): boolean {
  const repetitions = walk
    .filter(({ f }) => f === walk.at(-1)!.f)
    .map((move) => withValues(move, { label: '' }));
  const distinct = distinctBy(repetitions).length;
  return (
    distinct > 1 &&
    distinct === repetitions.length - 1 &&
    distinctBy(repetitions.slice(0, -1)).length === distinct
  );
}

interface LimitSubject extends Omit<AgendaItem, 'search'> {
  readonly walk: MoveSequence;
  /** The length of the part of the walk that is known to work. */
  readonly known: number;
  /** A request whose limit is sought first. If the same check turns both away, this one need not collide there. */
  readonly earlierRequest: ClientMove | undefined;
  /** The items in which the last move of a walk meets others, and those in which it comes in a burst. */
  itemsAfter(walk: MoveSequence): { readonly pairs: AgendaItem[]; readonly bursts: AgendaItem[] };
}

/** A search for the limit of each write that the survey could repeat as often as it has tried. */
export function proposeLimits({ profiler, moves }: SurveyResult): Proposal[] {
  if (profiler.system.scenario.workload.clients < 2) return [];
  const writes = distinctBy(
    [...profiler.profiles].filter(([f, { repeatable }]) => repeatable && moves.requestOf({ f }).isChosen),
    ([f]) => moves.signatureOf({ f }),
  );
  const [, leader] =
    writes.find(([, { situations, isLate }]) => situations[0]!.walk.length === 1 && !isLate) ?? [];
  return writes.map(([f, profile]) => {
    const { situation, next } = profile.repeatable!;
    let { walk } = situation;
    while (walk.filter((move) => move.f === f).length < writesMax) walk = next(walk);
    const itemsAfter = (reached: MoveSequence) => {
      const meetings = meetingsOf(profiler, moves, { ...situation, walk: reached });
      // The repetitions must come at the same pace as in the search, without a rest for workers after each.
      const paced = (meeting: Meeting) => {
        const { subject, ...rest } = subjectOf(meeting, profiler);
        return { ...rest, subject: { ...subject, state: meeting.state.map((move) => [move]) } };
      };
      return {
        pairs: meetings.flatMap((meeting) => (meeting.round.length > 1 ? collisionItem(paced(meeting)) : [])),
        bursts: meetings.flatMap((meeting) =>
          meeting.round.length > 1 ? [] : proposedBurst(meeting, profiler, true, paced(meeting)).item,
        ),
      };
    };
    const limit: LimitSubject = {
      name: f,
      subject: profiler.experimentOf([], walk.slice(-1)),
      walk,
      known: situation.walk.length,
      earlierRequest:
        leader && leader !== profile ? duplicateOf(leader.situations[0]!.walk[0]!, 's') : undefined,
      itemsAfter,
    };
    return {
      item: { name: f, subject: limit.subject, search: (context) => seekLimit(limit, context) },
      rank: ranks.limit,
      work: walk.length * (situation.call.footprint.length + workOf.request),
    };
  });
}

/** Finds the limit of a write, and adds the items that begin just before it. */
function seekLimit(item: LimitSubject, context: SearchContext): Promise<TriedItem> {
  const { lab } = context;
  const { name, walk, known } = item;
  const countIn = (moves: MoveSequence) => moves.filter(({ f }) => f === name).length;
  return tryUntilRestored(item, context, `repeating ${name} until something runs out`, async (tried) => {
    const isExact = lab.alwaysStartsFresh(item.subject.round);
    const wasFresh = isExact || lab.isFresh;
    const first = await repeat(walk, item, lab, isExact ? 'cold' : undefined);
    // Earlier experiments may have used up a part of a rate limit, or of a session.
    if (!wasFresh && first.isInDoubt) return false;
    const all = [first];
    // Another limit may lie behind a rate limit. A client that rests in time gets there.
    if (first.windowUs !== undefined && first.end > 2) {
      const stretch = Math.ceil(first.end / 2);
      const rested = walk.map((move, at) =>
        at % stretch === stretch - 1 ? { ...move, restUs: first.windowUs } : move,
      );
      all.push(await repeat(rested, item, lab, 'cold'));
    }
    const { end, isFinal } = all.at(-1)!;
    if (!isFinal)
      tried.coverage.push({ unlimited: { [name]: countIn(walk.slice(0, Math.max(known, first.end, end))) } });
    tried.next.push(...all.flatMap(({ items }) => items));
    if (tried.next.length > 0) tried.coverage.push({ limited: [name] });
    return true;
  });
}

/** Sends all moves of a walk, and looks at what has stopped them. */
async function repeat(walk: MoveSequence, item: LimitSubject, lab: Lab, beginning?: 'cold') {
  const {
    known,
    earlierRequest,
    itemsAfter,
    subject: { round, settleUs },
  } = item;
  const repetitions = sequenceOf(
    [...walk.map((move) => [move]), []],
    settleUs,
    earlierRequest && [earlierRequest],
  );
  const { earlier: calls, probes: others } = await lab.observe(repetitions, undefined, beginning);
  const turns = turnsIn(walk, calls, known);
  const end = turns.find((turn) => !hasSucceeded(calls[turn]!)) ?? walk.length;
  const refusal = calls[end];
  const isRejected = refusal !== undefined && answerOf(refusal.operation) === 'rejected';
  const waitsUs = isRejected ? [roundUs] : refusal && isTurnedAway(refusal) && windowsUs;
  const retried = waitsUs ? await lab.retry(walk[end]!, waitsUs, 0) : undefined;
  // What a new session overcomes is no limit, but the end of the old one.
  const hasExpired = isRejected && retried !== undefined && hasSucceeded(retried.call);
  const windowUs = !isRejected && retried && !isTurnedAway(retried.call) ? retried.waitedUs : undefined;
  // Workers may still be busy with all those jobs, and no undo gives back what a program has counted in its memory.
  const isInMemory = (call: Call) => call.footprint.length === 0;
  if (settleUs > 0 || turns.some((turn) => isInMemory(calls[turn]!))) lab.noteLastingEffects();

  const limits = turns.filter(
    (turn) =>
      turn >= known &&
      !(hasExpired && turn === end) &&
      !calls[turn]!.isUnsent &&
      !reusesValues(walk.slice(0, turn + 1)),
  );
  const itemsAt = (turn: number): AgendaItem[] => {
    const call = calls[turn]!;
    // One request is enough to try a rate limit that all of them have in common.
    if (others.some((other) => shareLimit(call, other))) return [];
    const last = walk.findLastIndex(({ f }, at) => at < turn && f === walk[turn]!.f);
    const { pairs, bursts } = itemsAfter(walk.slice(0, last + 1));
    // Each experiment at a limit in memory takes a fresh start and all repetitions. A check that never waits is tried by the burst alone.
    const isCostly = isInMemory(call) || lab.retentionUsOf(round) > 0;
    const items = [...pairs.slice(0, isCostly ? Number(!call.isInstant) : pairsMax), ...bursts];
    return isCostly ? items.map(assumingMemory) : items;
  };
  return {
    /** The index of the first refusal, or else the length of the walk. */
    end,
    /** How long it has taken a rate limit to open again. */
    windowUs,
    /** Whether the repetitions have ended at a limit that no rest overcomes. */
    isFinal: limits.includes(end) && windowUs === undefined,
    isInDoubt: end < known || hasExpired || (refusal !== undefined && isTurnedAway(refusal)),
    items: limits.flatMap(itemsAt),
  };
}
