/** The state that a protocol exposes: as JSON, and the numbers and texts in it. */

const depthDefault = 4;
const textLengthMax = 40;

/** The values in plain objects, with their paths. Lists and maps may be long, so only their sizes are included. */
function* valuesIn(
  view: object,
  depth = depthDefault,
  path = '',
): Generator<readonly [name: string, value: unknown]> {
  for (const [key, value] of Object.entries(view)) {
    const name = `${path}${key}`;
    if (Array.isArray(value)) yield [`${name}.length`, value.length];
    else if (value instanceof Map || value instanceof Set) yield [`${name}.size`, value.size];
    else if (typeof value !== 'object' || value === null) yield [name, value];
    else if (depth > 1) yield* valuesIn(value, depth - 1, `${name}.`);
  }
}

/**
 * The numbers that a protocol exposes, with their paths; true is 1.
 * @param depth 1: without those in nested objects
 */
export const numbersIn = (view: object, depth?: number): (readonly [name: string, value: number])[] =>
  [...valuesIn(view, depth)].flatMap(([name, value]) =>
    typeof value === 'number' || typeof value === 'boolean' ? [[name, Number(value)] as const] : [],
  );

/** The short texts that a protocol exposes, such as the role of a server. */
export const textsIn = (view: object): (readonly [name: string, text: string])[] =>
  [...valuesIn(view)].flatMap(([name, value]) =>
    typeof value === 'string' && value.length <= textLengthMax ? [[name, value] as const] : [],
  );

/** JSON with maps as objects, sets as lists and bytes as hexadecimal. Functions are left out. */
export function toJson(value: object): string;
/** Undefined for what JSON leaves out. */
export function toJson(value: unknown): string | undefined;
export function toJson(value: unknown): string | undefined {
  return JSON.stringify(value, (_, part: unknown) => jsonFormOf(part));
}

/** Converts a big integer, a map, a set or bytes to a type that JSON has. Nested values are not converted. */
export function jsonFormOf(value: unknown): unknown {
  if (typeof value === 'bigint') return String(value);
  if (typeof value !== 'object' || value === null) return value;
  if (value instanceof Map) return Object.fromEntries(value);
  if (value instanceof Set) return [...value];
  if (value instanceof Uint8Array)
    return [...value].map((byte) => byte.toString(16).padStart(2, '0')).join('');
  return value;
}
