/** The functions of Node's bindings `fs` and `fs_dir` that list, create, change and remove names. */

import { constants } from 'node:fs';
import { posix } from 'node:path';
import type { Random } from '../../../../protocols/host.ts';
import type { ProcessHost } from '../../../engine/world/programs/process-host.ts';
import { decodePath, encoded, type PathArgument } from './arguments.ts';
import { Errno, errno } from './errors.ts';
import { type Requests, type Steps, step } from './requests.ts';
import type { ExistingPath, FileTree } from './tree.ts';

const { UV_DIRENT_DIR, UV_DIRENT_FILE, UV_DIRENT_LINK } = constants as unknown as Record<string, number>;
const letters = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789';

const typeOf = ({ inode }: ExistingPath) =>
  inode.isFolder ? UV_DIRENT_DIR : inode.isSymbolicLink ? UV_DIRENT_LINK : UV_DIRENT_FILE;
const nameOf = ({ path }: ExistingPath, encoding: unknown) => encoded(posix.basename(path), encoding);

const change = <T>(syscall: string, path: PathArgument, run: (path: string) => T) =>
  step('write', { syscall, path: decodePath(path) }, () => run(decodePath(path)));
const look = <T>(syscall: string, path: PathArgument, run: (path: string) => T) =>
  step('read', { syscall, path: decodePath(path) }, () => run(decodePath(path)));

export const temporaryPath = (prefix: PathArgument, random: Random): string =>
  decodePath(prefix) +
  Array.from({ length: 6 }, () => letters[random.below(letters.length, 'mkdtemp')]).join('');

export function nameCalls(tree: FileTree, random: Random) {
  /** Returns the first folder that it has created. */
  function mkdirAll(path: string, permissions: number): string | undefined {
    try {
      tree.mkdir(path, permissions);
      return path;
    } catch (error) {
      if (error === errno('EEXIST') && tree.existing(path).inode.isFolder) return undefined;
      if (error !== errno('ENOENT') || path === '' || posix.dirname(path) === path) throw error;
    }
    const first = mkdirAll(posix.dirname(path), permissions);
    if (tree.resolve(path).inode === undefined) tree.mkdir(path, permissions);
    return first ?? path;
  }

  function* removeAll(path: PathArgument): Steps<void> {
    const found = yield* look('rm', path, (given) => tree.resolve(given, false));
    if (found.inode === undefined) return;
    if (!found.inode.isFolder) return yield* change('rm', path, (given) => tree.unlink(given));
    for (const below of tree.list(found as ExistingPath)) yield* removeAll(below.path);
    yield* change('rm', path, (given) => tree.rmdir(given));
  }

  /** A symbolic link may lead to a folder, too. */
  function leadsToFolder({ path }: ExistingPath): boolean {
    try {
      return tree.existing(path).inode.isFolder;
    } catch (error) {
      if (error instanceof Errno) return false;
      throw error;
    }
  }

  /** Lists folder after folder, breadth first. With types, Node also wants to know how many names each folder has. */
  function* readdirRecursive(path: PathArgument, encoding: unknown, withTypes: boolean): Steps<unknown[]> {
    const folders = [''];
    const [names, types, counts]: [unknown[], unknown[], number[]] = [[], [], []];
    for (const folder of folders) {
      const place = folder === '' ? path : posix.join(decodePath(path), folder);
      const entries = yield* look('scandir', place, (given) => tree.list(tree.existing(given)));
      counts.push(entries.length);
      for (const entry of entries) {
        const relative = posix.join(folder, posix.basename(entry.path));
        names.push(withTypes ? nameOf(entry, encoding) : encoded(relative, encoding));
        types.push(typeOf(entry));
        if (leadsToFolder(entry)) folders.push(relative);
      }
    }
    return withTypes ? [names, types, counts, folders.map((folder) => encoded(folder, encoding))] : names;
  }

  const withTwoPaths = (syscall: 'rename' | 'link' | 'symlink') => (from: PathArgument, to: PathArgument) => {
    const call = { syscall, path: decodePath(from), dest: decodePath(to) };
    return step('write', call, () => tree[syscall](call.path, call.dest));
  };

  return {
    rename: withTwoPaths('rename'),
    link: withTwoPaths('link'),
    symlink: withTwoPaths('symlink'),
    unlink: (path: PathArgument) => change('unlink', path, (given) => tree.unlink(given)),
    rmdir: (path: PathArgument) => change('rmdir', path, (given) => tree.rmdir(given)),
    rmSync: removeAll,
    mkdir: (path: PathArgument, permissions = 0o777, isRecursive = false) =>
      change('mkdir', path, (given) =>
        isRecursive ? mkdirAll(given, permissions) : void tree.mkdir(given, permissions),
      ),
    mkdtemp: (prefix: PathArgument, encoding: unknown) =>
      change('mkdtemp', `${decodePath(prefix)}XXXXXX`, () => {
        const path = temporaryPath(prefix, random);
        tree.mkdir(path, 0o700);
        return encoded(path, encoding);
      }),
    readdir: (path: PathArgument, encoding: unknown, withTypes: boolean) =>
      look('scandir', path, (given) => {
        const entries = tree.list(tree.existing(given));
        const names = entries.map((entry) => nameOf(entry, encoding));
        return withTypes ? [names, entries.map(typeOf)] : names;
      }),
    readdirRecursive,
    readlink: (path: PathArgument, encoding: unknown) =>
      look('readlink', path, (given) => {
        const { inode } = tree.existing(given, false);
        if (!inode.isSymbolicLink) throw errno('EINVAL');
        return encoded(inode.target, encoding);
      }),
    realpath: (path: PathArgument, encoding: unknown) =>
      look('realpath', path, (given) => encoded(tree.existing(given).path, encoding)),
  };
}

/** The binding `fs_dir`. An open folder lists what was in it when it was opened. Unlike `readdir`, it does not sort. */
export function folderBinding(tree: FileTree, requests: Requests, { run, diskName }: ProcessHost): object {
  const opendir = (path: PathArgument) =>
    look('opendir', path, (given) => {
      const sorted = tree.list(tree.existing(given));
      const entries = run.linux.inDirectoryOrder(diskName, sorted, (entry) => posix.basename(entry.path));
      const next = (encoding: unknown, count: number) =>
        entries.splice(0, count).flatMap((entry) => [nameOf(entry, encoding), typeOf(entry)]);
      return requests.offerAll({
        read: (encoding: unknown, count: number) =>
          step('read', { syscall: 'readdir' }, () => (entries.length === 0 ? null : next(encoding, count))),
        close: () => step('read', { syscall: 'closedir' }, () => {}),
      });
    });
  return requests.offerAll({ opendir, opendirSync: opendir });
}
