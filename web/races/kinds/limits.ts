/**
 * Repeats a write until it hits a limit, such as a quota or empty stock, because a race for the last unit only shows up there. This is not
 * an experiment kind itself: it finds the state just before the limit, and schedules collisions and bursts from that state.
 */

import { answerOf } from '../../../sim/check/answers.ts';
import { distinctBy } from '../../../sim/check/collections.ts';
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
import { repetitionsOf } from '../survey/repetitions.ts';
import { proposedBurst } from './burst.ts';
import { collisionItem } from './collision.ts';
import type { AgendaItem, Proposal, SurveyResult } from './kind.ts';
import { assumingMemory, itemTriedBy, subjectOf, workOf } from './kind.ts';

/** A write is repeated this often in search of a limit. */
const writesMax = 110;
/** The most pairs that collide at a limit. */
const pairsMax = 8;
/** How long to wait before each retry to see whether a rate limit has reset. In total, just over a minute and then just over 15 minutes. */
const windowsUs = [rateWindowUs, 840_000_000];

/**
 * Finds the turning points in a sequence of requests (`walk`) that repeats one write. Returns the indexes of the first repetition that
 * behaves differently from the earlier ones, and of the first that is refused.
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

/**
 * Summarises what a call did, so that repetitions can be compared. Accesses long after the response are ignored, because they are only
 * recorded for repetitions that are followed by a pause.
 */
function courseIn(call: Call): string {
  const endUs = (call.operation.returnUs ?? Number.POSITIVE_INFINITY) + quietUs;
  return courseOf({
    call: { ...call, readWriteSet: call.readWriteSet.filter(({ atUs }) => atUs <= endUs) },
    appended: [],
  });
}

/** Whether two requests were turned away by the same check. Numbers in the responses are ignored, since they may be times or countdowns. */
export const shareLimit = (left: Call, right: Call): boolean =>
  isTurnedAway(left) &&
  distinctBy([left, right], (call) => [
    courseIn(call),
    JSON.stringify(call.operation.output)?.replace(/\d+/g, ''),
  ]).length === 1;

/**
 * Whether the last request is the first to reuse the values of an earlier one. If so, we have merely run out of test values, and have not
 * reached a limit of the service.
 */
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
  /** Builds the searches to run at a limit: the last request of `walk` racing against other requests, and sent as a burst. */
  itemsAfter(walk: MoveSequence): { readonly pairs: AgendaItem[]; readonly bursts: AgendaItem[] };
}

/** Proposes a limit search for each write that still succeeded after the few repetitions tried during profiling. */
export function proposeLimits({ profiled, moves }: SurveyResult): Proposal[] {
  if (profiled.system.scenario.workload.clients < 2) return [];
  const writes = distinctBy(
    [...profiled.profiles].filter(([f, { repeatable }]) => repeatable && moves.requestOf({ f }).isChosen),
    ([f]) => moves.signatureOf({ f }),
  );
  const [, leader] =
    writes.find(([, { situations, isLate }]) => situations[0]!.walk.length === 1 && !isLate) ?? [];
  return writes.map(([f, profile]) => {
    const { situation, first, way } = profile.repeatable!;
    let { walk } = situation;
    while (walk.filter((move) => move.f === f).length < writesMax)
      walk = repetitionsOf(walk, first, moves)[way]!;
    const itemsAfter = (reached: MoveSequence) => {
      const meetings = meetingsOf(profiled, moves, { ...situation, walk: reached });
      // The repetitions must come at the same pace as in the search, without a rest for workers after each.
      const paced = (meeting: Meeting) => {
        const { subject, ...rest } = subjectOf(meeting, profiled);
        return { ...rest, subject: { ...subject, state: meeting.state.map((move) => [move]) } };
      };
      return {
        pairs: meetings.flatMap((meeting) => (meeting.round.length > 1 ? collisionItem(paced(meeting)) : [])),
        bursts: meetings.flatMap((meeting) =>
          meeting.round.length > 1 ? [] : proposedBurst(meeting, profiled, true, paced(meeting)).item,
        ),
      };
    };
    const limit: LimitSubject = {
      name: f,
      subject: profiled.experimentOf([], walk.slice(-1)),
      walk,
      known: situation.walk.length,
      earlierRequest:
        leader && leader !== profile ? duplicateOf(leader.situations[0]!.walk[0]!, 's') : undefined,
      itemsAfter,
    };
    return {
      item: limitItem(limit),
      rank: ranks.limit,
      work: walk.length * (situation.call.readWriteSet.length + workOf.request),
    };
  });
}

/** Finds the limit of a write, and adds the items that begin just before it. */
function limitItem(item: LimitSubject): AgendaItem {
  const { name, walk, known } = item;
  const countIn = (moves: MoveSequence) => moves.filter(({ f }) => f === name).length;
  return itemTriedBy(item, `repeating ${name} until something runs out`, async (tried, { lab }) => {
    const isExact = lab.alwaysStartsFresh(item.subject.round);
    const wasFresh = isExact || lab.isFresh;
    const first = await repeat(walk, item, lab, isExact ? 'cold' : undefined);
    // Earlier experiments may have used up a part of a rate limit, or of a session.
    if (!wasFresh && first.isInDoubt) return false;
    const all = [first];
    // A rate limit may hide another limit. To reach that one, try again with enough pauses to stay under the rate limit.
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
  // If the retry succeeds with a new session, the old session had simply expired, so this is not a limit.
  const hasExpired = isRejected && retried !== undefined && hasSucceeded(retried.call);
  const windowUs = !isRejected && retried && !isTurnedAway(retried.call) ? retried.waitedUs : undefined;
  // Tell the lab if rolling back the stores is not enough: workers may still be busy with the jobs, or the limit is counted in memory.
  const isInMemory = (call: Call) => call.readWriteSet.length === 0;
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
    // Try fewer pairs at an in-memory limit, since each experiment needs a fresh start and all the repetitions. If the program refuses
    // without awaiting anything, only try the burst.
    const isCostly = isInMemory(call) || lab.retentionUsOf(round) > 0;
    const items = [...pairs.slice(0, isCostly ? Number(!call.isInstant) : pairsMax), ...bursts];
    return isCostly ? items.map(assumingMemory) : items;
  };
  return {
    /** The index of the first refusal, or else the length of the walk. */
    end,
    /** How long it has taken a rate limit to open again. */
    windowUs,
    /** Whether the repetitions ended at a permanent limit, one that waiting does not lift. */
    isFinal: limits.includes(end) && windowUs === undefined,
    isInDoubt: end < known || hasExpired || (refusal !== undefined && isTurnedAway(refusal)),
    items: limits.flatMap(itemsAt),
  };
}
