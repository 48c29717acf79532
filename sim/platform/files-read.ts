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

/** What single runs have read, by `runKeyOf`. That includes the runs without faults on whose measurements they build. */
export type FilesByRun = Readonly<Record<string, FilesRead>>;

interface Run {
  readonly seed: string;
  readonly fingerprint: string;
}

export const runKeyOf = ({ seed, fingerprint }: Run): string => `${seed} ${fingerprint}`;

/** Collects what several runs have read. */
export class FileLog {
  readonly #byRun: Record<string, FilesRead> = {};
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

  /** Adds what a job has read. */
  addResult({
    filesRead,
    filesByRun,
  }: {
    readonly filesRead?: FilesRead;
    readonly filesByRun?: FilesByRun;
  } = {}): void {
    this.add(filesRead);
    Object.assign(this.#byRun, filesByRun);
  }

  /** What these runs have read. If that is unknown for one of them, as for a run that hung, it is what all runs have read. */
  filesOf(runs: readonly Run[]): FilesRead | undefined {
    const log = new FileLog();
    for (const run of runs) log.add(this.#byRun[runKeyOf(run)] ?? this.files);
    return log.files;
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

/** What the programs of a thread read. They see each path as it was when the first of them asked for it. */
interface ThreadReads {
  readonly folder: string;
  readonly all: FileLog;
  /** What the logs say, by real path. */
  readonly known: Record<Aspect, Map<string, readonly [path: string, seen: string]>>;
  ofRun?: FileLog | undefined;
}

let ofThread: ThreadReads | undefined;

/** From now on, notes what the programs of this thread read in a new log. @param folder the folder of their scenario */
export function startFileLog(folder: string): FileLog {
  const known = { contents: new Map(), listings: new Map(), lookups: new Map() };
  ofThread = { folder, all: new FileLog(), known };
  return ofThread.all;
}

/** Performs a run, and also returns what it has read. That is nothing unless this thread has a log. */
export async function collectingReads<T>(run: () => Promise<T>): Promise<[T, FileLog]> {
  const [thread, log] = [ofThread, new FileLog()];
  if (thread !== undefined) thread.ofRun = log;
  return [await run(), log];
}

/** To be called when the current run builds on an earlier one, which has read these files. */
export const inheritReads = (files: FilesRead | undefined): void => ofThread?.ofRun?.add(files);

/**
 * Must be called for every read, even if a cache answers it. Does nothing unless this thread has a log.
 * @param seen is only called the first time
 */
export function noteRead(
  aspect: Aspect,
  realPath: string,
  origin: 'project' | 'installed',
  seen: () => string,
): void {
  if (ofThread === undefined) return;
  const { folder, all, known, ofRun } = ofThread;
  let entry = known[aspect].get(realPath);
  if (entry === undefined) {
    entry = [origin === 'project' ? relativePath(folder, realPath) : realPath, seen()];
    known[aspect].set(realPath, entry);
    all.note(aspect, ...entry);
  }
  ofRun?.note(aspect, ...entry);
}

/** `rules.py and 2 more`, for paths that differ. */
export function pathsText([first = '', ...others]: readonly string[]): string {
  const text = first.endsWith('/') ? `the names in ${first}` : first;
  return others.length === 0 ? text : `${text} and ${others.length} more`;
}
