/**
 * The one tree of names that the programs of a machine see. Installed software is read from the real machine, the kernel makes up /proc and
 * a few other files, and everything else is on the simulated disk. See path_resolution(7).
 */
import { posix } from 'node:path';
import { getOrCreate } from '../../../check/collections.ts';
import type { FileStep } from '../../process/files/accesses.ts';
import type { ExistingPath } from '../../process/files/tree.ts';
import { fail } from '../abi/errors.ts';
import {
  O_ACCMODE,
  O_CREAT,
  O_DIRECTORY,
  O_EXCL,
  O_NOFOLLOW,
  O_PATH,
  O_TRUNC,
  S_IFCHR,
  S_IFDIR,
  S_IFLNK,
  S_IFREG,
} from '../abi/flags.ts';
import type { OpenFile } from '../descriptors/open-file.ts';
import type { LinuxProcess, LinuxThread } from '../processes/process.ts';
import type { UnsupportedCalls } from '../unsupported-calls.ts';
import { DiskNode } from './disk-file.ts';
import type { InstalledSoftware } from './installed.ts';
import { type MadeUpFiles, MadeUpNode, madeUpNamesIn } from './made-up.ts';
import { type FileNode, isOfType } from './node.ts';
import { processFiles, statusFiles } from './system-files.ts';
import type { Volume } from './volume.ts';

const [nameBytesMax, pathBytesMax, linksFollowedMax] = [255, 4095, 40];
const missedMax = 200;

/** The end of a path. Its folder exists. */
export interface FilePlace {
  /** Absolute, and without symbolic links. */
  readonly path: string;
  readonly node: FileNode | undefined;
}

interface FileSources {
  readonly volume: Volume;
  readonly software: InstalledSoftware;
  readonly madeUp: MadeUpFiles;
  readonly processes: ReadonlyMap<number, LinuxProcess>;
  readonly unsupportedCalls: UnsupportedCalls;
}

/** Who looks a path up. */
export type PathUser = Pick<LinuxThread, 'process' | 'id'>;

const namesOf = (path: string): string[] => path.split('/').filter((name) => name !== '');
const isKernelPath = (path: string): boolean => /^\/(proc|sys)(\/|$)/.test(path);

const takesWrites = (node: FileNode): boolean =>
  isOfType(node, S_IFCHR) || (node instanceof MadeUpNode && (node.mode & 0o200) !== 0);

export class FileSystem {
  readonly volume: Volume;
  /** The latest paths that led nowhere. */
  readonly missed = new Set<string>();
  readonly #sources: FileSources;
  readonly #inodeNumbers = new Map<string, number>();

  constructor(sources: FileSources) {
    this.volume = sources.volume;
    this.#sources = sources;
  }

