/** The open files of a process. A descriptor refers to an inode, so it follows renames, and survives the last name of its file. */

import type { ImmediateDisk, SyncErrorCursor } from '../../../engine/world/disk/immediate-disk.ts';
import type { ByteRange, StoredFile } from '../../../engine/world/disk/stored-file.ts';
import { fileConstants } from '../system/linux.ts';
import { errno } from './errors.ts';
import { Inode, statFields } from './inodes.ts';
import { type Caller, type ExistingPath, type FileTree, storedName } from './tree.ts';

const { O_APPEND, O_CREAT, O_DIRECTORY, O_DSYNC, O_EXCL, O_NOFOLLOW, O_RDONLY, O_RDWR, O_TRUNC, O_WRONLY } =
  fileConstants;
const { S_IFCHR, S_IFIFO, S_IFREG } = fileConstants;
/** The bits that say whether a file is read or written. */
const accessMode = 3;

/** Files are kept in memory, except for the parts that were never written. */
const fileBytesMax = 2 ** 40;

/** A file without content of its own, such as the standard output. */
interface Device {
  /** A device without this method is always at the end of its input. */
  read?(length: number): Uint8Array;
  write?(bytes: Uint8Array): void;
}

/** By path. The standard streams are `/dev/stdin`, `/dev/stdout` and `/dev/stderr`. */
export type Devices = Readonly<Record<string, Device>>;

const standardStreams = ['/dev/stdin', '/dev/stdout', '/dev/stderr'];

interface OpenFile extends SyncErrorCursor {
  readonly inode: Inode;
  /** The path at which the file was last seen. Empty if the file has no name. */
  path: string;
  readonly flags: number;
  position: number;
  readonly device?: Device;
}

/** The content of a device. Only these numbers are ever read. */
const noContent = { current: { length: 0 }, syncFailures: 0 } as StoredFile;

/** The inode of a device. */
export const deviceAt = (path: string): Inode =>
  new Inode(1, noContent, (standardStreams.includes(path) ? S_IFIFO : S_IFCHR) | 0o666);

/** The table of open files of one process. All methods throw `Errno`, or `DiskError` if a fault hits. */
export class Descriptors {
  readonly #tree: FileTree;
  readonly #disk: ImmediateDisk;
  readonly #devices: Devices;
  readonly #caller: Caller;
  readonly #open = new Map<number, OpenFile>();

  constructor(tree: FileTree, disk: ImmediateDisk, devices: Devices, caller: Caller) {
    this.#tree = tree;
    this.#disk = disk;
    this.#devices = devices;
    this.#caller = caller;
    for (const path of standardStreams) this.open(path, O_RDWR, 0);
  }

