/** What a trace keeps of the fields of a log event. */

/**
 * Copies plain objects, lists, maps and sets, which their program may go on changing. A cycle is cut off with `…`.
 * @param around the objects that contain the value
 */
export function loggedCopyOf(value: unknown, around: readonly object[] = []): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (around.includes(value)) return '…';
  const copyOf = (part: unknown) => loggedCopyOf(part, [...around, value]);
  if (Array.isArray(value) || value instanceof Set) return Array.from(value, copyOf);
  if (!(value instanceof Map) && !isPlain(value)) return value;
  const entries = value instanceof Map ? [...value] : Object.entries(value);
  return Object.fromEntries(entries.map(([name, part]) => [String(name), copyOf(part)]));
}

/** Also true for an object of another realm. */
function isPlain(value: object): boolean {
  const prototype = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}
