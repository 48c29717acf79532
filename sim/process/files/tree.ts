/**
 * A POSIX file system on the disk of a simulated machine: folders, times and open files. There are no links, and permissions
 * are not checked.
 *
 * The disk stores a file under its absolute path, and a folder as an empty file whose name ends in `/`. So a power loss
 * treats both alike. The files of the program's project are copied to the disk when the program first asks for them.
 */
import { constants } from 'node:fs';
import type { StoredFiles } from '../../world/disk.ts';
import type { ImmediateDisk } from '../../world/immediate-disk.ts';
import type { StoredFile } from '../../world/stored-file.ts';
import type { Project } from '../project.ts';
import { systemError } from './errors.ts';
import { Stats } from './stats.ts';

const { O_APPEND, O_CREAT, O_EXCL, O_RDONLY, O_TRUNC, O_WRONLY } = constants;
/** The bits that say whether a file is read or written. */
const accessMode = 3;

type SystemCall = Parameters<typeof systemError>[1];

interface OpenFile {
  /** The name on the disk when it was opened. */
  readonly name: string;
  readonly file: StoredFile;
  readonly flags: number;
  position: number;
}

/** What receives the bytes that a process writes to its standard streams, by number. */
export type Outputs = ReadonlyMap<number, (bytes: Uint8Array) => void>;

const folderNamed = (path: string): string => (path === '/' ? path : `${path}/`);
const isFolder = (name: string): boolean => name.endsWith('/');
const parentOf = (path: string): string => path.slice(0, path.lastIndexOf('/')) || '/';

interface MachineHooks {
  /** The wall clock. */
  nowMs(): number;
  /** Is called after a name was created, changed or removed. */
  renamed(call: SystemCall): void;
}

/** The paths of each disk for which the project was consulted. What a program has removed must not come back. */
const consulted = new WeakMap<StoredFiles, Set<string>>();

/** All paths are absolute and normalized. */
export class FileTree {
  readonly #disk: ImmediateDisk;
  readonly #machine: MachineHooks;
  readonly #outputs: Outputs;
  readonly #project: Project;
  readonly #open = new Map<number, OpenFile>();

  constructor(disk: ImmediateDisk, project: Project, outputs: Outputs, machine: MachineHooks) {
    this.#disk = disk;
    this.#project = project;
    this.#machine = machine;
    this.#outputs = outputs;
    this.#repair();
  }