  isDevice(path: string): boolean {
    return Object.hasOwn(this.#devices, path);
  }

  /** Opens a file, and returns the lowest descriptor that is free. */
  open(path: string, flags: number, permissions: number): number {
    const opened = this.isDevice(path)
      ? { inode: deviceAt(path), path: '', device: this.#devices[path]! }
      : this.#find(path, flags, permissions);
    return this.add(opened, flags);
  }

  /** Like `open`, for a file that has been found already, or has no name. */
  add(opened: Pick<OpenFile, 'inode' | 'path' | 'device'>, flags: number): number {
    this.#tree.noteOpened(opened.inode);
    let fd = 0;
    while (this.#open.has(fd)) fd += 1;
    this.#open.set(fd, { ...opened, flags, position: 0, syncFailuresSeen: opened.inode.file.syncFailures });
    return fd;
  }

  close(fd: number): void {
    if (!this.#open.delete(fd)) throw errno('EBADF');
  }

  /** The file, with the path that it has now: an empty one if it has none. */
  entry(fd: number): OpenFile {
    const open = this.#open.get(fd);
    if (open === undefined) throw errno('EBADF');
    if (open.path !== '') open.path = this.#tree.locate(open.inode, open.path)?.path ?? '';
    return open;
  }

  /** Where an open file was last seen. */
  pathOf(fd: number): string | undefined {
    return this.#open.get(fd)?.path;
  }

  stat(fd: number): number[] {
    const open = this.entry(fd);
    if (open.path !== '') return this.#tree.stat(open);
    return statFields(open.inode, open.device === undefined ? 0 : 1);
  }

  /** Whether each write is followed by a sync. The bits of O_SYNC include that of O_DSYNC. */
  syncsWrites(fd: number): boolean {
    const open = this.#open.get(fd);
    return open !== undefined && open.device === undefined && (open.flags & O_DSYNC) !== 0;
  }

  /**
   * The result may be a view of the file, so the caller must copy it at once.
   * @param at null: where the last read or write ended
   */
  read(fd: number, length: number, at: number | null): Uint8Array {
    const open = this.entry(fd);
    if ((open.flags & accessMode) === O_WRONLY) throw errno('EBADF');
    if (open.inode.isFolder) throw errno('EISDIR');
    if (open.device !== undefined) return open.device.read?.(length) ?? new Uint8Array(0);
    const offset = at ?? open.position;
    // Disk faults find files by their names, so a file without a name is read directly.
    const bytes =
      open.path === ''
        ? open.inode.file.current.read(offset, length)
        : this.#disk.view(open.path, offset, length);
    if (at === null) open.position += bytes.length;
    return bytes;
  }

  /**
   * Returns the range that it has written. That is shorter than the bytes if they have filled the disk.
   * @param at null: where the last read or write ended. With O_APPEND it is ignored, as on Linux.
   */
  write(fd: number, bytes: Uint8Array, at: number | null): ByteRange {
    const open = this.entry(fd);
    if ((open.flags & accessMode) === O_RDONLY) throw errno('EBADF');
    if (bytes.length === 0) return { from: 0, to: 0 };
    if (open.device !== undefined) {
      open.device.write?.(bytes);
      return { from: 0, to: bytes.length };
    }
    const offset = (open.flags & O_APPEND) !== 0 ? open.inode.size : (at ?? open.position);
    if (offset + bytes.length > fileBytesMax) throw errno('EFBIG');
    if (open.path === '') open.inode.file.change({ offset, bytes: new Uint8Array(bytes) });
    const count = open.path === '' ? bytes.length : this.#disk.writeSome(open.path, offset, bytes);
    if (at === null) open.position = offset + count;
    this.#modified(open);
    return { from: offset, to: offset + count };
  }

  truncate(fd: number, length: number): void {
    const open = this.entry(fd);
    if ((open.flags & accessMode) === O_RDONLY || open.device !== undefined) throw errno('EINVAL');
    if (length > fileBytesMax) throw errno('EFBIG');
    if (open.path === '') open.inode.file.change({ length });
    else this.#disk.truncate(open.path, length);
    this.#modified(open);
  }

  sync(fd: number, range?: ByteRange): void {
    this.beginSync(fd, range)();
  }

  /** Starts a sync of a range, or of the whole file. The returned function ends it. */
  beginSync(fd: number, range?: ByteRange): () => void {
    const open = this.entry(fd);
    if (open.device !== undefined) throw errno('EINVAL');
    const end = this.#disk.beginSync(open.path === '' ? '' : storedName(open), range, open);
    return () => {
      end();
      if (open.path !== '') this.#caller.log({ syscall: 'fsync', path: open.path });
    };
  }

  #find(path: string, flags: number, permissions: number): ExistingPath {
    const has = (flag: number) => (flags & flag) !== 0;
    const isNew = has(O_CREAT) && has(O_EXCL);
    if (has(O_CREAT) && path.endsWith('/')) throw errno('EISDIR');
    const place = this.#tree.resolve(path, !(isNew || has(O_NOFOLLOW)));
    const { inode } = place;
    if (isNew || (inode === undefined && has(O_CREAT))) {
      return this.#tree.create(place, S_IFREG | (permissions & 0o7777), 'open');
    }
    if (inode === undefined) throw errno('ENOENT');
    if (has(O_DIRECTORY) && !inode.isFolder) throw errno('ENOTDIR');
    if (inode.isSymbolicLink) throw errno('ELOOP');
    if (inode.isFolder && has(accessMode | O_CREAT | O_TRUNC)) throw errno('EISDIR');
    const entry = { path: place.path, inode };
    if (has(O_TRUNC)) {
      if (inode.size > 0) this.#disk.truncate(place.path, 0);
      this.#modified(entry);
    }
    return entry;
  }

  #modified(entry: ExistingPath): void {
    this.#tree.update(entry, { modifiedMs: this.#caller.nowMs() });
  }
}
