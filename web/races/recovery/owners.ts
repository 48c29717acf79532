/**
 * Preserves which effects belong together when ids are masked: if a request has created two orders, it matters which one a charge is for.
 * The new rows in the first table that it adds to are the *owners* of all effects that contain their ids.
 */

import { propertiesOf } from '../../../sim/check/plain.ts';
import type { WorkEffect } from './effects.ts';
import { effectKeyOf } from './effects.ts';

/**
 * Numbers the owners, if there are several. The numbers depend only on what each one owns, and not on its id.
 * @param raw the effects with their ids
 * @param masked the same effects without them
 * @param order the places in the order in which the work usually changes them
 */
export function withOwners(
  raw: readonly WorkEffect[],
  masked: readonly WorkEffect[],
  order: readonly string[],
): WorkEffect[] {
  const keyOf = ({ source, change }: WorkEffect) =>
    (change === 'added' && Object.entries(source?.key ?? {})) || [];
  const keyed = raw.filter((effect) => keyOf(effect).length === 1);
  const table = order.find((place) => keyed.some((effect) => effect.place === place));
  const roots = keyed.filter(({ place }) => place === table);
  if (roots.length < 2) return [...masked];
  const [keyName] = keyOf(roots[0]!)[0]!;
  const ids = roots.map((root) => String(keyOf(root)[0]![1]));
  const rootOf = (effect: WorkEffect, at: number) => {
    if (roots.includes(effect)) return roots.indexOf(effect);
    // Ignore a row's own numeric id. Sequences of different tables advance together, so it may equal an owner's id by coincidence.
    const references = effect.fields.filter(
      ({ name, role, value }, place) =>
        role === 'value' &&
        value !== masked[at]!.fields[place]!.value &&
        !(name === keyName && effect.noun === 'row' && typeof value === 'number'),
    );
    const { place = '', after } = effect.source ?? {};
    const address = effect.noun === 'row' ? [] : `${place}/${propertiesOf(after).path}`.split(/[/:?=&]/);
    const words = [...references.map(({ value }) => String(value)), ...address];
    return words.map((word) => ids.indexOf(word)).find((root) => root >= 0);
  };
  const owned = masked.map((effect, at) => ({ ...effect, owner: rootOf(raw[at]!, at) }));
  const groups = Map.groupBy(owned, ({ owner }) => owner);
  // A text that is equal for owners with the same effects.
  const groupKeyOf = (owner: number) => groups.get(owner)!.map(effectKeyOf).sort().join();
  const owners = [...groups.keys()].filter((owner) => owner !== undefined);
  const sorted = owners.sort((left, right) => (groupKeyOf(left) < groupKeyOf(right) ? -1 : 1));
  return owned.map(({ owner, ...effect }) =>
    owner === undefined ? effect : { ...effect, owner: sorted.indexOf(owner) + 1 },
  );
}