  /**
   * @param given relative to the working directory of the process
   * @param follows whether a symbolic link at the end is followed
   * @param creates whether a regular file is to be created there
   */
  resolve(user: PathUser, given: string, follows = true, creates = false): FilePlace {
    if (given === '') fail('ENOENT');
    if (given.length > pathBytesMax) fail('ENAMETOOLONG');
    const absolute = given.startsWith('/') ? given : `${user.process.cwd}/${given}`;
    const names = namesOf(absolute);
    let wantsFolder = given.endsWith('/');
    const at = (path: string): FilePlace => ({ path, node: this.nodeAt(user, path) });
    let [place, followed] = [at('/'), 0];
    for (let name = names.shift(); name !== undefined; name = names.shift()) {
      if (!isOfType(place.node ?? this.#miss(absolute), S_IFDIR)) fail('ENOTDIR');
      if (Buffer.byteLength(name) > nameBytesMax) fail('ENAMETOOLONG');
      if (creates && wantsFolder && names.length === 0) fail('EISDIR');
      const next = at(posix.join(place.path, name));
      const { node } = next;
      if (node === undefined || !isOfType(node, S_IFLNK) || !(follows || wantsFolder || names.length > 0))
        place = next;
      else if (node instanceof MadeUpNode && node.destination !== undefined)
        place = { path: next.path, node: node.destination };
      else {
        followed += 1;
        if (followed > linksFollowedMax) fail('ELOOP');
        const target = node.target();
        wantsFolder ||= names.length === 0 && target.endsWith('/');
        names.unshift(...namesOf(target));
        if (target.startsWith('/')) place = at('/');
      }
    }
    if (wantsFolder && place.node !== undefined && !isOfType(place.node, S_IFDIR)) fail('ENOTDIR');
    return place;
  }

  existing(user: PathUser, given: string, follows = true): FileNode {
    const { path, node } = this.resolve(user, given, follows);
    this.#report(path, { operation: 'read', syscall: 'stat' });
    return node ?? this.#miss(path);
  }

  /** The same place, which a program is about to change. It must be on the simulated disk. */
  changing<Place extends Pick<FilePlace, 'path'>>(place: Place, call: string): Place {
    const { software, madeUp, unsupportedCalls } = this.#sources;
    const { path } = place;
    if (isKernelPath(path) || path in madeUp) fail('EACCES');
    if (software.realPathOf(path) !== undefined)
      unsupportedCalls.reject(
        `writing to ${posix.dirname(path)}`,
        'EROFS',
        'installed software is read-only, so let the program write to another folder, such as /data',
      );
    this.volume.attempt('write', call, path);
    return place;
  }

  /** Like `changing`, for the attributes of something that exists. */
  changingNode(node: FileNode, call: string): ExistingPath {
    return this.changing(node, call) instanceof DiskNode ? (node as DiskNode) : fail('EPERM');
  }

  /** @param mode its type and permissions, before the umask */
  create({ process }: PathUser, place: FilePlace, mode: number, call: string): DiskNode {
    if (place.node !== undefined) fail('EEXIST');
    const { path } = this.changing(place, call);
    const entry = this.volume.tree.create({ path, inode: undefined }, mode & ~process.umask, call);
    this.volume.watchers.created(entry);
    return new DiskNode(this.volume, entry);
  }

  open(user: PathUser, given: string, flags: number, permissions = 0): OpenFile {
    const has = (flag: number) => (flags & flag) !== 0;
    const mustBeNew = has(O_CREAT) && has(O_EXCL);
    const place = this.resolve(user, given, !mustBeNew && !has(O_NOFOLLOW), has(O_CREAT));
    const creates = mustBeNew || (has(O_CREAT) && place.node === undefined);
    this.#report(place.path, {
      operation: creates || has(O_TRUNC) ? 'write' : 'read',
      syscall: 'open',
      existing: mustBeNew ? 'refuses' : has(O_TRUNC) ? 'discards' : undefined,
    });
    if (creates)
      return this.create(user, place, S_IFREG | (permissions & 0o7777), 'open').open(flags & ~O_TRUNC);
    const node = place.node ?? this.#miss(place.path);
    if (has(O_DIRECTORY) && !isOfType(node, S_IFDIR)) fail('ENOTDIR');
    if (has(O_PATH)) return node.open(O_PATH);
    if (isOfType(node, S_IFLNK)) fail('ELOOP');
    if (isOfType(node, S_IFDIR) && has(O_ACCMODE | O_CREAT | O_TRUNC)) fail('EISDIR');
    if (node instanceof DiskNode) this.volume.attempt('read', 'open', node.path);
    else if (has(O_ACCMODE | O_TRUNC) && !takesWrites(node) && !/^\/proc\/\d+\/fd\//.test(node.path))
      this.changing(node, 'open');
    return node.open(flags);
  }

  /** The names in a folder, in the order of `getdents64`. */
  namesIn(folder: FileNode): string[] {
    const { software, madeUp, processes } = this.#sources;
    this.#report(folder.path, { operation: 'read', syscall: 'scandir' });
    const mounted = software.mounts.flatMap(({ path }) =>
      posix.dirname(path) === folder.path ? posix.basename(path) : [],
    );
    // The node of a process only knows the files that are cheap to make.
    const subject = processes.get(Number(/^\/proc\/(\d+)$/.exec(folder.path)?.[1]));
    const files = subject === undefined ? madeUp : processFiles(subject);
    const pids = folder.path === '/proc' ? ['self', ...[...processes.keys()].map(String)] : [];
    const names = [
      ...new Set([...folder.names(), ...madeUpNamesIn(files, folder.path), ...mounted, ...pids]),
    ].sort();
    return folder instanceof DiskNode ? this.volume.inDirectoryOrder(names) : names;
  }

  /** @param path absolute, and without symbolic links. Its folder must exist */
  nodeAt(user: PathUser, path: string): FileNode | undefined {
    const { software, madeUp, volume } = this.#sources;
    if (path in madeUp || isKernelPath(path)) {
      const files = this.#madeUpAround(user, path);
      return path in files || madeUpNamesIn(files, path).length > 0
        ? new MadeUpNode(files, path, this.#numberOf(path))
        : undefined;
    }
    const realPath = software.realPathOf(path);
    if (realPath !== undefined) return software.nodeAt(path, realPath, this.#numberOf);
    const entry = volume.entryAt(path);
    return entry && new DiskNode(volume, entry);
  }

  /** Only what is on the simulated disk can change, so nothing else counts as a step. */
  #report(path: string, step: Omit<FileStep, 'paths'>): void {
    const { software, madeUp, volume } = this.#sources;
    if (volume.follower === undefined || path in madeUp || isKernelPath(path)) return;
    if (software.realPathOf(path) === undefined) volume.follower.usesFile({ paths: [path], ...step });
  }

  #madeUpAround({ process, id }: PathUser, path: string): MadeUpFiles {
    if (path === '/proc/self') return { [path]: { link: String(process.pid) } };
    if (path === '/proc/thread-self') return { [path]: { link: `${process.pid}/task/${id}` } };
    const subject = this.#sources.processes.get(Number(/^\/proc\/(\d+)/.exec(path)?.[1]));
    if (subject === undefined) return this.#sources.madeUp;
    return /^\/proc\/\d+(\/stat|\/status)?$/.test(path) ? statusFiles(subject) : processFiles(subject);
  }

  readonly #numberOf = (key: string): number =>
    getOrCreate(this.#inodeNumbers, key, () => this.#inodeNumbers.size + 2);

  #miss(path: string): never {
    const { missed } = this;
    missed.delete(path);
    missed.add(path);
    if (missed.size > missedMax) missed.delete(missed.values().next().value!);
    return fail('ENOENT');
  }
}
