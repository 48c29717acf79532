/** Results that take long to compute, and are the same in every run. */

const entriesMax = 1000;
const results = new Map<string, unknown>();

/** @param key determines the result, so whether it is remembered makes no difference to a run */
export function memoized<T>(key: string, compute: () => T): T {
  const result = results.has(key) ? (results.get(key) as T) : compute();
  results.delete(key);
  results.set(key, result);
  if (results.size > entriesMax) results.delete(results.keys().next().value!);
  return result;
}
