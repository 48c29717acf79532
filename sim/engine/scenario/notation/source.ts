/**
 * A scenario before it is checked: plain data, and where each part of it was written. The data is a small tree of maps,
 * lists, strings, finite numbers, booleans and null.
 */
import { isMap } from '../../../check/plain.ts';
import { formatPath, type Issue, type Path, type Problem, type ProblemDetails } from '../problem.ts';

/** The deepest nesting of lists and maps. No scenario needs more. */
export const depthMax = 40;
/** The largest number of values. It stops aliases that expand exponentially. */
export const valuesMax = 50_000;

/** A position in a text, from 1. */
export interface Position {
  readonly line: number;
  readonly column: number;
}

/** Where a value and its key were written. */
interface SourceLocation {
  readonly value: Position;
  readonly key?: Position;
}

export type SourceData = null | boolean | number | string | SourceData[] | DataMap;
export interface DataMap {
  [key: string]: SourceData;
}

/** Keys with a special meaning in JavaScript. */
const reservedKeys: ReadonlySet<string> = new Set(['__proto__', 'constructor', 'prototype']);

/** The problem with a key that may not be used; undefined for all others. */
export const reserved = (key: string): ProblemDetails | undefined =>
  reservedKeys.has(key)
    ? { code: 'reserved-key', name: key, message: `"${key}" is not allowed as a key` }
    : undefined;

const pathKey = (path: Path): string => path.join('\u0000');

/** A scenario that has been read but not checked. Parts with problems are missing from the source. */
export interface Draft {
  readonly source: Source;
  readonly problems: readonly Problem[];
}

export class Source {
  readonly file: string;
  root: SourceData;
  #locations = new Map<string, SourceLocation>();
  /** If this source extends another: the base, and this file's own data before merging. */
  #inheritance: { readonly base: Source; readonly ownRoot: SourceData } | undefined;
  #otherFiles: readonly string[] = [];
  /** Values set by `--set`, the latest last. `at` is the topmost part that did not exist before. */
  readonly #overrides: { readonly at: Path; readonly set: Path }[] = [];

  constructor(file: string, root: SourceData = {}) {
    this.file = file;
    this.root = root;
  }

  /** Whether it was read from a text, rather than copied from a value. */
  get isText(): boolean {
    return this.#locations.size > 0;
  }

