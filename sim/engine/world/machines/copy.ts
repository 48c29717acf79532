/** Copies of what a program logs or reports. */

/**
 * Copies plain objects, lists, maps and sets, which their program may go on changing. A cycle is cut off with `…`.
 * @param around the objects that contain the value
 */
export function deepCopyOf(value: unknown, around: readonly object[] = []): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (around.includes(value)) return '…';
  const copyOf = (part: unknown) => deepCopyOf(part, [...around, value]);
  if (Array.isArray(value)) return value.map(copyOf);
  if (value instanceof Set) return new Set(Array.from(value, copyOf));
  if (value instanceof Map) return new Map(Array.from(value, ([key, part]) => [key, copyOf(part)]));
  if (!isPlain(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, copyOf(part)]));
}

/** Also true for an object of another realm. */
function isPlain(value: object): boolean {
  const prototype = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}
