/** What a file system knows about a file besides its names and its content. */
import { constants } from 'node:fs';
import type { StoredFiles } from '../../../engine/world/disk/disk.ts';
import type { StoredFile } from '../../../engine/world/disk/stored-file.ts';

const { S_IFDIR, S_IFLNK, S_IFMT, S_IFREG } = constants;

/** When the files of a project were written, unless that is less than a month before the run begins. */
const usuallyInstalledMs = Date.UTC(2025, 11, 1);
const monthMs = 31 * 86_400_000;

/** As inotify tells it. `name` is that of an entry of the folder, or undefined for the watched file itself. */
export type WatchListener = (event: 'rename' | 'change', name: string | undefined) => void;

/**
 * A file and its attributes, which survive a power loss as long as the file has a name. Times are by the clock of the
 * machine.
 */
export class Inode {
  readonly number: number;
  readonly file: StoredFile;
  /** Type and permissions, as in `stat`. */
  mode: number;
  uid = 0;
  gid = 0;
  accessedMs: number;
  changedMs: number;
  bornMs: number;
  readonly #installedMs: number;
  /** Where a symbolic link points. */
  target = '';
  /** Whether the file has ever had a second name. */
  isLinked = false;
  readonly listeners = new Set<WatchListener>();

  constructor(number: number, file: StoredFile, mode: number, installedMs = usuallyInstalledMs) {
    this.number = number;
    this.file = file;
    this.mode = mode;
    this.accessedMs = this.changedMs = this.bornMs = this.#installedMs = installedMs;
  }

  /** Kept with the content, so that undoing a change restores both. */
  get modifiedMs(): number {
    return this.file.modifiedMs ?? this.#installedMs;
  }

  set modifiedMs(ms: number) {
    this.file.modifiedMs = ms;
  }

  get isFolder(): boolean {
    return (this.mode & S_IFMT) === S_IFDIR;
  }

  get isSymbolicLink(): boolean {
    return (this.mode & S_IFMT) === S_IFLNK;
  }

  get size(): number {
    if (this.isFolder) return blockBytes;
    return this.isSymbolicLink ? Buffer.byteLength(this.target) : this.file.current.length;
  }

  notify(...event: Parameters<WatchListener>): void {
    for (const listener of this.listeners) listener(...event);
  }
}

export const blockBytes = 4096;

/** What the processes on one disk share, also across restarts. */
export class InodeTable {
  static readonly #tables = new WeakMap<StoredFiles, InodeTable>();
  /** The paths that were already looked up in the project. A file that a program has removed must not be copied again. */
  readonly consulted = new Set(['/']);
  readonly #inodes = new WeakMap<StoredFile, Inode>();
  #last = 1;
  #installedMs = usuallyInstalledMs;

  /** @param startMs when the run begins */
  static of(files: StoredFiles, startMs: number): InodeTable {
    const table = InodeTable.#tables.get(files) ?? new InodeTable();
    InodeTable.#tables.set(files, table);
    table.#installedMs = Math.min(usuallyInstalledMs, startMs - monthMs);
    return table;
  }

  /** Lets the files of the project be copied again. */
  forgetConsulted(): void {
    this.consulted.clear();
    this.consulted.add('/');
  }

  /** @param isFolder whether a file that has no inode yet gets the inode of a folder */
  get(file: StoredFile, isFolder: boolean): Inode {
    let inode = this.#inodes.get(file);
    if (inode === undefined) {
      this.#last += 1;
      inode = new Inode(this.#last, file, isFolder ? S_IFDIR | 0o755 : S_IFREG | 0o644, this.#installedMs);
      this.#inodes.set(file, inode);
    }
    return inode;
  }
}

/** The eighteen numbers from which Node makes a `Stats` object. */
export function statFields(inode: Inode, links: number): number[] {
  const { mode, uid, gid, number, size } = inode;
  const blocks = inode.isSymbolicLink ? 0 : Math.ceil(size / blockBytes) * (blockBytes / 512);
  const times = [inode.accessedMs, inode.modifiedMs, inode.changedMs, inode.bornMs].flatMap((ms) => {
    const seconds = Math.floor(ms / 1000);
    return [seconds, Math.round((ms - seconds * 1000) * 1000) * 1000];
  });
  const device = 2049;
  return [device, mode, links, uid, gid, 0, blockBytes, number, size, blocks, ...times];
}
