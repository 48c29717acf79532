/** Copies of exposed values, which are live objects that their program goes on changing. */
import { canonical, idOf, isObject } from '../../plain.ts';

/** Plain data, with maps as objects, sets as sorted lists and bytes as lists. Functions and undefined fields are left out. */
export function snapshotOf(value: unknown): unknown {
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  if (!isObject(value)) return typeof value === 'function' ? undefined : value;
  if (Array.isArray(value) || value instanceof Uint8Array) return Array.from(value, snapshotOf);
  if (value instanceof Set) {
    return [...value].map(snapshotOf).sort((left, right) => (canonical(left) < canonical(right) ? -1 : 1));
  }
  const entries = value instanceof Map ? [...value] : Object.entries(value);
  const copies = entries.map(([key, part]) => [idOf(key), snapshotOf(part)]);
  return Object.fromEntries(copies.filter(([, part]) => part !== undefined));
}

/** Whether a value still equals a snapshot. For plain data that does, nothing is copied. */
export const matches = (value: unknown, snapshot: unknown): boolean =>
  isEqual(value, snapshot) || isEqual(snapshotOf(value), snapshot);

function isEqual(value: unknown, snapshot: unknown): boolean {
  if (!isObject(value) || !isObject(snapshot)) return value === snapshot || Object.is(value, snapshot);
  if (value instanceof Map || value instanceof Set) return false;
  if (Array.isArray(value) || Array.isArray(snapshot)) {
    if (!Array.isArray(value) || !Array.isArray(snapshot) || value.length !== snapshot.length) return false;
    return value.every((part, at) => isEqual(part, snapshot[at]));
  }
  let surplus = 0;
  for (const key in value) {
    if (!isEqual(value[key], snapshot[key])) return false;
    if (value[key] !== undefined) surplus += 1;
  }
  for (const _ in snapshot) surplus -= 1;
  return surplus === 0;
}
