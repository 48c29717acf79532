/** The files and folders on the simulated disk. */

import { getOrCreate } from '../../../check/collections.ts';
import { type ByteRange, StoredFile } from '../../../engine/world/disk/stored-file.ts';
import { Inode } from '../../process/files/inodes.ts';
import type { ExistingPath } from '../../process/files/tree.ts';
import { fail } from '../abi/errors.ts';
import {
  O_DIRECT,
  O_DSYNC,
  O_PATH,
  O_RDWR,
  O_TRUNC,
  S_IFIFO,
  S_IFREG,
  S_IFSOCK,
  userId,
} from '../abi/flags.ts';
import { IN_CLOSE_WRITE, IN_MODIFY } from '../descriptors/inotify.ts';
import type { FileStatus, OpenFile } from '../descriptors/open-file.ts';
import { PipeBuffer, PipeEnd } from '../descriptors/pipe.ts';
import type { CallWait } from '../scheduling/wait.ts';
import { type FileNode, isOfType, SeekableFile } from './node.ts';
import type { Volume } from './volume.ts';

const [diskDevice, memoryDevice] = [2049, 24];
/** With O_DIRECT, ext4 only writes whole sectors. */
const sectorBytes = 512;

/** The buffers of the named pipes of each kernel. */
const namedPipes = new WeakMap<Volume, Map<Inode, PipeBuffer>>();

function statusOf(volume: Volume, entry: ExistingPath): FileStatus {
  const { number, mode, size, accessedMs, modifiedMs, changedMs } = entry.inode;
  const links = entry.path === '' ? 0 : volume.tree.stat(entry)[2]!;
  // Databases compare the device of their files with that of /dev/shm, and skip syncs if it is the same.
  const device = entry.path === '/dev' || volume.tree.isInMemory(entry.path) ? memoryDevice : diskDevice;
  return { device, inode: number, mode, links, owner: userId, size, accessedMs, modifiedMs, changedMs };
}

export class DiskNode implements FileNode {
  readonly path: string;
  readonly inode: Inode;
  readonly #volume: Volume;

  constructor(volume: Volume, { path, inode }: ExistingPath) {
    this.#volume = volume;
    this.path = path;
    this.inode = inode;
  }

  get mode(): number {
    return this.inode.mode;
  }

  status(): FileStatus {
    return statusOf(this.#volume, this);
  }

  target(): string {
    return this.inode.target;
  }

  names(): string[] {
    return this.#volume.namesIn(this);
  }

  open(flags: number): OpenFile {
    const [volume, inode] = [this.#volume, this.inode];
    if (flags & O_PATH) return new DiskFile(volume, this, flags);
    if (isOfType(this, S_IFSOCK)) fail('ENXIO');
    if (isOfType(this, S_IFIFO)) {
      const pipes = namedPipes.get(volume) ?? new Map<Inode, PipeBuffer>();
      namedPipes.set(volume, pipes);
      return new PipeEnd(
        getOrCreate(pipes, inode, () => new PipeBuffer(inode.number)),
        flags,
        this,
      );
    }
    const file = new DiskFile(volume, this, flags);
    if (flags & O_TRUNC && inode.size > 0) file.truncate(0);
    else if (flags & O_TRUNC) volume.touch(this);
    return file;
  }
}

export class DiskFile extends SeekableFile {
  readonly inode: Inode;
  readonly #volume: Volume;
  /** Its number among the descriptors of the volume, where it is open for reading and writing. */
  readonly #fd: number;

  /** @param entry its path is empty if it has no name */
  constructor(volume: Volume, { path, inode }: ExistingPath, flags: number) {
    super();
    this.flags = flags;
    this.inode = inode;
    this.#volume = volume;
    this.#fd = volume.descriptors.add({ path, inode }, O_RDWR);
  }

  /** A new file without a name. @param number is different for each of them */
  static unnamed(volume: Volume, number: number, permissions: number, flags: number): DiskFile {
    const inode = new Inode(2 ** 32 + number, new StoredFile(), S_IFREG | permissions);
    return new DiskFile(volume, { path: '', inode }, flags);
  }

  /** Empty if it has no name. */
  get path(): string {
    return this.#volume.descriptors.entry(this.#fd).path;
  }

  override get name(): string {
    return this.path || '/(deleted)';
  }

  get size(): number {
    return this.inode.size;
  }

  get syncsWrites(): boolean {
    return (this.flags & O_DSYNC) !== 0;
  }

  status(): FileStatus {
    return statusOf(this.#volume, this);
  }

  override reopen(flags: number): OpenFile {
    return new DiskNode(this.#volume, this).open(flags);
  }

  readAt(offset: number, length: number): Uint8Array {
    const volume = this.#volume;
    volume.attempt('read', 'read', this.path);
    volume.collect(this.inode, offset, offset + length);
    return volume.descriptors.read(this.#fd, length, offset);
  }

  override writeAt(offset: number, bytes: Buffer): number {
    if (bytes.length === 0) return 0;
    const isDirect = (this.flags & O_DIRECT) !== 0 && !this.#volume.tree.isInMemory(this.path);
    if (isDirect && (offset % sectorBytes !== 0 || bytes.length % sectorBytes !== 0)) fail('EINVAL');
    return this.#store(offset, bytes);
  }

  #store(offset: number, bytes: Buffer): number {
    const [volume, inode] = [this.#volume, this.inode];
    volume.attempt('write', 'write', this.path);
    const count = volume.descriptors.write(this.#fd, bytes, offset).to - offset;
    volume.watchers.changed(this, IN_MODIFY);
    volume.cacheOf(inode)?.apply({ offset, bytes: bytes.subarray(0, count) });
    return count;
  }

  truncate(length: number): void {
    this.#volume.attempt('write', 'ftruncate', this.path);
    this.#volume.descriptors.truncate(this.#fd, length);
    this.#volume.cacheOf(this.inode)?.apply({ length });
    this.#volume.watchers.changed(this, IN_MODIFY);
  }

  /** Overwrites a range with zeros, as far as it is not a hole already. */
  clear(from: number, to: number): void {
    this.#volume.collect(this.inode, from, to);
    const ranges = this.inode.file.current
      .storedParts()
      .map(({ offset, bytes }) => [Math.max(from, offset), Math.min(to, offset + bytes.length)] as const);
    for (const [start, end] of ranges) if (start < end) this.#store(start, Buffer.alloc(end - start));
  }

  /** Starts a sync of a range, or of the whole file. The returned function ends it. */
  beginSync(range?: ByteRange): () => void {
    this.#volume.collect(this.inode, range?.from, range?.to);
    return this.#volume.descriptors.beginSync(this.#fd, range);
  }

  /** @param result that of the system call, if the sync succeeds */
  sync(result = 0, range?: ByteRange): CallWait {
    return this.#volume.sync(this.path, () => {
      const end = this.beginSync(range);
      return () => {
        end();
        return result;
      };
    });
  }

  override mappable(isShared: boolean) {
    const [volume, inode] = [this.#volume, this.inode];
    if (inode.isFolder) fail('ENODEV');
    const isWritable = isShared && this.isWritable;
    if (isWritable) volume.follower?.mapsForWriting(this.path);
    const original = isShared || volume.cacheOf(inode) ? undefined : volume.originalOf(inode);
    const realPath = original ?? volume.cache(inode, isWritable).memoryFile.realPath;
    return { path: this.name, realPath, isWritable, inode };
  }

  protected override close(): void {
    if (this.isWritable) this.#volume.watchers.changed(this, IN_CLOSE_WRITE);
    this.#volume.descriptors.close(this.#fd);
  }
}
