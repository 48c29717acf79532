/** Delta debugging: Zeller and Hildebrandt, *Simplifying and Isolating Failure-Inducing Input* (TSE 2002), §3. */

/**
 * Removes items from a list while `fails` still returns true, first many at a time and finally one by one. The result fails,
 * and would not fail without any single one of its items, unless `fails` ran out of budget.
 * @param items a list that fails
 */
export async function minimal<T>(
  items: readonly T[],
  fails: (subset: readonly T[]) => Promise<boolean>,
): Promise<readonly T[]> {
  if (items.length === 0) return items;
  if (await fails([])) return [];
  let kept = items;
  let parts = Math.min(2, kept.length);
  while (kept.length > 1) {
    const size = Math.ceil(kept.length / parts);
    let isSmaller = false;
    for (let start = 0; start < kept.length;) {
      const rest = [...kept.slice(0, start), ...kept.slice(start + size)];
      if (rest.length > 0 && rest.length < kept.length && (await fails(rest))) {
        // The next part is now at the same place.
        kept = rest;
        isSmaller = true;
      } else start += size;
    }
    if (isSmaller) parts = Math.min(kept.length, Math.max(2, parts - 1));
    else if (size === 1) break;
    else parts = Math.min(kept.length, parts * 2);
  }
  return kept;
}
