/** Sorting millions of numbers without calling a comparison function for each pair. */

/** The indexes of `keys` in ascending order of their keys. The sort is stable; keys may be infinite. */
export function ascending(keys: Float64Array): Int32Array {
  const count = keys.length;
  let isSorted = true;
  let isWhole = true;
  let low = Number.POSITIVE_INFINITY;
  let high = Number.NEGATIVE_INFINITY;
  let previous = high;
  for (let at = 0; at < count; at++) {
    const key = keys[at]!;
    if (key < previous) isSorted = false;
    previous = key;
    if (key < low) low = key;
    if (key > high) high = key;
    if (!Number.isSafeInteger(key)) isWhole = false;
  }
  const range = high - low + 1;
  if (!isSorted && isWhole && range <= 4 * count + 1024) return byCounting(keys, low, range);
  if (!isSorted && isWhole && range * count <= Number.MAX_SAFE_INTEGER) return byPacking(keys, low);
  const order = new Int32Array(count);
  for (let at = 0; at < count; at++) order[at] = at;
  return isSorted ? order : order.sort((left, right) => compare(keys[left]!, keys[right]!) || left - right);
}

// The difference of two infinities is not a number.
const compare = (left: number, right: number): number => (left < right ? -1 : left > right ? 1 : 0);

function byCounting(keys: Float64Array, low: number, range: number): Int32Array {
  const starts = new Int32Array(range + 1);
  for (let at = 0; at < keys.length; at++) starts[keys[at]! - low + 1]!++;
  for (let key = 0; key < range; key++) starts[key + 1]! += starts[key]!;
  const order = new Int32Array(keys.length);
  for (let at = 0; at < keys.length; at++) order[starts[keys[at]! - low]!++] = at;
  return order;
}

/** Packs key and index into one whole number, so that the built-in sort for numbers applies. */
function byPacking(keys: Float64Array, low: number): Int32Array {
  const count = keys.length;
  const packed = new Float64Array(count);
  for (let at = 0; at < count; at++) packed[at] = (keys[at]! - low) * count + at;
  packed.sort();
  const order = new Int32Array(count);
  for (let at = 0; at < count; at++) order[at] = packed[at]! % count;
  return order;
}

/** The first index whose number is at least `limit`, in an ascending array; its length if there is none. */
export function firstAtLeast(sorted: Float64Array, limit: number): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (sorted[middle]! < limit) low = middle + 1;
    else high = middle;
  }
  return low;
}
