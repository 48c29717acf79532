/**
 * The names of a Linux file system on the disk of a simulated machine: folders, hard links and symbolic links. Permissions are
 * kept but not checked, as for root.
 *
 * The disk stores a file under its absolute path, and a folder as an empty file whose name ends in `/`. So a power loss
 * treats both alike. The files of the program's project are copied to the disk when the program first asks for them.
 */
import { constants } from 'node:fs';
import { posix } from 'node:path';
import type { StoredFiles } from '../../../engine/world/disk/disk.ts';
import type { Project } from '../project.ts';
import { homeFolder } from '../system/os.ts';
import { errno, type SystemCall } from './errors.ts';
import { type Inode, InodeTable, statFields } from './inodes.ts';

const { S_IFDIR, S_IFLNK, S_IFMT } = constants;
const [nameBytesMax, pathBytesMax, linksFollowedMax] = [255, 4095, 40];
const emptyFolders = [homeFolder, '/dev', '/dev/shm'];

/** What a path leads to. The folder that contains it exists. */
export interface ResolvedPath {
  /** Absolute, and without symbolic links. */
  readonly path: string;
  readonly inode: Inode | undefined;
}

/** A path at which a file or folder exists. */
export interface ExistingPath extends ResolvedPath {
  readonly inode: Inode;
}

/** What the file system needs to know about the process that calls it. */
export interface Caller {
  /** The wall clock. */
  nowMs(): number;
  /** When the run began. */
  readonly startMs: number;
  cwd(): string;
  umask(): number;
  owner(): { readonly uid: number; readonly gid: number };
  /** Is called after a name was created, changed or removed, and after a sync. */
  log(call: SystemCall): void;
}

/** Only the programs of Node have stack traces that name real files. */
type InitialProject = Pick<Project, 'find' | 'noteRead'> & Partial<Pick<Project, 'pathFromStack'>>;

const folderNamed = (path: string): string => (path === '/' ? path : `${path}/`);
const parentOf = (path: string): string => path.slice(0, path.lastIndexOf('/')) || '/';

/** The name under which the disk stores a file or folder. */
export const storedName = ({ path, inode }: ExistingPath): string =>
  inode.isFolder ? folderNamed(path) : path;

/** The folders and files of a machine, as one process sees them. All methods throw `Errno`. */
export class FileTree {
  readonly #files: StoredFiles;
  readonly #table: InodeTable;
  readonly #project: InitialProject;
  readonly #caller: Caller;

  constructor(files: StoredFiles, project: InitialProject, caller: Caller) {
    this.#files = files;
    this.#table = InodeTable.of(files, caller.startMs);
    this.#project = project;
    this.#caller = caller;
    // A disk that has been replaced gets the project's files again, because they are installed with the program.
    if (files.file('/') === undefined) this.#table.forgetConsulted();
    this.#repair();
  }

  /** @param follows whether a symbolic link at the end of the path is followed; see path_resolution(7) */
  resolve(given: string, follows = true): ResolvedPath {
    if (given === '') throw errno('ENOENT');
    if (given.length > pathBytesMax) throw errno('ENAMETOOLONG');
    const wantsFolder = given.endsWith('/');
    const path = this.#project.pathFromStack?.(given) ?? given;
    const parts = namesIn(path.startsWith('/') ? path : `${this.#caller.cwd()}/${path}`);
    let place = this.at('/');
    let followed = 0;
    for (let name = parts.shift(); name !== undefined; name = parts.shift()) {
      if (place.inode === undefined) throw errno('ENOENT');
      if (!place.inode.isFolder) throw errno('ENOTDIR');
      if (Buffer.byteLength(name) > nameBytesMax) throw errno('ENAMETOOLONG');
      if (name === '.') continue;
      const next = this.at(name === '..' ? parentOf(place.path) : folderNamed(place.path) + name);
      if (next.inode?.isSymbolicLink && (follows || wantsFolder || parts.length > 0)) {
        followed += 1;
        if (followed > linksFollowedMax) throw errno('ELOOP');
        parts.unshift(...namesIn(next.inode.target));
        if (next.inode.target.startsWith('/')) place = this.at('/');
      } else place = next;
    }
    if (wantsFolder && place.inode?.isFolder === false) throw errno('ENOTDIR');
    return place;
  }

