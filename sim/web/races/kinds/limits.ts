/** Repeats a write until something runs out. Only the requests that meet over the last unit can show a race for it. */
import { distinctBy } from '../../../check/collections.ts';
import { answerOf } from '../../../check/index.ts';
import type { AgendaItem } from '../agenda.ts';
import { type Call, hasSucceeded, isTurnedAway, roundUs } from '../experiment.ts';
import { freshStart, type Lab } from '../lab/lab.ts';
import { type MoveSequence, withValues } from '../moves.ts';
import { courseOf } from '../survey/profiles.ts';
import { type SearchContext, type TriedItem, tryUntilRestored } from './schedule-search.ts';

/** At a limit, so many pairs collide. */
const pairsMax = 8;
/** The waits after which a rate limit may have opened again. They add up to a little more than a minute, and a quarter of an hour. */
const windowsUs = [65_000_000, 840_000_000];

/**
 * The indexes of the first repetition that takes another course than those before it, and of the first that is refused.
 * @param known the length of the walk up to the last repetition that is known to work
 */
export function turnsIn(walk: MoveSequence, calls: readonly Call[], known: number): number[] {
  const repetitions = [...walk.keys()].filter((at) => at >= known - 1 && walk[at]!.f === walk[known - 1]!.f);
  const turn = repetitions.find((at) => courseIn(calls[at]!) !== courseIn(calls[known - 1]!));
  const refusal = repetitions.find((at) => !hasSucceeded(calls[at]!));
  return [...new Set(refusal === known - 1 ? [refusal] : [turn, refusal])].filter((at) => at !== undefined);
}

const courseIn = (call: Call): string => courseOf({ call, appended: [] });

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

/**
 * What it finds is in `next`: the items that begin just before the limit.
 * @throws WorldEnded the system cannot be simulated
 */
export function tryLimit(item: AgendaItem, context: SearchContext): Promise<TriedItem> {
  const { lab } = context;
  const { walk, known } = item.limit!;
  const countIn = (moves: MoveSequence) => moves.filter(({ f }) => f === walk.at(-1)!.f).length;
  return tryUntilRestored(item, context, `repeating ${item.name} until something runs out`, async (tried) => {
    if (lab.remedyFor(item.round) === freshStart) await lab.close();
    const wasFresh = lab.isFresh;
    const first = await repeat(walk, item, lab);
    // Earlier experiments may have used up a part of a rate limit, or of a session.
    if (!wasFresh && first.isInDoubt) return false;
    const all = [first];
    // Another limit may lie behind a rate limit. A client that rests in time gets there.
    if (first.windowUs !== undefined && first.end > 2) {
      const stretch = Math.ceil(first.end / 2);
      const rested = walk.map((move, at) =>
        at % stretch === stretch - 1 ? { ...move, restUs: first.windowUs } : move,
      );
      await lab.close();
      all.push(await repeat(rested, item, lab));
    }
    const { end, isFinal } = all.at(-1)!;
    if (!isFinal) tried.repetitions = countIn(walk.slice(0, Math.max(known, first.end, end)));
    tried.next = all.flatMap(({ items }) => items);
    tried.isLimited = tried.next.length > 0;
    return true;
  });
}

/** Sends all moves of a walk, and looks at what has stopped them. */
async function repeat(walk: MoveSequence, { limit, round, settleUs }: AgendaItem, lab: Lab) {
  const { known, sharer, itemsAfter } = limit!;
  const [state, probes] = [walk.map((move) => [move]), sharer === undefined ? [] : [sharer]];
  const { earlier: calls, probes: others } = await lab.observe({ state, round: [], probes, settleUs });
  const turns = turnsIn(walk, calls, known);
  const end = turns.find((turn) => !hasSucceeded(calls[turn]!)) ?? walk.length;
  const refusal = calls[end];
  const isRejected = refusal !== undefined && answerOf(refusal.operation) === 'rejected';
  const waitsUs = isRejected ? [roundUs] : refusal && isTurnedAway(refusal) && windowsUs;
  const retried = waitsUs ? await lab.retry(walk[end]!, waitsUs, 0) : undefined;
  // What a new session overcomes is no limit, but the end of the old one.
  const hasExpired = isRejected && retried !== undefined && hasSucceeded(retried.call);
  const windowUs = !isRejected && retried && !isTurnedAway(retried.call) ? retried.waitedUs : undefined;
  // Workers may still be busy with so many jobs, and no undo gives back what a program has counted in its memory.
  const isInMemory = (call: Call) => call.footprint.length === 0;
  if (settleUs > 0 || retried || turns.some((turn) => isInMemory(calls[turn]!))) await lab.close();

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
    const items = itemsAfter(walk.slice(0, last + 1));
    // Each experiment at a limit in memory takes a fresh start and all repetitions. A check that never waits is tried by the burst alone.
    const isCostly = isInMemory(call) || lab.remedyFor(round) > 0;
    const pairs = items.filter(({ burst }) => !burst).slice(0, isCostly ? Number(!call.isInstant) : pairsMax);
    return [...pairs, ...items.filter(({ burst }) => burst)].map((next) =>
      isCostly ? { ...next, remedy: freshStart } : next,
    );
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
