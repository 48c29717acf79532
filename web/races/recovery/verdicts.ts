/** Judges an end state by what the same work does without a fault. Everything here is a function of plain data. */

import type { EndVerdict } from '../../end-states.ts';
import { noSuccess, success } from '../../end-states.ts';
import type { WorkEffect } from './effects.ts';
import { byOwner, effectKeyOf, fieldOf, without } from './effects.ts';
import type { WorkState } from './lens.ts';

export interface ReferenceStates {
  /** The end states without a fault. With two requests there may be several, depending on when the second is sent. */
  readonly complete: readonly [WorkState, ...WorkState[]];
  /** The effects that occur over the same period when the request is not sent at all. */
  readonly nothing: readonly WorkEffect[];
  /** Whether this effect appears at some point in a fault-free run, even if only temporarily. */
  isOnTheWay(effect: WorkEffect): boolean;
  /** Whether the work is usually finished before its response. A success then promises all of its effects. */
  readonly isSynchronous: boolean;
}

export interface JudgedState {
  readonly verdict: EndVerdict;
  /** The effects that are repeated or missing. */
  readonly telling: readonly WorkEffect[];
}

export const ownedKeyOf = (effect: WorkEffect): string => `${effectKeyOf(effect)} ${effect.owner}`;

/** Returns a key that is equal for the same effects in any order. */
export const effectsKeyOf = (effects: readonly WorkEffect[]): string => effects.map(ownedKeyOf).sort().join();

/** @param hasReacted whether a program has changed the application's data in a way that it does not without the fault */
export function judgeState(
  { told, effects }: WorkState,
  references: ReferenceStates,
  hasReacted: boolean,
): JudgedState {
  const { complete, nothing, isOnTheWay, isSynchronous } = references;
  const equals = (others: readonly WorkEffect[]) => effectsKeyOf(others) === effectsKeyOf(effects);
  const hidesRefusal = complete[0].told[0] === noSuccess && told[0] !== noSuccess;
  if (complete.some((state) => equals(state.effects)))
    return { verdict: hidesRefusal ? 'open' : 'complete', telling: [] };
  const usual = complete[0].effects;
  const missing = without(usual, effects, effectKeyOf);
  const isGuaranteed = told.includes(success);
  if (equals(nothing) && told.every((answer) => answer === noSuccess))
    return { verdict: 'undone', telling: [] };
  const repeated = repeatedIn(effects, usual, told.length);
  if (repeated.length > 0) return { verdict: 'repeated', telling: repeated };
  const isUnfinished =
    missing.length + effects.length > 0 && without(effects, nothing, effectKeyOf).every(isOnTheWay);
  const absent = without(usual, effects, ({ place }) => place);
  if (isGuaranteed && isUnfinished) return { verdict: 'lost', telling: missing };
  if (isSynchronous && absent.length > 0 && told.every((answer) => answer === success))
    return { verdict: 'lost', telling: absent };
  return { verdict: isUnfinished && !hasReacted && !equals(nothing) ? 'partial' : 'open', telling: missing };
}

/** One of each effect that has happened more often than usual. A call that is usually not made at all, such as a refund, may be made once. */
function repeatedIn(
  effects: readonly WorkEffect[],
  usual: readonly WorkEffect[],
  pieces: number,
): WorkEffect[] {
  const mostPerOwner = (alike: readonly WorkEffect[]) =>
    Math.max(0, ...[...Map.groupBy(alike, ({ owner }) => owner).values()].map(({ length }) => length));
  return [...Map.groupBy(effects, effectKeyOf)].flatMap(([key, alike]) => {
    const [effect, normal] = [alike[0]!, usual.filter((other) => effectKeyOf(other) === key)];
    const isRepeated =
      normal.length > 0
        ? alike.length > normal.length || mostPerOwner(alike) > mostPerOwner(normal)
        : (effect.noun === 'call' && alike.length > pieces) ||
          usual.some((other) => isMultiple(effect, other, pieces));
    return isRepeated ? effect : [];
  });
}

/** Whether an effect is the usual one with its numbers scaled up, as if the work had run more than `pieces` times. */
function isMultiple(effect: WorkEffect, usual: WorkEffect, pieces: number): boolean {
  if (
    effect.place !== usual.place ||
    effect.change !== usual.change ||
    effect.fields.length !== usual.fields.length
  )
    return false;
  // All numbers must scale by the same factor. A version incremented twice while the stock fell only once is not repeated work.
  const factors = effect.fields
    .filter((field) => field.role === 'growth' || field.value !== fieldOf(usual, field)?.value)
    .map((field) =>
      field.role === 'key'
        ? Number.NaN
        : Number(((pieces * Number(field.value)) / Number(fieldOf(usual, field)?.value)).toFixed(6)),
    );
  return new Set(factors).size === 1 && Number.isInteger(factors[0]) && factors[0]! > pieces;
}

/**
 * Whether the state of two pieces of work is just two states of single pieces side by side, and so needs no verdict of its own.
 * @param shared the keys of the effects that two pieces only have once, such as a change of the same row
 */
export function isSumOfTwo(
  { told, effects }: WorkState,
  singles: readonly WorkState[],
  shared: ReadonlySet<string>,
): boolean {
  const keyOf = (all: readonly WorkEffect[]) =>
    all
      .map(effectKeyOf)
      .filter((key, at, keys) => !shared.has(key) || keys.indexOf(key) === at)
      .sort()
      .join();
  const groups = byOwner(effects);
  const holds = (single: WorkState, group: readonly WorkEffect[]) =>
    without(group, single.effects, effectKeyOf).length === 0;
  const [firsts, seconds] = told.map((answer) => singles.filter((single) => single.told[0] === answer));
  const key = keyOf(effects);
  return firsts!.some((first) =>
    seconds!.some(
      (second) =>
        keyOf([...first.effects, ...second.effects]) === key &&
        groups.every((group) => holds(first, group) || holds(second, group)),
    ),
  );
}
