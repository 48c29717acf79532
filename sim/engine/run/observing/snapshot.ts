/** Copies of the state that a machine exposes. A recorded run takes one after every turn, although a turn changes very little of it. */

import { isMap, isObject } from '../../../check/plain.ts';
import { jsonFormOf, toJson } from './exposed.ts';

type Fields = Readonly<Record<string, unknown>>;

/**
 * A copy of a live value that equals `JSON.parse(toJson(value))`, or undefined if JSON leaves the value out.
 * @param previous an earlier snapshot. It is returned if nothing has changed, and otherwise its unchanged parts are reused, so a snapshot
 * must never be modified
 */
export function snapshotOf(value: unknown, previous: unknown): unknown {
  if (value === previous) return previous;
  if (typeof value === 'function') return undefined;
  if (typeof value === 'string') return value;
  if (isObject(value) && isObject(previous) && typeof value.toJSON !== 'function') {
    const form = jsonFormOf(value);
    if (Array.isArray(form) && Array.isArray(previous)) return snapshotOfList(form, previous);
    if (isMap(form) && isMap(previous)) return snapshotOfFields(form, previous);
  }
  const json = toJson(value);
  if (json === undefined) return undefined;
  return isObject(previous) && json === JSON.stringify(previous) ? previous : JSON.parse(json);
}

function snapshotOfList(list: readonly unknown[], previous: readonly unknown[]): readonly unknown[] {
  let changed = list.length === previous.length ? undefined : previous.slice(0, list.length);
  for (let at = 0; at < list.length; at += 1) {
    const entry = snapshotOf(list[at], previous[at]) ?? null;
    if (entry === previous[at]) continue;
    changed ??= [...previous];
    changed[at] = entry;
  }
  return changed ?? previous;
}

function snapshotOfFields(fields: Fields, previous: Fields): Fields {
  const previousNames = Object.keys(previous);
  let unchanged = 0;
  /** The fields from the first one that has changed or moved. */
  const rest: [string, unknown][] = [];
  for (const name of Object.keys(fields)) {
    const isInPlace = rest.length === 0 && name === previousNames[unchanged];
    const before = isInPlace || Object.hasOwn(previous, name) ? previous[name] : undefined;
    const field = snapshotOf(fields[name], before);
    if (isInPlace && field === before) unchanged += 1;
    else if (field !== undefined) rest.push([name, field]);
  }
  if (rest.length === 0 && unchanged === previousNames.length) return previous;
  return Object.fromEntries([...Object.entries(previous).slice(0, unchanged), ...rest]);
}
