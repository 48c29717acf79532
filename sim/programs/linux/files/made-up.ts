/** Files that the kernel makes up when they are read, as those in /proc and /dev are. */

import { fail } from '../abi/errors.ts';
import { O_ACCMODE, S_IFCHR, S_IFDIR, S_IFLNK, S_IFREG } from '../abi/flags.ts';
import { noBytes } from '../abi/structs.ts';
import { type FileStatus, OpenFile, statusWith } from '../descriptors/open-file.ts';
import { type FileNode, ReadOnlyFile } from './node.ts';

export type MadeUpEntry =
  | { readonly text: () => string; readonly write?: (bytes: Buffer) => void }
  /** @property file what opening the link gives, instead of its target */
  | { readonly link: string; readonly file?: OpenFile }
  /** @property device its major number times 256, plus its minor number */
  | { readonly device: number; readonly read: (length: number) => Uint8Array };

/** By path. The folders follow from the paths. */
export type MadeUpFiles = Readonly<Record<string, MadeUpEntry>>;

/** A file without a position. Unless it is told otherwise, it discards what is written to it. */
export class DeviceFile extends OpenFile {
  readonly #node: FileNode;
  readonly #write: ((bytes: Buffer) => void) | undefined;
  override readonly read: (length: number) => Uint8Array;

  constructor(
    node: FileNode,
    flags: number,
    read: (length: number) => Uint8Array,
    write?: (bytes: Buffer) => void,
  ) {
    super();
    this.#write = write;
    this.flags = flags;
    this.#node = node;
    this.read = read;
  }

  get name(): string {
    return this.#node.path;
  }

  override status(): FileStatus {
    return this.#node.status();
  }

  override write(bytes: Buffer): number {
    this.#write?.(bytes);
    return bytes.length;
  }
}

/** The names in a folder, as far as these files have any there. */
export function madeUpNamesIn(files: MadeUpFiles, folder: string): string[] {
  const prefix = folder === '/' ? folder : `${folder}/`;
  return [
    ...new Set(
      Object.keys(files).flatMap((path) =>
        path.startsWith(prefix) ? path.slice(prefix.length).split('/', 1) : [],
      ),
    ),
  ];
}

export class MadeUpNode implements FileNode {
  readonly path: string;
  readonly mode: number;
  readonly #files: MadeUpFiles;
  /** Undefined for a folder. */
  readonly #entry: MadeUpEntry | undefined;
  readonly #inode: number;

  constructor(files: MadeUpFiles, path: string, inode: number) {
    const entry = files[path];
    this.path = path;
    this.#files = files;
    this.#entry = entry;
    this.#inode = inode;
    if (entry === undefined) this.mode = S_IFDIR | 0o555;
    else
      this.mode =
        'text' in entry
          ? S_IFREG | (entry.write ? 0o644 : 0o444)
          : 'link' in entry
            ? S_IFLNK | 0o777
            : S_IFCHR | 0o666;
  }

  /** For a link in /proc/self/fd to something that has no path: what following it leads to. */
  get destination(): FileNode | undefined {
    const file = this.#entry && 'file' in this.#entry ? this.#entry.file : undefined;
    if (file === undefined) return undefined;
    return {
      path: this.path,
      mode: file.status().mode,
      status: () => file.status(),
      target: () => '',
      names: () => [],
      open: (flags) => file.reopen(flags),
    };
  }

  status(): FileStatus {
    const entry = this.#entry ?? {};
    // As on Linux, only the files outside /proc know their size.
    const size =
      this.#entry && 'text' in this.#entry && !this.path.startsWith('/proc/') ? this.#entry.text().length : 0;
    return statusWith({
      device: 3,
      inode: this.#inode,
      mode: this.mode,
      size,
      kind: 'device' in entry ? Number(entry.device) : 0,
    });
  }

  target(): string {
    return this.#entry && 'link' in this.#entry ? this.#entry.link : fail('EINVAL');
  }

  names(): string[] {
    return madeUpNamesIn(this.#files, this.path);
  }

  open(flags: number): OpenFile {
    const entry = this.#entry;
    if (entry && 'device' in entry) return new DeviceFile(this, flags, entry.read);
    if (entry && 'write' in entry && flags & O_ACCMODE)
      return new DeviceFile(this, flags, () => noBytes, entry.write);
    const bytes = Buffer.from(entry && 'text' in entry ? entry.text() : '');
    return new ReadOnlyFile(this, flags, (offset, length) => bytes.subarray(offset, offset + length));
  }
}
