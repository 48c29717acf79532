/** Chooses what a counterexample tells. */

export interface Ranked {
  readonly score: number;
  /** Candidates of one group resemble each other: each further one counts less. */
  readonly group?: string;
}

/**
 * Chooses one candidate after the other, so that repetitions make room for something else.
 * @param penalty how much less a candidate in a group counts after so many others of its group
 * @param isSame whether a candidate only repeats a chosen one, and is left out
 */
export function best<T extends Ranked>(
  candidates: readonly T[],
  most: number,
  penalty: (candidate: T, count: number) => number,
  isSame: (left: T, right: T) => boolean,
): T[] {
  // Those with the same group and score are worth the same, so only the first of them competes. A program can print a lot.
  const queues = new Map<string, number[]>();
  for (let index = candidates.length - 1; index >= 0; index -= 1) {
    const { group, score } = candidates[index]!;
    const key = `${score} ${group}`;
    const queue = queues.get(key);
    if (queue === undefined) queues.set(key, [index]);
    else queue.push(index);
  }
  const chosen: T[] = [];
  const counts = new Map<string, number>();
  while (chosen.length < most) {
    let first: number[] | undefined;
    let highest = Number.NEGATIVE_INFINITY;
    for (const queue of queues.values()) {
      const index = queue.at(-1);
      if (index === undefined) continue;
      const candidate = candidates[index]!;
      const { group, score } = candidate;
      const value = group === undefined ? score : score - penalty(candidate, counts.get(group) ?? 0);
      if (value > highest || (value === highest && index < first!.at(-1)!)) [first, highest] = [queue, value];
    }
    if (first === undefined) break;
    const next = candidates[first.pop()!]!;
    if (next.group !== undefined) counts.set(next.group, (counts.get(next.group) ?? 0) + 1);
    if (!chosen.some((other) => isSame(other, next))) chosen.push(next);
  }
  return chosen;
}
