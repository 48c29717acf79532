/** Replaces the strings in plain data. */

/** The same data with all its strings and keys replaced. Parts in which nothing changes are not copied. */
export function withTexts<T>(
  data: T,
  replace: (text: string) => unknown,
  { key = replace, number }: { readonly key?: typeof replace; number?(value: number): unknown } = {},
): T {
  const changed = new Map<object, object>();
  const open = new Set<object>();
  const convert = (value: unknown): unknown => {
    if (typeof value === 'string') return replace(value);
    if (number !== undefined && typeof value === 'number') return number(value);
    if (typeof value !== 'object' || value === null) return value;
    const known = changed.get(value);
    if (known !== undefined) return known;
    // What a test has thrown may contain itself.
    if (open.has(value)) return value;
    open.add(value);
    const result = Array.isArray(value) ? listOf(value, convert) : fieldsOf(value, convert, key);
    open.delete(value);
    // The reports compare operations by identity.
    if (result !== value) changed.set(value, result);
    return result;
  };
  // `convert` returns data of the same shape.
  return convert(data) as T;
}

type Convert = (value: unknown) => unknown;

function listOf(list: readonly unknown[], convert: Convert): readonly unknown[] {
  let result: unknown[] | undefined;
  for (const [index, value] of list.entries()) {
    const shown = convert(value);
    if (shown === value) continue;
    result ??= [...list];
    result[index] = shown;
  }
  return result ?? list;
}

function fieldsOf(value: object, convert: Convert, convertKey: (key: string) => unknown): object {
  // Bytes, maps and dates contain no text that is printed as it is.
  if (Object.getPrototypeOf(value) !== Object.prototype) return value;
  let isSame = true;
  const fields: [string, unknown][] = [];
  for (const [key, field] of Object.entries(value)) {
    const [name, shown] = [convertKey(key) as string, convert(field)];
    if (name !== key || shown !== field) isSame = false;
    fields.push([name, shown]);
  }
  return isSame ? value : Object.fromEntries(fields);
}