  existing(given: string, follows = true): ExistingPath {
    const place = this.resolve(given, follows);
    if (place.inode === undefined) throw errno('ENOENT');
    return place as ExistingPath;
  }

  /** A name that a file has now, if it has any. Files move, so `lastPath` is only a hint. */
  locate(inode: Inode, lastPath: string): ExistingPath | undefined {
    const last = { path: lastPath, inode };
    if (this.#files.file(storedName(last)) === inode.file) return last;
    const [name] = this.#files.namesOf(inode.file);
    return name === undefined ? undefined : { path: inode.isFolder ? name.slice(0, -1) : name, inode };
  }

  stat(entry: ExistingPath): number[] {
    const { inode } = entry;
    if (inode.isFolder) return statFields(inode, 2);
    return statFields(inode, inode.isLinked ? this.#files.namesOf(inode.file).length : 1);
  }

  /** @param mode type and permissions, before the umask */
  create({ path, inode: old }: ResolvedPath, mode: number, syscall: string): ExistingPath {
    if (old !== undefined) throw errno('EEXIST');
    const isFolder = (mode & S_IFMT) === S_IFDIR;
    const inode = this.#table.get(this.#files.create(isFolder ? folderNamed(path) : path), isFolder);
    Object.assign(inode, this.#caller.owner());
    inode.mode = (mode & S_IFMT) === S_IFLNK ? mode : mode & ~this.#caller.umask();
    inode.accessedMs = inode.modifiedMs = inode.changedMs = inode.bornMs = this.#caller.nowMs();
    this.#entryChanged(path);
    this.#caller.log({ syscall, path });
    return { path, inode };
  }

  mkdir(given: string, permissions: number): ExistingPath {
    const place = this.resolve(given.replace(/(?<=.)\/+$/, ''), false);
    return this.create(place, S_IFDIR | (permissions & 0o7777), 'mkdir');
  }

  symlink(target: string, given: string): void {
    if (target === '') throw errno('ENOENT');
    this.create(this.resolve(given, false), S_IFLNK | 0o777, 'symlink').inode.target = target;
  }

  link(existing: string, given: string): void {
    const from = this.existing(existing, false);
    const to = this.resolve(given, false);
    if (to.inode !== undefined) throw errno('EEXIST');
    this.#checkSameDevice(from, to);
    if (from.inode.isFolder) throw errno('EPERM');
    this.#files.link(from.path, to.path);
    from.inode.isLinked = true;
    this.#linksChanged(from.inode);
    this.#entryChanged(to.path);
    this.#caller.log({ syscall: 'link', path: from.path, dest: to.path });
  }

  rmdir(given: string): void {
    const entry = this.existing(given, false);
    if (!entry.inode.isFolder) throw errno('ENOTDIR');
    if (posix.basename(given) === '.') throw errno('EINVAL');
    if (entry.path === '/') throw errno('EBUSY');
    if (this.list(entry).length > 0) throw errno('ENOTEMPTY');
    this.#remove(entry, 'rmdir');
  }

  unlink(given: string): void {
    const entry = this.existing(given, false);
    if (entry.inode.isFolder) throw errno('EISDIR');
    this.#remove(entry, 'unlink');
  }

  /** What is in a folder, sorted by name. */
  list({ path, inode }: ExistingPath): ExistingPath[] {
    if (!inode.isFolder) throw errno('ENOTDIR');
    this.#adoptBelow(path);
    const folder = folderNamed(path);
    const names = this.#files.list(folder).filter((below) => /^[^/]+\/?$/.test(below));
    return names
      .map((name) => name.replace('/', ''))
      .sort()
      .map((name) => this.at(folder + name) as ExistingPath);
  }

  rename(oldPath: string, newPath: string): void {
    const [from, to] = [this.resolve(oldPath, false), this.resolve(newPath, false)];
    const { inode } = from;
    this.#checkSameDevice(from, to);
    if (inode === undefined) throw errno('ENOENT');
    if (inode === to.inode) return;
    if (inode.isFolder && to.path.startsWith(folderNamed(from.path))) throw errno('EINVAL');
    if (to.inode?.isFolder) {
      // Linux checks this before it compares the types.
      if (from.path.startsWith(folderNamed(to.path))) throw errno('ENOTEMPTY');
      if (!inode.isFolder) throw errno('EISDIR');
      if (this.list(to as ExistingPath).length > 0) throw errno('ENOTEMPTY');
    } else if (to.inode !== undefined && inode.isFolder) throw errno('ENOTDIR');
    if (inode.isFolder) this.#moveFolder(from.path, to.path);
    else this.#files.rename(from.path, to.path);
    inode.changedMs = this.#caller.nowMs();
    this.#entryChanged(from.path);
    this.#entryChanged(to.path);
    inode.notify('rename', undefined);
    if (to.inode !== undefined) this.#unlinked(to.inode);
    this.#caller.log({ syscall: 'rename', path: from.path, dest: to.path });
  }

  /** To be called when a file is opened. */
  noteOpened({ file, isFolder }: Inode): void {
    if (file.installedAs !== undefined && !isFolder) this.#project.noteRead(file.installedAs);
  }

  /** Changes the attributes of a file, and notifies its watchers. */
  update({ path, inode }: ExistingPath, attributes: Partial<Inode>): void {
    Object.assign(inode, attributes).changedMs = this.#caller.nowMs();
    inode.notify('change', undefined);
    if (path !== '') this.at(parentOf(path)).inode?.notify('change', posix.basename(path));
  }

  /** What is at an absolute path without symbolic links, whose folder exists. */
  at(path: string): ResolvedPath {
    this.#adopt(path);
    const file = this.#files.file(path);
    const found = file ?? this.#files.file(folderNamed(path));
    return { path, inode: found && this.#table.get(found, file === undefined || path === '/') };
  }

  /** Whether a file or folder is in memory instead of on the disk, like those in /dev/shm. */
  isInMemory(path: string): boolean {
    return this.#files.isInMemory(folderNamed(path));
  }

  #checkSameDevice(from: ResolvedPath, to: ResolvedPath): void {
    const [source, target] = [from, to].map(({ path }) => this.isInMemory(parentOf(path)));
    if (source !== target) throw errno('EXDEV');
  }

  #moveFolder(from: string, to: string): void {
    this.#adoptBelow(from, true);
    for (const below of this.#files.list(`${from}/`)) {
      this.#table.consulted.add(posix.resolve(to, below));
      this.#files.rename(`${from}/${below}`, `${to}/${below}`);
    }
  }

  #remove(entry: ExistingPath, syscall: string): void {
    this.#files.remove(storedName(entry));
    this.#unlinked(entry.inode);
    this.#entryChanged(entry.path);
    this.#caller.log({ syscall, path: entry.path });
  }

  #unlinked(inode: Inode): void {
    if (!inode.isFolder) this.#linksChanged(inode);
    if (!inode.isLinked || this.#files.namesOf(inode.file).length === 0) inode.notify('rename', undefined);
  }

  #linksChanged(inode: Inode): void {
    this.update({ path: '', inode }, {});
  }

