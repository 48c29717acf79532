/**
 * The *variants* of a route are the ways in which its work goes without a fault: with a card that is accepted, or with one that is declined.
 * Each has a usual state of its own, and so a table of its own.
 */

import { groupBy } from '../../../check/collections.ts';
import { isSql } from '../../../engine/world/programs/footprints.ts';
import type { ClientMove } from '../experiment.ts';
import type { MoveSequence, Moves } from '../moves.ts';
import { valuesOf } from '../moves.ts';
import { routeTextOf } from '../observation.ts';
import type { RequestProfile } from '../survey/profiles.ts';
import type { WorkStep } from './steps.ts';

/** The same request with each other value that the scenario lists for one of its variables. */
export const withOtherListedValues = (move: ClientMove, moves: Moves): ClientMove[] =>
  moves
    .poolsOf(move)
    .filter(({ isListed }) => isListed)
    .flatMap((pool) => pool.values.slice(1).map((_, at) => moves.shifted(move, [pool], at + 1)));

/** Is equal for runs that have taken the same steps, whatever values their keys and addresses contain, and however long their loops were. */
export function variantKeyOf(steps: readonly WorkStep[], move: ClientMove): string {
  const values = Object.values(valuesOf(move)).map(String);
  const nameOf = ({ caller, callee, step, access }: WorkStep) => {
    const words = step.replace(/[\w-]*….*/, '').split(/[ /:]/);
    return `${caller} ${callee} ${isSql(access!) ? step : words.filter((word) => !values.includes(word))}`;
  };
  return [...groupBy(steps, nameOf)]
    .map(([name, { length }]) => `${name} ${length > 1}`)
    .sort()
    .join();
}

/** What tells the last request of a walk from the plainest one of its route, such as `with card "declined"`. Empty for that one. */
export function variantNameOf(
  walk: MoveSequence,
  profiles: ReadonlyMap<string, RequestProfile>,
  moves: Moves,
): string {
  const move = walk.at(-1)!;
  const plainest = profiles.get(move.f)!.situations[0]!;
  const [firstOfRoute] = [...profiles].find(
    ([, { situations }]) => routeTextOf(situations[0]!.call) === routeTextOf(plainest.call),
  )!;
  const [values, usualValues] = [valuesOf(move), valuesOf(plainest.walk.at(-1)!)];
  const others = moves
    .poolsOf(move)
    .flatMap(({ name }) =>
      values[name] === usualValues[name] ? [] : `${name} ${JSON.stringify(values[name])}`,
    );
  const [before, usuallyBefore] = [walk, plainest.walk].map((all) =>
    [...groupBy(all.slice(0, -1), ({ f }) => f)]
      .map(([f, { length }]) => (length > 1 ? `${length} × ${f}` : f))
      .join(', '),
  );
  return [
    firstOfRoute === move.f ? [] : `as ${move.f}`,
    others.length === 0 ? [] : `with ${others.join(', ')}`,
    before === usuallyBefore ? [] : `after ${before || 'nothing'}`,
  ]
    .flat()
    .join(' ');
}
