/** What a path leads to, and the open files that have a position. */
import { fail } from '../abi/errors.ts';
import { O_APPEND, S_IFDIR, S_IFMT } from '../abi/flags.ts';
import { type FileStatus, OpenFile } from '../descriptors/open-file.ts';
import type { MappableFile } from '../processes/address-space.ts';

/** A file, folder, link or device: on the simulated disk, among the installed software, or made up by the kernel. */
export interface FileNode {
  /** Absolute, and without symbolic links. */
  readonly path: string;
  /** Its type and permissions. */
  readonly mode: number;
  status(): FileStatus;
  /** For a symbolic link: where it points. */
  target(): string;
  /** For a folder: what is in it. */
  names(): readonly string[];
  open(flags: number): OpenFile;
}

export const isOfType = ({ mode }: Pick<FileNode, 'mode'>, type: number): boolean => (mode & S_IFMT) === type;

/** A regular file or a folder. */
export abstract class SeekableFile extends OpenFile {
  position = 0;
  /** For a folder: its names as they were when `getdents64` began with them. */
  listing: readonly string[] | undefined;

  /** Where it is now. */
  abstract get path(): string;
  abstract get size(): number;
  abstract override status(): FileStatus;
  /** The result may be a view, which must be copied at once. */
  abstract readAt(offset: number, length: number): Uint8Array;

  get name(): string {
    return this.path;
  }

  get isFolder(): boolean {
    return isOfType(this.status(), S_IFDIR);
  }

  override get unreadBytes(): number {
    return Math.max(0, this.size - this.position);
  }

  /** Returns how many bytes it has written. They are fewer than given if they have filled the disk. */
  writeAt(_offset: number, _bytes: Buffer): number {
    return fail('EBADF');
  }

  /** @param isShared whether changes on either side must show on the other */
  mappable(_isShared: boolean): MappableFile {
    return fail('ENODEV');
  }

  override read(length: number): Uint8Array {
    const bytes = this.readAt(this.position, length);
    this.position += bytes.length;
    return bytes;
  }

  override write(bytes: Buffer): number {
    const offset = this.flags & O_APPEND ? this.size : this.position;
    const count = this.writeAt(offset, bytes);
    if (count > 0) this.position = offset + count;
    return count;
  }
}

/** A file or folder that programs cannot change. */
export class ReadOnlyFile extends SeekableFile {
  readonly #node: FileNode;
  readonly #read: (offset: number, length: number) => Uint8Array;
  readonly #realPath: string | undefined;

  /** @param realPath absent unless it can be mapped */
  constructor(
    node: FileNode,
    flags: number,
    read: (offset: number, length: number) => Uint8Array,
    realPath?: string,
  ) {
    super();
    this.flags = flags;
    this.#node = node;
    this.#read = read;
    this.#realPath = realPath;
  }

  get path(): string {
    return this.#node.path;
  }

  get size(): number {
    return this.status().size;
  }

  status(): FileStatus {
    return this.#node.status();
  }

  readAt(offset: number, length: number): Uint8Array {
    return isOfType(this.#node, S_IFDIR) ? fail('EISDIR') : this.#read(offset, length);
  }

  override mappable(): MappableFile {
    return { path: this.path, realPath: this.#realPath ?? fail('ENODEV'), isWritable: false };
  }
}
