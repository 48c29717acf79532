/** The parts of answers, and how they are named. */
import { withoutVolatileParts } from './shapes.ts';

/** The name of an operation, followed by the fields that lead to a part of its output. `*` is any element of a list. */
export type FieldPath = readonly string[];

export const keyOf = (path: FieldPath): string => path.join('\0');

export type Fields = Readonly<Record<string, unknown>>;

export const isMap = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/**
 * Whether keys are ids, so that their map is really a list.
 * @param given the texts that clients have chosen
 */
export const areIds = (keys: readonly string[], given: ReadonlySet<string>): boolean =>
  keys.length > 0 &&
  keys.every((key) => (/^\d+$/.test(key) || withoutVolatileParts(key) !== key) && !given.has(key));

/** A value that has no parts. */
export interface Leaf {
  readonly path: FieldPath;
  readonly value: unknown;
  /** The innermost map that contains it. */
  readonly owner: unknown;
}

export function leavesOf(
  value: unknown,
  path: FieldPath,
  given: ReadonlySet<string>,
  owner?: unknown,
): Leaf[] {
  if (typeof value !== 'object' || value === null) return [{ path, value, owner }];
  const isList = Array.isArray(value) || areIds(Object.keys(value), given);
  return Object.entries(value).flatMap(([key, part]) =>
    leavesOf(part, [...path, isList ? '*' : key], given, isList ? owner : value),
  );
}

/** All texts and numbers in a value, as text. */
export function scalarsIn(value: unknown, type?: 'string'): string[] {
  if (typeof value === 'object' && value !== null)
    return Object.values(value).flatMap((part) => scalarsIn(part, type));
  return typeof value === 'string' || (typeof value === 'number' && type === undefined)
    ? [String(value)]
    : [];
}
