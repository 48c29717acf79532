/** The software on the real machine, which programs may read but not change. It stays as it was when a run first looked at it. */

import {
  closeSync,
  lstatSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  readSync,
  type Stats,
} from 'node:fs';
import { getOrCreate } from '../../../check/collections.ts';
import { unlessFailed } from '../../../check/plain.ts';
import { type FilesRead, hashOfContent, kindOfFile, noteRead } from '../../../platform/files-read.ts';
import { type ErrorName, fail } from '../abi/errors.ts';
import { S_IFDIR } from '../abi/flags.ts';
import { noBytes } from '../abi/structs.ts';
import { statusWith } from '../descriptors/open-file.ts';
import { type FileNode, ReadOnlyFile } from './node.ts';

/** A real file or folder, and the path at which programs see it. */
export interface SoftwareMount {
  readonly path: string;
  readonly realPath: string;
  /** How what programs read there is noted; see `FilesRead`. Absent if the hash of the program covers it already. */
  readonly origin?: 'project' | 'installed';
}

/** Larger files are read anew each time. */
const keptBytesMax = 4 << 20;

/** What is known about a real path. */
class RealFile {
  readonly realPath: string;
  readonly stats: Stats | undefined;
  #content: Buffer | undefined;
  #names: readonly string[] | undefined;
  readonly #origin: SoftwareMount['origin'];

  constructor(realPath: string, origin: SoftwareMount['origin']) {
    this.realPath = realPath;
    this.#origin = origin;
    this.stats = really(() => lstatSync(realPath, { throwIfNoEntry: false }));
  }

  noteLookedUp(): void {
    // For a path of the project, a link would later be compared with what it leads to.
    if (this.#origin === 'installed' || !this.stats?.isSymbolicLink())
      this.#note('lookups', () => kindOfFile(this.realPath, this.stats));
  }

  get names(): readonly string[] {
    const names = this.#names ?? really(() => readdirSync(this.realPath).sort());
    this.#note('listings', () => hashOfContent(names));
    this.#names = names;
    return names;
  }

  noteOpened(): void {
    if (!this.stats!.isFile()) return;
    this.#note('contents', () => unlessFailed(() => hashOfContent(readFileSync(this.realPath))) ?? 'nothing');
  }

  #note(aspect: keyof FilesRead, seen: () => string): void {
    if (this.#origin !== undefined) noteRead(aspect, this.realPath, this.#origin, seen);
  }

  read(offset: number, length: number): Buffer {
    const { size } = this.stats!;
    if (offset >= size) return noBytes;
    if (size <= keptBytesMax) this.#content ??= really(() => readFileSync(this.realPath));
    if (this.#content !== undefined) return this.#content.subarray(offset, offset + length);
    return really(() => readPart(this.realPath, offset, Math.min(length, size - offset)));
  }
}

/** Reads up to `length` bytes of a real file. */
export function readPart(realPath: string, offset: number, length: number): Buffer {
  const [bytes, fd] = [Buffer.allocUnsafe(length), openSync(realPath, 'r')];
  try {
    return bytes.subarray(0, readSync(fd, bytes, 0, length, offset));
  } finally {
    closeSync(fd);
  }
}

function really<T>(task: () => T): T {
  try {
    return task();
  } catch (error) {
    return fail((error as { code: ErrorName }).code);
  }
}

/** One for each loaded program. All of its machines and runs share it. */
export class InstalledSoftware {
  /** The longest paths first. */
  readonly mounts: readonly SoftwareMount[];
  readonly #files = new Map<string, RealFile>();

  constructor(mounts: readonly SoftwareMount[]) {
    this.mounts = mounts.toSorted((left, right) => right.path.length - left.path.length);
  }

  /** Undefined if the path belongs to no mount. */
  realPathOf(path: string): string | undefined {
    const mount = this.#mountOf(path);
    return mount && mount.realPath + path.slice(mount.path.length);
  }

  #mountOf(path: string): SoftwareMount | undefined {
    return this.mounts.find(({ path: at }) => path.startsWith(at) && (path[at.length] ?? '/') === '/');
  }

  /** @param numberOf gives each real file an inode number that does not depend on the real disk */
  nodeAt(path: string, realPath: string, numberOf: (realPath: string) => number): FileNode | undefined {
    const real = getOrCreate(
      this.#files,
      realPath,
      () => new RealFile(realPath, this.#mountOf(path)?.origin),
    );
    real.noteLookedUp();
    const { stats } = real;
    if (stats === undefined || !(stats.isFile() || stats.isDirectory() || stats.isSymbolicLink()))
      return undefined;
    // A run must not depend on who starts it, and root could read secrets here.
    if (path.startsWith('/etc/') && (stats.mode & 0o004) === 0) return undefined;
    const mode = (stats.mode & ~0o7777) | (stats.mode & 0o100 ? 0o755 : 0o644);
    // Python and Java compare this time with the one in their caches.
    const ms = stats.isFile() ? 1000 * Math.floor(stats.mtimeMs / 1000) : 0;
    const size = mode & S_IFDIR ? 4096 : stats.size;
    const node: FileNode = {
      path,
      mode,
      status: () =>
        statusWith({
          device: 2,
          inode: numberOf(realPath),
          mode,
          owner: 0,
          size,
          accessedMs: ms,
          modifiedMs: ms,
          changedMs: ms,
        }),
      target: () => really(() => readlinkSync(realPath)),
      names: () => real.names,
      open(flags) {
        real.noteOpened();
        return new ReadOnlyFile(node, flags, (offset, length) => real.read(offset, length), realPath);
      },
    };
    return node;
  }
}
