/**
 * Finds the lists that are cut off at a limit. Services sort by ids and timestamps, which are not assigned in the order of commits, so
 * two things that were made at the same time may change places. At the end of a full page, that decides which of them is on it.
 */
import { groupBy } from '../collections.ts';
import type { Call } from './calls.ts';
import { type FieldPath, isMap, keyOf } from './fields.ts';

/** The smallest page size that is recognised. A page's last two elements may differ, which would excuse too much of a shorter list. */
const pageSizeMin = 5;

function listsIn(
  value: unknown,
  path: FieldPath,
): { readonly key: string; readonly list: readonly unknown[] }[] {
  if (Array.isArray(value)) return [{ key: keyOf(path), list: value }];
  return isMap(value) ? Object.entries(value).flatMap(([name, part]) => listsIn(part, [...path, name])) : [];
}

/** The limit of each list in which new elements have pushed old ones off the end, by the `keyOf` its path. */
export function pageSizesIn(reads: readonly Call[]): Map<string, number> {
  const all = reads.flatMap(({ operation: { f, output } }) => listsIn(output, [f]));
  const sizes = new Map<string, number>();
  for (const [key, found] of groupBy(all, ({ key }) => key)) {
    const size = Math.max(...found.map(({ list }) => list.length));
    const full = found.flatMap(({ list }) =>
      list.length === size ? [list.map((element) => JSON.stringify(element))] : [],
    );
    const hasSlid = full.slice(1).some((list, at) => {
      const added = list.indexOf(full[at]![0]!);
      return (
        added > 0 &&
        list.slice(added).every((element, place) => element === full[at]![place]) &&
        !full[at]!.includes(list[0]!)
      );
    });
    if (size >= pageSizeMin && hasSlid) sizes.set(key, size);
  }
  return sizes;
}
