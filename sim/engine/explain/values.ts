import { isMap, isObject } from '../../check/plain.ts';
import type { StateDifference } from './steps.ts';

/** Like JSON, but also for what a log event may contain, such as the instance of a class with a cycle. */
export function textOf(value: unknown): string {
  try {
    return JSON.stringify(value, (_, part) => (typeof part === 'bigint' ? String(part) : part)) ?? '';
  } catch {
    return '…';
  }
}

/** Log events may contain live objects, with cycles. */
const depthMax = 8;

/** Calls `visit` for everything that is not nested, with the name of the closest field around it. */
export function eachLeaf(
  value: unknown,
  visit: (field: string, leaf: unknown) => void,
  field = '',
  depth = 0,
): void {
  if (!isObject(value)) visit(field, value);
  else if (depth === depthMax || ArrayBuffer.isView(value)) return;
  else if (Array.isArray(value)) for (const entry of value) eachLeaf(entry, visit, field, depth + 1);
  else for (const [name, part] of Object.entries(value)) eachLeaf(part, visit, name, depth + 1);
}

export function leavesOf(value: unknown): unknown[] {
  const leaves: unknown[] = [];
  eachLeaf(value, (_, leaf) => leaves.push(leaf));
  return leaves;
}

/** The smallest parts in which two values differ. The order of the entries of a list is ignored, but not how often each occurs. */
export function differencesOf(from: unknown, to: unknown, path = ''): StateDifference[] {
  if (from === to) return [];
  if (isMap(from) && isMap(to)) {
    return Object.keys({ ...from, ...to }).flatMap((name): StateDifference[] => {
      if (!(name in to) && path !== '') return [{ type: 'removed', path, entry: { [name]: from[name] } }];
      return differencesOf(from[name], to[name], path === '' ? name : `${path}.${name}`);
    });
  }
  if (Array.isArray(from) && Array.isArray(to)) {
    // Recorded states share their unchanged entries, so the beginning of a long log can be skipped without reading it.
    let shared = 0;
    while (shared < Math.min(from.length, to.length) && from[shared] === to[shared]) shared += 1;
    return differencesOfLists(from.slice(shared), to.slice(shared), path);
  }
  return [{ type: 'set', path, ...(from !== undefined && { from }), to: to ?? null }];
}

function differencesOfLists(from: unknown[], to: unknown[], path: string): StateDifference[] {
  const without = (list: unknown[], other: unknown[]) => {
    const unmatched = Map.groupBy(other, textOf);
    return list.filter((entry) => !unmatched.get(textOf(entry))?.splice(-1).length);
  };
  // The first part of an entry is usually its name. An entry that keeps its name has changed rather than been replaced.
  const nameOf = (entry: unknown) => (isObject(entry) ? Object.values(entry)[0] : undefined);
  const removed = without(from, to);
  const changes = without(to, from).flatMap((entry): StateDifference[] => {
    const name = nameOf(entry);
    const at = typeof name === 'string' ? removed.findIndex((other) => nameOf(other) === name) : -1;
    if (at < 0) return [{ type: 'added', path, entry }];
    const [before] = removed.splice(at, 1);
    if (isMap(entry)) return differencesOf(before, entry, `${path}.${name}`);
    return [{ type: 'set', path, from: before, to: entry }];
  });
  return [...changes, ...removed.map((entry): StateDifference => ({ type: 'removed', path, entry }))];
}

/** Whether a value has nothing in it but zeros, empty texts, false and null. */
export const isBlank = (value: unknown): boolean => leavesOf(value).every((leaf) => !leaf);
