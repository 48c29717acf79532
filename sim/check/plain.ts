/** Plain JSON data: comparing it, indexing by it, and showing it. `undefined` counts as `null` throughout. */

export const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;

/** Whether a value is neither an object nor a function. */
export const isPrimitive = (value: unknown): boolean => !isObject(value) && typeof value !== 'function';

/** A value of unknown shape as something whose properties can be read, and must then be checked. A primitive has none. */
export const propertiesOf = (value: unknown): Readonly<Record<string, unknown>> =>
  isPrimitive(value) ? {} : (value as Record<string, unknown>);

/** The value if it is a string, and otherwise undefined. */
export const asString = (value: unknown): string | undefined =>
  typeof value === 'string' ? value : undefined;

export const isMap = (value: unknown): value is Readonly<Record<string, unknown>> =>
  isObject(value) && !Array.isArray(value);

/** Deeper values are taken for cycles. */
const jsonDepthMax = 100;

/** Whether a value is the same after it has been written as JSON. It may come from another realm. */
export function isJson(value: unknown, depth = 0): boolean {
  if (typeof value === 'number') return Number.isFinite(value);
  if (typeof value !== 'object') return typeof value === 'string' || typeof value === 'boolean';
  if (value === null) return true;
  if (depth === jsonDepthMax) return false;
  if (Array.isArray(value)) return value.every((item) => isJson(item, depth + 1));
  const isPlain =
    Object.getPrototypeOf(Object.getPrototypeOf(value) ?? {}) === null ||
    Object.getPrototypeOf(value) === null;
  return isPlain && Object.values(value).every((field) => field === undefined || isJson(field, depth + 1));
}

/** Deep equality; the order of an object's keys does not matter. */
export function same(left: unknown, right: unknown): boolean {
  if (left === right) return true;
  if (left === undefined || left === null) return right === undefined || right === null;
  if (typeof left !== 'object' || typeof right !== 'object' || right === null) return false;
  return canonical(left) === canonical(right);
}

/** JSON with sorted keys: the same text exactly for values that are deeply equal. */
export function canonical(value: unknown): string {
  if (value === undefined || value === null) return 'null';
  if (typeof value !== 'object') return typeof value === 'bigint' ? `${value}` : JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(canonical).join(',')}]`;
  if (Symbol.iterator in value) return canonicalItems(value as Iterable<unknown>);
  const fields = Object.entries(value).sort(([left], [right]) => (left < right ? -1 : 1));
  return `{${fields.map(([key, field]) => `${JSON.stringify(key)}:${canonical(field)}`).join(',')}}`;
}

/** The order of a map or a set does not matter. They may come from another realm, where `instanceof` fails. */
function canonicalItems(collection: Iterable<unknown>): string {
  const items = Array.from(collection, canonical);
  return `[${('size' in collection ? items.sort() : items).join(',')}]`;
}

/** A value as an identifier: a string as it is, anything else as canonical JSON. */
export const idOf = (value: unknown): string => (typeof value === 'string' ? value : canonical(value));

const shownLengthMax = 60;

/** A value for a message: JSON, cut off after 60 characters. */
export function show(value: unknown): string {
  const text = canonical(value);
  return text.length <= shownLengthMax ? text : `${text.slice(0, shownLengthMax - 1)}…`;
}

/** Virtual microseconds as seconds: `7412000` is `7.412s`. */
export function showUs(us: number): string {
  const sign = us < 0 ? '-' : '';
  const whole = Math.floor(Math.abs(us) / 1_000_000);
  const rest = Math.abs(us) % 1_000_000;
  const fraction = rest === 0 ? '' : `.${String(rest).padStart(6, '0').replace(/0+$/, '')}`;
  return `${sign}${whole}${fraction}s`;
}

/** A duration with at most two figures that matter: `50ms`, `1.1s`, `5m`. */
export function roughly(us: number): string {
  const [unit, name] = (
    [
      [3_600e6, 'h'],
      [60e6, 'm'],
      [1e6, 's'],
    ] as const
  ).find(([least]) => us >= least) ?? [1e3, 'ms'];
  return `${Number((us / unit).toPrecision(2))}${name}`;
}

/** The value that a text has as JSON, or else the text itself. */
export function jsonOrText(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

/** `1 operation`, `3 operations`. */
export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

/** What a function returns, or undefined if it throws. */
export function unlessFailed<T>(run: () => T): T | undefined {
  try {
    return run();
  } catch {
    return undefined;
  }
}
