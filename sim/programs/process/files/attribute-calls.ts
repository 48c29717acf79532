/** The functions of Node's binding `fs` that read or change the attributes of files. */
import { constants } from 'node:fs';
import type { StoredFiles } from '../../../engine/world/disk/disk.ts';
import { nodeInternals } from '../../../sandbox/modules/node-internals.ts';
import { checkDescriptor, decodePath, modeOf, numbersOf, type PathArgument } from './arguments.ts';
import { type Descriptors, deviceAt } from './descriptors.ts';
import { Errno, errno } from './errors.ts';
import { blockBytes, type Inode } from './inodes.ts';
import { step } from './requests.ts';
import type { ExistingPath, FileTree } from './tree.ts';

const { S_IFMT, X_OK } = constants;

/** What `statfs` reports for a disk without a capacity. */
const diskBytesDefault = 100 * 2 ** 30;

type Change = (inode: Inode, ...values: number[]) => Partial<Inode>;

const permissions: Change = ({ mode }, bits) => ({ mode: (mode & S_IFMT) | (bits & 0o7777) });
const times: Change = (_, accessed, modified) => ({
  accessedMs: accessed * 1000,
  modifiedMs: modified * 1000,
});
/** A user or group id of -1 leaves that id unchanged. */
const owners: Change = (inode, uid, gid) => ({
  uid: (uid | 0) === -1 ? inode.uid : uid,
  gid: (gid | 0) === -1 ? inode.gid : gid,
});

export function attributeCalls(tree: FileTree, descriptors: Descriptors, files: StoredFiles) {
  const find = (path: string, follows = true): ExistingPath =>
    descriptors.isDevice(path) ? { path: '', inode: deviceAt(path) } : tree.existing(path, follows);

  function findIfAny(path: string, follows = true): ExistingPath | undefined {
    try {
      return find(path, follows);
    } catch (error) {
      if (error === errno('ENOENT') || error === errno('ENOTDIR')) return undefined;
      throw error;
    }
  }

  /** For calls that report every error as a missing file. */
  const lookUp = <T>(path: PathArgument, result: (found: ExistingPath | undefined) => T) =>
    step('read', { syscall: 'access', path: decodePath(path) }, () => {
      try {
        return result(find(decodePath(path)));
      } catch (error) {
        if (error instanceof Errno) return result(undefined);
        throw error;
      }
    });

  const stat =
    (syscall: string) => (path: PathArgument, isBig: unknown, _: unknown, throwIfNoEntry?: boolean) =>
      step('read', { syscall, path: decodePath(path) }, () => {
        const entry = (throwIfNoEntry === false ? findIfAny : find)(decodePath(path), syscall === 'stat');
        return entry && numbersOf(tree.stat(entry), isBig);
      });

  const byPath =
    (syscall: string, change: Change, follows: boolean) =>
    (path: PathArgument, ...values: number[]) =>
      step('write', { syscall, path: decodePath(path) }, () => {
        const entry = find(decodePath(path), follows);
        tree.update(entry, change(entry.inode, ...values));
      });

  const byDescriptor =
    (syscall: string, change: Change) =>
    (fd: number, ...values: number[]) => {
      checkDescriptor(fd);
      return step('write', { syscall }, () => {
        const entry = descriptors.entry(fd);
        tree.update(entry, change(entry.inode, ...values));
      });
    };

  return {
    stat: stat('stat'),
    lstat: stat('lstat'),
    existsSync: (path: PathArgument) => lookUp(path, (found) => found !== undefined),
    internalModuleStat: (path: PathArgument) =>
      lookUp(path, (found) => (found === undefined ? errno('ENOENT').errno : Number(found.inode.isFolder))),
    access(path: PathArgument, mode: unknown) {
      const isToExecute = (modeOf(mode) & X_OK) !== 0;
      return step('read', { syscall: 'access', path: decodePath(path) }, () => {
        const { inode } = find(decodePath(path));
        if (isToExecute && !inode.isFolder && (inode.mode & 0o111) === 0) throw errno('EACCES');
      });
    },
    statfs: (path: PathArgument, isBig: unknown) =>
      step('read', { syscall: 'statfs', path: decodePath(path) }, () => {
        find(decodePath(path));
        return numbersOf(statfsFields(files), isBig);
      }),
    chmod: byPath('chmod', permissions, true),
    fchmod: byDescriptor('fchmod', permissions),
    chown: byPath('chown', owners, true),
    lchown: byPath('lchown', owners, false),
    fchown: byDescriptor('fchown', owners),
    utimes: byPath('utime', times, true),
    lutimes: byPath('lutime', times, false),
    futimes: byDescriptor('futime', times),
  };
}

function statfsFields(files: StoredFiles): number[] {
  const { capacityBytes } = files.traits;
  const bytes = Number.isFinite(capacityBytes) ? capacityBytes : diskBytesDefault;
  const free = Math.floor(Math.max(0, bytes - files.usedBytes()) / blockBytes);
  const inodes = 2 ** 22;
  const [ext4, blocks] = [0xef53, Math.ceil(bytes / blockBytes)];
  // Later releases of Node 26 report the size of a fragment, too.
  const hasFragments = 'frsize' in nodeInternals().require('internal/fs/utils').getStatFsFromBinding([]);
  const sizes = hasFragments ? [blockBytes, blockBytes] : [blockBytes];
  return [ext4, ...sizes, blocks, free, free, inodes, inodes - files.list('').length];
}
