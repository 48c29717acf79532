/** The real files that simulated programs have read. They decide a run as much as its code does, so they count as part of the program. */
import { createHash } from 'node:crypto';
import { lstatSync, readdirSync, readFileSync, readlinkSync, type Stats, statSync } from 'node:fs';
import { isAbsolute, resolve } from 'node:path';
import { isOwnOutput, withoutOwnOutput } from './own-output.ts';
import { relativePath } from './paths.ts';

const aspects = ['contents', 'listings', 'lookups'] as const;

/**
 * What programs have seen, by path. A path in the project is relative to the folder of the scenario, and that of installed software is absolute.
 * - `contents`: a hash of each file that was opened
 * - `listings`: a hash of the names in each folder that was listed
 * - `lookups`: `file`, `folder`, `nothing` or the target of a link, for each path that was looked up
 */
export type FilesRead = Readonly<Record<Aspect, Readonly<Record<string, string>>>>;
type Aspect = (typeof aspects)[number];

export const hashOfContent = (content: Uint8Array | readonly string[]): string =>
  createHash('sha256')
    .update(content instanceof Uint8Array ? content : content.toSorted().join('/'))
    .digest('hex')
    .slice(0, 16);

/** What a lookup finds, as `FilesRead` has it. */
export function kindOfFile(path: string, stats: Stats | undefined): string {
  if (stats?.isSymbolicLink()) return `link to ${readlinkSync(path)}`;
  return stats?.isFile() ? 'file' : stats?.isDirectory() ? 'folder' : 'nothing';
}

/** Collects what several runs have read. */
export class FileLog {
  readonly #files: Record<Aspect, Record<string, string>> = { contents: {}, listings: {}, lookups: {} };

  /** Undefined if nothing was read. */
  get files(): FilesRead | undefined {
    const sorted = aspects.map((aspect) =>
      Object.entries(this.#files[aspect]).sort(([left], [right]) => (left < right ? -1 : 1)),
    );
    if (sorted.every(({ length }) => length === 0)) return undefined;
    return Object.fromEntries(
      aspects.map((aspect, at) => [aspect, Object.fromEntries(sorted[at]!)]),
    ) as FilesRead;
  }

  note(aspect: Aspect, path: string, seen: string): void {
    this.#files[aspect][path] = seen;
  }

  add(files: FilesRead | undefined): void {
    for (const aspect of aspects) Object.assign(this.#files[aspect], files?.[aspect]);
  }

  /** The paths that are in both, and differ. */
  conflictsWith(files: FilesRead | undefined): string[] {
    return differing(files, (aspect, path) => this.#files[aspect][path]);
  }
}

function differing(
  files: FilesRead | undefined,
  other: (aspect: Aspect, path: string) => string | undefined,
): string[] {
  const paths = aspects.flatMap((aspect) =>
    Object.entries(files?.[aspect] ?? {}).flatMap(([path, seen]) =>
      (other(aspect, path) ?? seen) === seen ? [] : aspect === 'listings' ? `${path || '.'}/` : path,
    ),
  );
  return [...new Set(paths)];
}

/**
 * The paths at which programs would now see something else. That of a listing ends with a slash.
 * @param folder the folder of the scenario
 */
export const changedFiles = (files: FilesRead | undefined, folder: string): string[] =>
  differing(files, (aspect, path) => {
    const real = resolve(folder, path);
    // In the project, programs see what a link leads to.
    const isInstalled = isAbsolute(path);
    if (!isInstalled && path !== '' && isOwnOutput(real)) return 'nothing';
    try {
      if (aspect === 'lookups') return kindOfFile(real, isInstalled ? lstatSync(real) : statSync(real));
      if (aspect === 'contents') return hashOfContent(readFileSync(real));
      return hashOfContent(isInstalled ? readdirSync(real) : withoutOwnOutput(real, readdirSync(real)));
    } catch {
      return 'nothing';
    }
  });

let ofThread: { readonly log: FileLog; readonly folder: string } | undefined;

/** From now on, notes what the programs of this thread read in a new log. @param folder the folder of their scenario */
export function startFileLog(folder: string): FileLog {
  ofThread = { log: new FileLog(), folder };
  return ofThread.log;
}

/** Does nothing unless this thread has a log. @param seen is only called then */
export function noteRead(
  aspect: Aspect,
  realPath: string,
  origin: 'project' | 'installed',
  seen: () => string,
): void {
  ofThread?.log.note(
    aspect,
    origin === 'project' ? relativePath(ofThread.folder, realPath) : realPath,
    seen(),
  );
}

/** `rules.py and 2 more`, for paths that differ. */
export function pathsText([first = '', ...others]: readonly string[]): string {
  const text = first.endsWith('/') ? `the names in ${first}` : first;
  return others.length === 0 ? text : `${text} and ${others.length} more`;
}
