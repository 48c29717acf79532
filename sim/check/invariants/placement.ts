/**
 * Placement: judging how keys are assigned to owners (Karger et al., *Consistent Hashing and Random Trees*, STOC
 * 1997, §4: balance and monotonicity).
 */
import { show } from '../plain.ts';

/** Owners by key. */
export type Assignment = ReadonlyMap<string, string>;

/**
 * Describes an imbalance: an owner that has more than `percentMax` percent of an equal share, rounded up to whole
 * keys, or a key of an unknown owner. Undefined if there is none.
 */
export function imbalance(
  assignment: Assignment,
  owners: readonly string[],
  percentMax: number,
): string | undefined {
  const counts = new Map(owners.map((owner) => [owner, 0]));
  for (const [key, owner] of assignment) {
    const count = counts.get(owner);
    if (count === undefined) {
      return `${show(key)} belongs to ${show(owner)}, which is not one of ${owners.join(', ')}`;
    }
    counts.set(owner, count + 1);
  }
  const most = Math.ceil((assignment.size * percentMax) / (100 * owners.length));
  for (const [owner, count] of counts) {
    if (count <= most) continue;
    return `${owner} has ${count} of ${assignment.size} keys, more than ${most} (${percentMax}% of an equal share)`;
  }
  return undefined;
}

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
