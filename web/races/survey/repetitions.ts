/** The ways to repeat a request until something runs out. */

import { intersect, readBy } from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { ClientMove } from '../experiment.ts';
import type { MoveSequence, Moves } from '../moves.ts';
import type { Situation } from './profiles.ts';

/**
 * The walks that send the last request of `walk` once more: with other data, unchanged, by other clients, and for another thing.
 * @param first the simplest situation of that request
 */
export function repetitionsOf(
  walk: MoveSequence,
  first: Situation,
  moves: Moves,
  keepsValues = false,
): MoveSequence[] {
  const move = walk.at(-1)!;
  const byOthers = [1, 2].map(
    (places): ClientMove => ({ ...move, client: moves.clientAfter(move.client, places) }),
  );
  const sameThing = [
    keepsValues ? move : moves.shifted(move),
    move,
    ...byOthers,
    moves.shifted(move, moves.poolsOf(move)),
  ];
  // Different resources may share a limit, if the request reads the table that it adds to, or changes more than the resource itself.
  const { changed, appended, call } = first;
  const sharesLimit =
    intersect(appended, readBy(call.readWriteSet)) ||
    changed.length - appended.length > 1 ||
    changed.length === 0;
  const producer = first.walk.findLast(
    (earlier) => earlier.f !== move.f && Object.keys(moves.requestOf(earlier).captures).length > 0,
  );
  return [
    ...sameThing.map((next) => [...walk, moves.placed(walk, next)]),
    ...(sharesLimit && producer ? [moves.joined(walk, first.walk, (earlier) => earlier === producer)] : []),
  ];
}