  /** A folder changes when its entries do. */
  #entryChanged(path: string): void {
    const folder = this.at(parentOf(path)).inode!;
    folder.modifiedMs = folder.changedMs = this.#caller.nowMs();
    folder.notify('rename', posix.basename(path));
  }

  /** Copies what the project has at a path, unless a program has changed it. The folder that contains it exists. */
  #adopt(path: string): void {
    const { consulted } = this.#table;
    if (consulted.has(path)) return;
    consulted.add(path);
    const found = this.#project.find(path) ?? (emptyFolders.includes(path) ? [] : undefined);
    if (found === undefined || (this.#files.file(path) ?? this.#files.file(`${path}/`)) !== undefined) return;
    if (Array.isArray(found)) this.#files.install(`${path}/`, new Uint8Array(0));
    else this.#files.install(path, found as Uint8Array);
  }

  #adoptBelow(folder: string, isDeep = false): void {
    const found = this.#project.find(folder);
    if (!Array.isArray(found)) return;
    this.#project.noteRead(folder);
    for (const name of found) {
      const { path, inode } = this.at(folderNamed(folder) + name);
      if (isDeep && inode?.isFolder) this.#adoptBelow(path, true);
    }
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
      files.create(folder);
    }
    files.beginSyncNames()();
  }
}

const namesIn = (path: string): string[] => path.split('/').filter((name) => name !== '');
