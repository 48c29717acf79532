/**
 * Placement: judging how keys are assigned to owners (Karger et al., *Consistent Hashing and Random Trees*, STOC
 * 1997, §4: monotonicity).
 */
import { show } from '../plain.ts';

/** Owners by key. */
export type Assignment = ReadonlyMap<string, string>;

/**
 * Describes a violation of monotonicity between two assignments: a key that moved although its owner stayed and the
 * new owner is not new, or a key that lost its owner. Undefined if keys moved only to owners that joined or from
 * owners that left.
 */
export function needlessMove(
  before: Assignment,
  after: Assignment,
  owners: { readonly before: readonly string[]; readonly after: readonly string[] },
): string | undefined {
  for (const [key, from] of before) {
    const to = after.get(key);
    if (to === undefined) return `${show(key)} belonged to ${from} and now has no owner`;
    if (to === from || !owners.after.includes(from) || !owners.before.includes(to)) continue;
    return `${show(key)} moved from ${from} to ${to}, although ${from} stayed and ${to} had not just joined`;
  }
  return undefined;
}
