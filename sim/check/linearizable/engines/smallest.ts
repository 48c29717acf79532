/**
 * Leaves out halves, quarters … and finally single items, as long as `isEnough` accepts the rest: Zeller &
 * Hildebrandt, *Simplifying and Isolating Failure-Inducing Input* (IEEE TSE 2002).
 */
export function smallest<Item>(items: readonly Item[], isEnough: (rest: readonly Item[]) => boolean): Item[] {
  let left = [...items];
  for (let size = Math.ceil(left.length / 2); size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let at = 0; at < left.length;) {
      const rest = left.toSpliced(at, size);
      if (rest.length > 0 && isEnough(rest)) left = rest;
      else at += size;
    }
  }
  return left;
}
