/**
 * Recognises the counters with which work notes its own attempts, such as `recovery_attempts` in the row of a job. A higher one is no
 * repeated effect, as long as nobody outside gets to see it.
 */

import { distinctBy } from '../../../sim/check/collections.ts';
import { ignoreEntriesFor } from '../judge/result.ts';
import { isTime } from '../judge/times.ts';
import type { Call } from '../observation.ts';
import { hasSucceeded } from '../observation.ts';
import type { Field, WorkEffect } from './effects.ts';
import { accessedPlaceOf, effectKeyOf, fieldOf, fieldsIn, outputOf, without } from './effects.ts';
import type { WorkState } from './lens.ts';

export interface CountedState {
  /** With the usual values in place of the higher ones. */
  readonly state: WorkState;
  /** The counters that were higher, as entries for `ignore`. */
  readonly counters: readonly string[];
}

/**
 * Finds the rows that the work has created, and that only differ from usual ones in counters. A counter is a whole number that has risen by
 * no more than the additional writes to its table. A stock is none, since its row was there before, and neither is a sum of prices.
 * @param extraWritesTo how many more writes to a table the work has made than usual
 * @param isWanted whether to replace a counter
 */
export function withUsualCounters(
  state: WorkState,
  usual: WorkState,
  extraWritesTo: (table: string) => number,
  isWanted: (counter: string) => boolean = () => true,
): CountedState {
  const surplus = new Set(without(state.effects, usual.effects, effectKeyOf));
  const missing = new Set(without(usual.effects, state.effects, effectKeyOf));
  const counters: string[] = [];
  const effects = state.effects.map((effect): WorkEffect => {
    const { noun, change, source, fields } = effect;
    if (!surplus.has(effect) || noun !== 'row' || change !== 'added' || source === undefined) return effect;
    const nameOf = ({ name }: Field) => ignoreEntriesFor(source, [name])[0]!;
    const hasCounted = (field: Field, normal: Field | undefined) => {
      const growth = Number(field.value) - Number(normal?.value);
      const areWhole = Number.isInteger(field.value) && Number.isInteger(normal?.value);
      return (
        areWhole && growth > 0 && growth <= extraWritesTo(accessedPlaceOf(effect)) && isWanted(nameOf(field))
      );
    };
    const unlike = (other: WorkEffect) =>
      fields.filter((field) => field.value !== fieldOf(other, field)?.value);
    const twin = [...missing].find(
      (other) =>
        other.place === effect.place &&
        other.change === change &&
        other.fields.length === fields.length &&
        unlike(other).every((field) => hasCounted(field, fieldOf(other, field))),
    );
    if (twin === undefined) return effect;
    missing.delete(twin);
    const higher = unlike(twin);
    counters.push(...higher.map(nameOf));
    const reset = (field: Field) => ({ ...fieldOf(twin, field)!, actual: field.value });
    return { ...effect, fields: fields.map((field) => (higher.includes(field) ? reset(field) : field)) };
  });
  return { state: { ...state, effects }, counters: distinctBy(counters).sort() };
}

/** Whether the responses of two runs differ in more than times and random ids. A request that a fault has hit shows nothing. */
export function showDifference(
  calls: readonly Call[],
  usual: readonly Call[],
  ignore: readonly string[],
): boolean {
  const contentOf = (call: Call) =>
    fieldsIn(outputOf(call, ignore))
      .map(({ name, value }) => `${name} ${isTime(value) ? '' : String(value).replace(/[\w-]{16,}/g, '')}`)
      .join();
  return calls.some(
    (call, at) => hasSucceeded(call) && hasSucceeded(usual[at]!) && contentOf(call) !== contentOf(usual[at]!),
  );
}
