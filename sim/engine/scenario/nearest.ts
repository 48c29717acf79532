/** Suggestions for misspelled names. */

/** Longer lists of valid names are cut short. */
const listedMax = 20;

/** Suggests a similar name, or lists the valid ones. Undefined if there are none. */
export function hintFor(name: string, known: readonly string[]): string | undefined {
  const suggestion = nearest(name, known);
  if (suggestion !== undefined) return `did you mean "${suggestion}"?`;
  if (known.length === 0) return undefined;
  const more = known.length - listedMax;
  return `expected ${listed(more > 0 ? [...known.slice(0, listedMax), `${more} others`] : known, 'or')}`;
}

/** `a`, `a and b`, `a, b and c`. */
export function listed(names: readonly string[], word = 'and'): string {
  if (names.length < 2) return names.join('');
  return `${names.slice(0, -1).join(', ')} ${word} ${names[names.length - 1]}`;
}

/** The most similar name, if at most a third of its letters differ; otherwise the same name in a family: `transactions/saga`. */
export function nearest(name: string, known: readonly string[]): string | undefined {
  let best: string | undefined;
  let bestDistance = Number.POSITIVE_INFINITY;
  for (const candidate of known) {
    const allowed = Math.max(1, Math.floor(candidate.length / 3));
    if (Math.abs(candidate.length - name.length) > allowed) continue;
    const distance = editDistance(name.toLowerCase(), candidate.toLowerCase());
    if (distance <= allowed && distance < bestDistance) {
      best = candidate;
      bestDistance = distance;
    }
  }
  return best ?? known.find((candidate) => candidate.endsWith(`/${name}`));
}

/** The number of insertions, deletions, substitutions and swaps of neighbors between two texts (optimal string alignment). */
export function editDistance(from: string, to: string): number {
  let beforeLast: number[] = [];
  let last = Array.from({ length: to.length + 1 }, (_, column) => column);
  for (let row = 1; row <= from.length; row++) {
    const current = [row];
    for (let column = 1; column <= to.length; column++) {
      const isSame = from[row - 1] === to[column - 1];
      let cost = Math.min(last[column]! + 1, current[column - 1]! + 1, last[column - 1]! + (isSame ? 0 : 1));
      const isSwapped =
        row > 1 && column > 1 && from[row - 1] === to[column - 2] && from[row - 2] === to[column - 1];
      if (isSwapped) cost = Math.min(cost, beforeLast[column - 2]! + 1);
      current.push(cost);
    }
    beforeLast = last;
    last = current;
  }
  return last[to.length]!;
}
