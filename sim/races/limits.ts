/** Repeats a write until something runs out. Only the requests that meet over the last unit can show a race for it. */
import { answerOf } from '../check/index.ts';
import type { AgendaItem } from './agenda.ts';
import { type Call, hasSucceeded, isTurnedAway, roundUs } from './experiment.ts';
import { freshStart } from './lab.ts';
import { distinctBy, type MoveSequence, withValues } from './moves.ts';
import { courseOf } from './profiles.ts';
import { type SearchContext, type TriedItem, tryUntilRestored } from './search.ts';

/** At a limit, so many pairs collide. */
const pairsMax = 8;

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
  const { walk, known, sharer, itemsAfter } = item.limit!;
  const { f } = walk.at(-1)!;
  const before = (turn: number) =>
    walk.slice(0, walk.findLastIndex((move, at) => at < turn && move.f === f) + 1);
  const itemsAt = (turn: number, call: Call): AgendaItem[] => {
    const items = itemsAfter(before(turn));
    // Each experiment at a limit in memory takes a fresh start and all repetitions. A check that never waits is tried by the burst alone.
    const isCostly = call.footprint.length === 0 || lab.remedyFor(item.round) > 0;
    const pairs = items.filter(({ burst }) => !burst).slice(0, isCostly ? Number(!call.isInstant) : pairsMax);
    return [...pairs, ...items.filter(({ burst }) => burst)].map((next) =>
      isCostly ? { ...next, remedy: freshStart } : next,
    );
  };
  return tryUntilRestored(item, context, `repeating ${item.name} until something runs out`, async (tried) => {
    if (lab.remedyFor(item.round) === freshStart) await lab.close();
    const wasFresh = lab.isFresh;
    const [state, probes] = [walk.map((move) => [move]), sharer === undefined ? [] : [sharer]];
    const { earlier: calls, probes: others } = await lab.observe({
      state,
      round: [],
      probes,
      settleUs: item.settleUs,
    });
    const turns = turnsIn(walk, calls, known);
    const last = calls[turns.at(-1) ?? -1];
    const retried =
      last &&
      answerOf(last.operation) === 'rejected' &&
      (await lab.retry(walk[turns.at(-1)!]!, [roundUs], 0));
    // What a new session overcomes is no limit, but the end of the old one.
    const expiry = retried && hasSucceeded(retried.call) ? turns.at(-1) : undefined;
    // Workers may still be busy with so many jobs, and no undo gives back what a program has counted in its memory.
    if (item.settleUs > 0 || turns.some((turn) => calls[turn]!.footprint.length === 0)) await lab.close();
    // Earlier experiments may have used up a part of a rate limit.
    if (!wasFresh && turns.some((turn) => turn < known || turn === expiry || isTurnedAway(calls[turn]!)))
      return false;
    const limits = turns.filter(
      (turn) =>
        turn >= known && turn !== expiry && !calls[turn]!.isUnsent && !reusesValues(walk.slice(0, turn + 1)),
    );
    if (limits.length > 0) tried.isLimited = true;
    else tried.repetitions = before(turns.at(-1) ?? walk.length).filter((move) => move.f === f).length;
    // One request is enough to try a rate limit that all of them have in common.
    tried.next = limits
      .filter((turn) => !others.some((other) => shareLimit(calls[turn]!, other)))
      .flatMap((turn) => itemsAt(turn, calls[turn]!));
    return true;
  });
}
