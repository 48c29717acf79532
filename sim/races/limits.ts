/** Repeats a write until something runs out. Only the requests that meet over the last unit can show a race for it. */
import type { AgendaItem } from './agenda.ts';
import { type Call, hasSucceeded, isTurnedAway } from './experiment.ts';
import { freshStart } from './lab.ts';
import { distinctBy, type MoveSequence, withValues } from './moves.ts';
import { courseOf } from './profiles.ts';
import { type SearchContext, type TriedItem, tryUntilRestored } from './search.ts';

/** At a limit, so many pairs collide. */
const pairsMax = 8;

/**
 * The index of the first repetition that takes another course than those before it, or -1.
 * @param known the length of the walk up to the last repetition that is known to work
 */
export function turnIn(walk: MoveSequence, calls: readonly Call[], known: number): number {
  const courseAt = (at: number) => courseOf({ call: calls[at]!, appended: [] });
  if (!hasSucceeded(calls[known - 1]!)) return known - 1;
  return walk.findIndex(
    ({ f }, at) => at >= known && f === walk[known - 1]!.f && courseAt(at) !== courseAt(known - 1),
  );
}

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
  return tryUntilRestored(item, context, `repeating ${item.name} until something runs out`, async (tried) => {
    const wasFresh = lab.isFresh;
    const probes = sharer === undefined ? [] : [sharer];
    const seen = await lab.observe({
      state: walk.map((move) => [move]),
      round: [],
      probes,
      settleUs: item.settleUs,
    });
    // Workers may still be busy with so many jobs.
    if (item.settleUs > 0) await lab.close();
    const turn = turnIn(walk, seen.earlier, known);
    const refusal = seen.earlier[turn];
    // Earlier experiments may have used up a part of a rate limit.
    if (refusal !== undefined && !wasFresh && (turn < known || isTurnedAway(refusal))) return false;
    const reached =
      refusal === undefined
        ? walk
        : walk.slice(0, walk.findLastIndex((move, at) => at < turn && move.f === f) + 1);
    if (refusal === undefined || turn < known || refusal.isUnsent || reusesValues(walk.slice(0, turn + 1))) {
      tried.repetitions = reached.filter((move) => move.f === f).length;
      return true;
    }
    tried.isLimited = true;
    const isInMemory = refusal.footprint.length === 0;
    if (isInMemory) await lab.close();
    // One request is enough to try a rate limit that all of them have in common.
    if (isTurnedAway(refusal) && seen.probes.some(isTurnedAway)) return true;
    const items = itemsAfter(reached);
    // Each experiment at a limit in memory takes a fresh start and all repetitions. A check that never waits is tried by the burst alone.
    const isCostly = isInMemory || lab.remedyFor(item.round) > 0;
    const pairs = items
      .filter(({ burst }) => !burst)
      .slice(0, isCostly ? Number(!refusal.isInstant) : pairsMax);
    tried.next = [...pairs, ...items.filter(({ burst }) => burst)].map((next) =>
      isCostly ? { ...next, remedy: freshStart } : next,
    );
    return true;
  });
}