  stat(path: string, syscall = 'stat'): Stats {
    const name = this.#existing(path, { syscall, path });
    return new Stats(this.#files.file(name)!, isFolder(name));
  }

  exists(path: string): boolean {
    return this.#nameOf(path) !== undefined;
  }

  mkdir(path: string): void {
    const call = { syscall: 'mkdir', path };
    if (this.exists(path)) throw systemError('EEXIST', call);
    this.#create(folderNamed(path), path, call);
  }

  rmdir(path: string): void {
    const call = { syscall: 'rmdir', path };
    const name = this.#existing(path, call);
    if (!isFolder(name)) throw systemError('ENOTDIR', call);
    this.#adoptBelow(path);
    if (this.#files.list(name).length > 1) throw systemError('ENOTEMPTY', call);
    this.#remove(name, path, call);
  }

  unlink(path: string): void {
    const call = { syscall: 'unlink', path };
    const name = this.#existing(path, call);
    if (isFolder(name)) throw systemError('EISDIR', call);
    this.#remove(name, path, call);
  }

  /** The names in a folder, sorted. Those of folders end in `/`. */
  readdir(path: string): string[] {
    const call = { syscall: 'scandir', path };
    const name = this.#existing(path, call);
    if (!isFolder(name)) throw systemError('ENOTDIR', call);
    this.#adoptBelow(path);
    return this.#files.list(name).filter((below) => /^[^/]+\/?$/.test(below));
  }

  rename(path: string, dest: string): void {
    const call = { syscall: 'rename', path, dest };
    this.#parent(path, call);
    this.#parent(dest, call);
    const from = this.#existing(path, call);
    const target = this.#nameOf(dest);
    if (path === dest) return;
    for (const folder of [path, dest]) this.#adoptBelow(folder, true);
    if (isFolder(from) && dest.startsWith(from)) throw systemError('EINVAL', call);
    if (target !== undefined && isFolder(target)) {
      // Linux checks this before it compares the types.
      if (from.startsWith(target)) throw systemError('ENOTEMPTY', call);
      if (!isFolder(from)) throw systemError('EISDIR', call);
      if (this.#files.list(target).length > 1) throw systemError('ENOTEMPTY', call);
    } else if (target !== undefined && isFolder(from)) throw systemError('ENOTDIR', call);
    if (isFolder(from)) {
      for (const below of this.#files.list(from)) this.#files.rename(from + below, `${dest}/${below}`);
    } else this.#files.rename(from, dest);
    this.#touch(parentOf(path));
    this.#touch(parentOf(dest));
    this.#machine.renamed(call);
  }

  utimes(path: string, modifiedMs: number): void {
    this.#files.file(this.#existing(path, { syscall: 'utime', path }))!.modifiedMs = modifiedMs;
  }

  /** @param flags a combination of `O_` constants */
  open(path: string, flags: number): number {
    const call = { syscall: 'open', path };
    let name = this.#nameOf(path);
    if (name !== undefined && (flags & O_CREAT) !== 0 && (flags & O_EXCL) !== 0) {
      throw systemError('EEXIST', call);
    }
    if (name === undefined && (flags & O_CREAT) !== 0) {
      name = path;
      this.#create(name, path, call);
    }
    name ??= this.#existing(path, call);
    if (isFolder(name) && (flags & accessMode) !== O_RDONLY) throw systemError('EISDIR', call);
    if ((flags & O_TRUNC) !== 0 && this.#files.size(name) > 0) this.#disk.truncate(name, 0);
    let fd = 3;
    while (this.#open.has(fd)) fd += 1;
    this.#open.set(fd, { name, file: this.#files.file(name)!, flags, position: 0 });
    return fd;
  }

  close(fd: number): void {
    this.#opened(fd, 'close');
    this.#open.delete(fd);
  }

  fstat(fd: number): Stats {
    const { file, name } = this.#opened(fd, 'fstat');
    return new Stats(file, isFolder(name));
  }

  /** @param at null: where the last read or write ended */
  read(fd: number, length: number, at: number | null): Uint8Array {
    const open = this.#opened(fd, 'read');
    if (isFolder(open.name)) throw systemError('EISDIR', { syscall: 'read' });
    if ((open.flags & accessMode) === O_WRONLY) throw systemError('EBADF', { syscall: 'read' });
    const offset = at ?? open.position;
    const bytes = this.#isInPlace(open)
      ? this.#disk.read(open.name, offset, length)
      : open.file.current.read(offset, length);
    if (at === null) open.position += bytes.length;
    return bytes;
  }

  /** @param at null: where the last read or write ended */
  write(fd: number, bytes: Uint8Array, at: number | null): void {
    const output = this.#outputs.get(fd);
    if (output !== undefined) {
      output(bytes);
      return;
    }
    const open = this.#opened(fd, 'write');
    if ((open.flags & accessMode) === O_RDONLY) throw systemError('EBADF', { syscall: 'write' });
    const isAtEnd = (open.flags & O_APPEND) !== 0;
    const offset = isAtEnd ? open.file.current.length : (at ?? open.position);
    open.file.modifiedMs = this.#machine.nowMs();
    if (this.#isInPlace(open)) this.#disk.write(open.name, offset, bytes);
    else open.file.change({ offset, bytes: bytes.slice() });
    if (at === null) open.position = offset + bytes.length;
  }

  ftruncate(fd: number, length: number): void {
    const open = this.#opened(fd, 'ftruncate');
    if ((open.flags & accessMode) === O_RDONLY) throw systemError('EINVAL', { syscall: 'ftruncate' });
    open.file.modifiedMs = this.#machine.nowMs();
    if (this.#isInPlace(open)) this.#disk.truncate(open.name, length);
    else open.file.change({ length });
  }

  futimes(fd: number, modifiedMs: number): void {
    this.#opened(fd, 'futime').file.modifiedMs = modifiedMs;
  }

  fsync(fd: number): void {
    this.#disk.sync(this.#opened(fd, 'fsync').name);
  }

  get #files() {
    return this.#disk.files;
  }

  /** Whether an open file still has its name. Faults concern files by name. */
  #isInPlace({ name, file }: OpenFile): boolean {
    return this.#files.file(name) === file;
  }

  #opened(fd: number, syscall: string): OpenFile {
    const open = this.#open.get(fd);
    if (open === undefined) throw systemError('EBADF', { syscall });
    return open;
  }

  /** The name on the disk of a file or folder. */
  #nameOf(path: string): string | undefined {
    this.#adopt(path);
    if (this.#files.file(path) !== undefined) return path;
    const folder = folderNamed(path);
    return this.#files.file(folder) === undefined ? undefined : folder;
  }

  /** Copies what the project has at a path, unless the program has changed it. */
  #adopt(path: string): void {
    const files = this.#files;
    const known = consulted.get(files) ?? new Set(['/', '/tmp']);
    consulted.set(files, known);
    if (known.has(path)) return;
    known.add(path);
    const folder = this.#nameOf(parentOf(path));
    const found = this.#project.find(path);
    if (found === undefined || folder === undefined || !isFolder(folder)) return;
    const [name, bytes] =
      found instanceof Uint8Array ? [path, found] : [folderNamed(path), new Uint8Array(0)];
    if (files.file(name) === undefined) files.install(name, bytes);
  }

  #adoptBelow(folder: string, isDeep = false): void {
    const found = this.#project.find(folder);
    if (found === undefined || found instanceof Uint8Array) return;
    for (const name of found) {
      const path = folderNamed(folder) + name;
      this.#adopt(path);
      if (isDeep) this.#adoptBelow(path, true);
    }
  }

  #existing(path: string, call: SystemCall): string {
    const name = this.#nameOf(path);
    if (name !== undefined) return name;
    this.#parent(path, call);
    throw systemError('ENOENT', call);
  }

  /** @throws ENOENT, ENOTDIR there is no folder that could contain this path */
  #parent(path: string, call: SystemCall): void {
    let above = parentOf(path);
    if (this.exists(above) && isFolder(this.#nameOf(above)!)) return;
    while (!this.exists(above)) above = parentOf(above);
    throw systemError(isFolder(this.#nameOf(above)!) ? 'ENOENT' : 'ENOTDIR', call);
  }

  #create(name: string, path: string, call: SystemCall): void {
    this.#parent(path, call);
    this.#files.create(name).modifiedMs = this.#machine.nowMs();
    this.#touch(parentOf(path));
    this.#machine.renamed(call);
  }

  #remove(name: string, path: string, call: SystemCall): void {
    this.#files.remove(name);
    this.#touch(parentOf(path));
    this.#machine.renamed(call);
  }

  /** A folder changes when its entries do. */
  #touch(folder: string): void {
    this.#files.file(folderNamed(folder))!.modifiedMs = this.#machine.nowMs();
  }

  /** Creates what every machine has, and folders that a power loss took from their files, as `fsck` does. */
  #repair(): void {
    const files = this.#files;
    const folders = new Set(['/', '/tmp/']);
    for (const name of files.list('/')) {
      for (let end = name.indexOf('/'); end >= 0; end = name.indexOf('/', end + 1)) {
        folders.add(`/${name.slice(0, end + 1)}`);
      }
    }
    const missing = [...folders].filter((folder) => files.file(folder) === undefined);
    if (missing.length === 0) return;
    for (const folder of missing) {
      files.remove(folder.slice(0, -1));
      files.create(folder).modifiedMs = this.#machine.nowMs();
    }
    files.beginSyncNames()();
  }
}
