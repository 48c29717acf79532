/** Operations on sets of writes. */
import type { Context } from './resolution.ts';

export const nothingSeen: Context = {};

export function hasSeen(context: Context, writer: string, count: number): boolean {
  const runs = Object.hasOwn(context, writer) ? context[writer]! : [];
  for (let at = 0; at < runs.length; at += 2) if (runs[at]! <= count && count <= runs[at + 1]!) return true;
  return false;
}

export const hasAll = (context: Context, others: Context): boolean =>
  JSON.stringify(joined(context, others)) === JSON.stringify(joined(context, nothingSeen));

/** The union of two sets. Writers are sorted, so that equal sets have equal JSON. */
export function joined(left: Context, right: Context): Context {
  const writers = [...new Set([...Object.keys(left), ...Object.keys(right)])].sort();
  return Object.fromEntries(
    writers.map((writer) => [writer, union(left[writer] ?? [], right[writer] ?? [])]),
  );
}

export const withSeen = (context: Context, writer: string, count: number): Context =>
  joined(context, { [writer]: [count, count] });

/** Merges overlapping and adjacent runs. */
function union(left: readonly number[], right: readonly number[]): readonly number[] {
  const runs: [first: number, last: number][] = [];
  for (const all of [left, right]) {
    for (let at = 0; at < all.length; at += 2) runs.push([all[at]!, all[at + 1]!]);
  }
  runs.sort(([first], [second]) => first - second);
  const merged: number[] = [];
  for (const [first, last] of runs) {
    if (merged.length > 0 && first <= merged.at(-1)! + 1)
      merged[merged.length - 1] = Math.max(merged.at(-1)!, last);
    else merged.push(first, last);
  }
  return merged;
}
