/** Copies of what a program logs or reports. */

/**
 * Copies a value that its program may go on changing. Lists, maps, sets and bytes keep their types. An instance of any other class
 * becomes plain data: its items, what its `toJSON` returns, or else its own fields. A cycle is cut off with `…`.
 * @param copies those of the objects that were met so far, so that a shared one is copied only once
 */
export function deepCopyOf(value: unknown, copies?: Map<object, unknown>): unknown {
  if (typeof value !== 'object' || value === null) return value;
  const known = copies ?? new Map<object, unknown>();
  if (!known.has(value)) {
    known.set(value, '…');
    known.set(
      value,
      rebuilt(value, (part) => deepCopyOf(part, known)),
    );
  }
  return known.get(value);
}

/** An object of the same shape, with copies of its parts. It may come from another realm, where `instanceof` fails. */
function rebuilt(value: object, copyOf: (part: unknown) => unknown): unknown {
  if (Array.isArray(value)) return value.map(copyOf);
  // Reading an iterator would use it up.
  if (Symbol.iterator in value && !('next' in value)) {
    // The `slice` of a Buffer shares its memory.
    if (ArrayBuffer.isView(value)) return Uint8Array.prototype.slice.call(value);
    const items = Array.from(value as Iterable<unknown>, copyOf);
    if (Object.prototype.toString.call(value) === '[object Map]')
      return new Map(items as [unknown, unknown][]);
    return 'size' in value ? new Set(items) : items;
  }
  if ('toJSON' in value && typeof value.toJSON === 'function') return copyOf(value.toJSON());
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, copyOf(part)]));
}