  /** Its own file, the modules that this imports, and the same for the scenarios that it extends. */
  get files(): string[] {
    return [this.file, ...this.#otherFiles];
  }

  addImports(files: readonly string[]): void {
    this.#otherFiles = [...this.#otherFiles, ...files];
  }

  setLocation(path: Path, location: SourceLocation): void {
    this.#locations.set(pathKey(path), location);
  }

  /** A source with the merged data of this one and its base, which locates each value in the file that has it. */
  over(base: Source, merged: SourceData): Source {
    const source = new Source(this.file, merged);
    source.#locations = this.#locations;
    source.#inheritance = { base, ownRoot: this.root };
    source.#otherFiles = [...this.#otherFiles, ...base.files];
    return source;
  }

  /** Replaces the value at `path`, and creates maps and lists on the way. Returns a message if it cannot. */
  override(path: Path, value: SourceData): string | undefined {
    // A root that is not a map is reported later.
    if (!isMap(this.root)) return undefined;
    let target: SourceData = this.root;
    let created: Path | undefined;
    for (const [depth, step] of path.entries()) {
      const walked = formatPath(path.slice(0, depth));
      if (Array.isArray(target)) {
        if (typeof step !== 'number') return `${walked} is a list, and "${step}" is not an index`;
        if (step > target.length) return `${walked} has no index ${step}`;
      } else if (!isMap(target)) {
        return `${walked} is neither a map nor a list`;
      } else if (typeof step === 'number') {
        return `${walked || 'the scenario'} is a map, and ${step} is not one of its keys`;
      }
      const parent = target as Record<string | number, SourceData>;
      if (depth === path.length - 1) parent[step] = value;
      else if (!Object.hasOwn(parent, step) || parent[step] === null) {
        created ??= path.slice(0, depth + 1);
        parent[step] = typeof path[depth + 1] === 'number' ? [] : {};
      }
      target = parent[step]!;
    }
    this.#overrides.push({ at: created ?? path, set: path });
    return undefined;
  }

  /** Replaces a name that is the value at `path`, or the last key on it. Returns whether that changed anything. */
  rename(path: Path, name: string, spelling: string): boolean {
    const known = nearestValue(this.root, path);
    const [above, step] = [known.slice(0, -1), known.at(-1)];
    if (step === undefined || spelling === name) return false;
    const parent = above.reduce((value, key) => (value as DataMap)[key]!, this.root) as DataMap;
    if (parent[step] === name) {
      parent[step] = spelling;
      return true;
    }
    if (step !== name || Object.hasOwn(parent, spelling)) return false;
    // The keys keep their order.
    for (const [key, value] of Object.entries(parent)) {
      delete parent[key];
      parent[key === name ? spelling : key] = value;
    }
    const [from, to] = [pathKey(known), pathKey([...above, spelling])];
    for (const [key, location] of [...this.#locations])
      if (key === from || key.startsWith(pathKey([...known, ''])))
        this.#locations.set(to + key.slice(from.length), location);
    return true;
  }

  /** Finds the location of an issue: a line, a value from `--set`, or a path. */
  locate(issue: Issue): Problem {
    const { path, at, ...details } = issue;
    const known = nearestValue(this.root, path);
    const override = this.#overrides.findLast(({ at: top }) =>
      top.every((step, index) => known[index] === step),
    );
    if (override !== undefined) {
      const [set, place] = [formatPath(override.set), formatPath(known)];
      return { file: `--set ${set}`, ...(place !== set && { path: place }), ...details };
    }
    if (this.#inheritance && nearestValue(this.#inheritance.ownRoot, known).length < known.length) {
      const inherited = `inherited by ${this.file}`;
      const hint = details.hint === undefined ? inherited : `${details.hint}; ${inherited}`;
      return { ...this.#inheritance.base.locate(issue), hint };
    }
    for (let length = known.length; length >= 0; length--) {
      const location = this.#locations.get(pathKey(known.slice(0, length)));
      if (location === undefined) continue;
      const isKey = at === 'key' && length === path.length;
      return { file: this.file, ...((isKey && location.key) || location.value), ...details };
    }
    return { file: this.file, ...(known.length > 0 && { path: formatPath(known) }), ...details };
  }
}

/** The longest part of `path` that leads to a value. */
function nearestValue(root: SourceData, path: Path): Path {
  let value: unknown = root;
  for (const [depth, step] of path.entries()) {
    if (typeof value !== 'object' || value === null || !Object.hasOwn(value, step))
      return path.slice(0, depth);
    value = (value as Record<string | number, unknown>)[step];
  }
  return path;
}

/** Copies a value that a module exports as plain data, and reports everything that is not. */
export function readValue(value: unknown, file: string): Draft {
  const source = new Source(file);
  const problems: Problem[] = [];
  // The rejected parts are not copied, so `Source.locate` could not find their paths.
  const report = (details: ProblemDetails, path: Path = []): void => {
    problems.push({ file, ...(path.length > 0 && { path: formatPath(path) }), ...details });
  };
  let count = 0;
  const copy = (part: unknown, path: Path): SourceData => {
    count += 1;
    if (count > valuesMax || path.length > depthMax) {
      if (problems.length === 0)
        report({ code: 'too-large', message: 'the value is too large, or contains itself' });
      return null;
    }
    if (part === null || typeof part === 'boolean' || typeof part === 'string') return part;
    if (typeof part === 'number' && Number.isFinite(part)) return part;
    if (Array.isArray(part)) return Array.from(part, (item, index) => copy(item, [...path, index]));
    if (typeof part === 'object') {
      const map: DataMap = {};
      for (const [key, item] of Object.entries(part)) {
        const problem = reserved(key);
        if (problem !== undefined) report(problem, path);
        else if (item !== undefined) map[key] = copy(item, [...path, key]);
      }
      return map;
    }
    const message = `${typeof part === 'number' ? part : `a ${typeof part}`} is not plain data`;
    report({ code: 'invalid-value', expected: [], message }, path);
    return null;
  };
  try {
    source.root = copy(value ?? null, []);
  } catch (error) {
    report({ code: 'unreadable', message: `the value cannot be read: ${String(error)}` });
  }
  return { source, problems };
}
