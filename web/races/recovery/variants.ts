/**
 * The *variants* of a route are the different paths that its work takes without a fault, such as for an accepted or a declined card. Each
 * has its own normal end state, and so gets its own table of end states.
 */

import { isSql } from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { ClientMove } from '../experiment.ts';
import { scalarsIn } from '../judge/noise.ts';
import type { MoveSequence, Moves } from '../moves.ts';
import { valuesOf } from '../moves.ts';
import { routeTextOf } from '../observation.ts';
import type { RequestProfile } from '../survey/profiles.ts';
import type { WorkStep } from './steps.ts';
import { withoutIds } from './steps.ts';

/**
 * Returns a key that is equal for runs with the same steps. It records whether a step was repeated, but not how often.
 * @param moves the requests of all runs that are compared. Their values may be a part of keys and addresses, and are left out
 */
export function variantKeyOf(steps: readonly WorkStep[], moves: readonly ClientMove[]): string {
  const values = scalarsIn(moves.map(valuesOf))
    .flatMap((value) => [value, encodeURIComponent(value)])
    .map(withoutIds)
    .sort((left, right) => right.length - left.length);
  const general = (step: string) =>
    values.reduce((rest, value) => rest.replaceAll(value, ''), step.replace(/[\w-]*….*/, ''));
  const nameOf = ({ caller, callee, step, access }: WorkStep) =>
    `${caller} ${callee} ${isSql(access!) ? step : general(step)}`;
  return [...Map.groupBy(steps, nameOf)]
    .map(([name, { length }]) => `${name} ${length > 1}`)
    .sort()
    .join();
}

/**
 * Names a variant by how the last request in `walk` differs from its route's first known request, such as `with card "declined"`. Empty if
 * they do not differ.
 */
export function variantNameOf(
  walk: MoveSequence,
  profiles: ReadonlyMap<string, RequestProfile>,
  moves: Moves,
): string {
  const move = walk.at(-1)!;
  // Leave a request from a client program unnamed, because the requests that preceded it are a matter of chance.
  if (!moves.requestOf(move)?.isChosen) return '';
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
    [...Map.groupBy(all.slice(0, -1), ({ f }) => f)]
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
