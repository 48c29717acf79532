/** Grouping and searching lists. */

/** Appends an item to the list of a key. */
export function addTo<Key, Item>(lists: Map<Key, Item[]>, key: Key, item: Item): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
}

/** The value of a key. If there is none yet, it is created and stored first. V8 inlines this, while `getOrInsertComputed` takes twice as long. */
export function getOrCreate<Key, Value>(
  map: { get(key: Key): Value | undefined; set(key: Key, value: Value): unknown },
  key: Key,
  create: () => NoInfer<Value>,
): Value {
  const known = map.get(key);
  if (known !== undefined) return known;
  const value = create();
  map.set(key, value);
  return value;
}

/** Keeps the first of the items whose keys are equal as JSON. */
export function distinctBy<T>(items: readonly T[], keyOf: (item: T) => unknown = (item) => item): T[] {
  const keys = new Set<string>();
  return items.filter((item) => keys.size < keys.add(JSON.stringify(keyOf(item))).size);
}

/** The first of the items with the greatest measure. */
export const maxBy = <Item>(items: readonly Item[], measure: (item: Item) => number): Item | undefined =>
  items.reduce((most, item) => (measure(item) > measure(most!) ? item : most), items[0]);

/** The number of items at the beginning of a sorted list for which a condition holds, by binary search. */
export function countWhile<Item>(sorted: ArrayLike<Item>, holds: (item: Item) => boolean): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (holds(sorted[middle]!)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The greater of the two middle values, if their number is even. 0 without any. */
export const upperMedian = (values: readonly number[]): number =>
  values.toSorted((left, right) => left - right)[values.length >> 1] ?? 0;
