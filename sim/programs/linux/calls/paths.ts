/** The system calls that take a path: opening, looking at and changing the names and attributes of files. */

import { posix } from 'node:path';
import type { Inode } from '../../process/files/inodes.ts';
import { fail } from '../abi/errors.ts';
import {
  O_ACCMODE,
  O_CREAT,
  O_EXCL,
  O_TRUNC,
  O_WRONLY,
  S_IFDIR,
  S_IFIFO,
  S_IFLNK,
  S_IFMT,
  S_IFREG,
  S_IFSOCK,
  userId,
} from '../abi/flags.ts';
import { cString, ints, longAt, longs, pageBytes, shorts, struct } from '../abi/structs.ts';
import { IN_ATTRIB } from '../descriptors/inotify.ts';
import type { FileStatus } from '../descriptors/open-file.ts';
import { PipeEnd } from '../descriptors/pipe.ts';
import { DiskFile, DiskNode } from '../files/disk-file.ts';
import { type FileNode, isOfType, SeekableFile } from '../files/node.ts';
import type { CallHandler, CallTable, LinuxKernel } from '../kernel.ts';
import type { LinuxThread } from '../processes/process.ts';
import { each, give } from './arguments.ts';

const [AT_FDCWD, AT_SYMLINK_NOFOLLOW, AT_REMOVEDIR, AT_SYMLINK_FOLLOW, AT_EMPTY_PATH] = [
  -100, 0x100, 0x200, 0x400, 0x1000,
];
const [O_TMPFILE, RENAME_NOREPLACE, X_OK, W_OK, R_OK] = [0o20000000, 1, 1, 2, 4];
const [UTIME_NOW, UTIME_OMIT, STATX_BASIC_STATS, EXT4_SUPER_MAGIC] = [0x3fffffff, 0x3ffffffe, 0x7ff, 0xef53];
const [direntHeaderBytes, targetBytesMax] = [19, 4095];

const timeOf = (ms: number): number[] => {
  const us = Math.round(ms * 1000);
  const seconds = Math.floor(us / 1e6);
  return [seconds, (us - seconds * 1e6) * 1000];
};
const blocksOf = (size: number): number => 8 * Math.ceil(size / pageBytes);

function encodeStat(status: FileStatus): Buffer {
  const { device, inode, links, mode, owner, kind = 0, size } = status;
  const times = [status.accessedMs, status.modifiedMs, status.changedMs].flatMap(timeOf);
  return struct(
    144,
    longs(device, inode, links),
    ints(mode, owner, owner, 0),
    longs(kind, size, pageBytes, blocksOf(size), ...times),
  );
}

function encodeStatx(status: FileStatus): Buffer {
  const { device, inode, links, mode, owner, kind = 0, size } = status;
  const times = [status.accessedMs, 0, status.changedMs, status.modifiedMs].flatMap(timeOf);
  return struct(
    256,
    ints(STATX_BASIC_STATS, pageBytes, 0, 0, links, owner, owner, mode),
    longs(inode, size, blocksOf(size), 0, ...times),
    ints(kind >> 8, kind & 255, device >> 8, device & 255),
  );
}

/** A disk of 1 TiB that is nearly empty, because many servers refuse to write to a fuller one. */
const fileSystemStatus = struct(
  120,
  longs(
    EXT4_SUPER_MAGIC,
    pageBytes,
    2 ** 28,
    2 ** 28 - 2 ** 20,
    2 ** 28 - 2 ** 20,
    2 ** 24,
    2 ** 23,
    0,
    255,
    pageBytes,
  ),
);

/** The path that a call names, which may be relative to an open folder. */
export function pathAt(thread: LinuxThread, folderFd: number, at: number): string {
  const given = thread.memory.text(at);
  if (given.startsWith('/') || given === '' || (folderFd | 0) === AT_FDCWD) return given;
  const folder = thread.file(folderFd);
  if (!(folder instanceof SeekableFile && folder.isFolder)) fail('ENOTDIR');
  return `${folder.path || fail('ENOENT')}/${given}`;
}

export function pathCalls(kernel: LinuxKernel): CallTable {
  const { files, unsupportedCalls, host } = kernel;
  const { tree, watchers } = files.volume;
  const isDescriptor = (thread: LinuxThread, fd: number, at: number, flags: number) =>
    (fd | 0) !== AT_FDCWD && (at === 0 || ((flags & AT_EMPTY_PATH) !== 0 && thread.memory.text(at) === ''));
  const nodeAt = (thread: LinuxThread, fd: number, at: number, flags = 0): FileNode =>
    files.existing(
      thread,
      pathAt(thread, fd, at) || (flags & AT_EMPTY_PATH ? '.' : ''),
      (flags & AT_SYMLINK_NOFOLLOW) === 0,
    );
  const statusAt = (thread: LinuxThread, fd: number, at: number, flags: number): FileStatus =>
    (isDescriptor(thread, fd, at, flags) ? thread.file(fd) : nodeAt(thread, fd, at, flags)).status();
  /** Where a new name would be. */
  const placeAt = (thread: LinuxThread, fd: number, at: number) =>
    files.resolve(thread, pathAt(thread, fd, at).replace(/(?<=[^/])\/+$/, ''), false);

  const endsInSlash = (thread: LinuxThread, at: number) => thread.memory.text(at).endsWith('/');
  /** Like `placeAt`, for something other than a folder. */
  function filePlaceAt(thread: LinuxThread, fd: number, at: number) {
    const place = placeAt(thread, fd, at);
    return place.node === undefined && endsInSlash(thread, at) ? fail('ENOENT') : place;
  }

  /** Programs do without O_TMPFILE, but not without a way to give such a file a name. So it is only offered where O_EXCL rules that out. */
  function openUnnamed(thread: LinuxThread, folder: string, flags: number, mode: number): DiskFile {
    if ((flags & O_ACCMODE) === 0) fail('EINVAL');
    if (!isOfType(files.existing(thread, folder), S_IFDIR)) fail('ENOTDIR');
    if ((flags & O_EXCL) === 0) unsupportedCalls.reject('O_TMPFILE without O_EXCL', 'ENOTSUP');
    return DiskFile.unnamed(files.volume, kernel.nextInode(), mode & 0o7777 & ~thread.process.umask, flags);
  }

  /** Changes the attributes of a file. Those of pipes and sockets mean nothing. */
  function update(
    thread: LinuxThread,
    fd: number,
    at: number,
    flags: number,
    attributesOf: (inode: Inode) => Partial<Inode>,
  ): number {
    const file = isDescriptor(thread, fd, at, flags) ? thread.file(fd) : undefined;
    if (file !== undefined && !(file instanceof DiskFile))
      return file instanceof SeekableFile ? fail('EPERM') : 0;
    const entry = file ?? files.changingNode(nodeAt(thread, fd, at, flags), 'setattr');
    tree.update(entry, attributesOf(entry.inode));
    watchers.changed(entry, IN_ATTRIB);
    return 0;
  }
  const setMode = (thread: LinuxThread, fd: number, at: number, mode: number, flags = 0) =>
    update(thread, fd, at, flags, (inode) => ({ mode: (inode.mode & S_IFMT) | (mode & 0o7777) }));
  const setOwner = (thread: LinuxThread, fd: number, at: number, user: number, group: number, flags = 0) =>
    update(thread, fd, at, flags, () =>
      [user, group].every((id) => [-1, userId].includes(id | 0)) ? {} : fail('EPERM'),
    );

  /** @param unitNs that of the fractions of the two times, or 0 if they have none */
  function setTimes(
    thread: LinuxThread,
    fd: number,
    at: number,
    timesAt: number,
    flags: number,
    unitNs: number,
  ): number {
    const msOf = (index: number, old: number) => {
      if (timesAt === 0) return host.clock.now();
      if (unitNs === 0) return 1000 * thread.memory.long(timesAt + 8 * index);
      const time = thread.memory.read(timesAt + 16 * index, 16);
      const fraction = longAt(time, 8);
      const isSpecial = unitNs === 1 && [UTIME_NOW, UTIME_OMIT].includes(fraction);
      if (!isSpecial && (fraction < 0 || fraction * unitNs >= 1e9)) fail('EINVAL');
      return fraction === UTIME_OMIT
        ? old
        : fraction === UTIME_NOW
          ? host.clock.now()
          : 1000 * longAt(time, 0) + (fraction * unitNs) / 1e6;
    };
    return update(thread, fd, at, flags, (inode) => ({
      accessedMs: msOf(0, inode.accessedMs),
      modifiedMs: msOf(1, inode.modifiedMs),
    }));
  }

  function changeFolder(thread: LinuxThread, path: string): number {
    const node = files.existing(thread, path);
    thread.process.cwd = isOfType(node, S_IFDIR) ? node.path : fail('ENOTDIR');
    return 0;
  }

  const calls = {
    openat(thread, fd, at, flags, mode) {
      const path = pathAt(thread, fd, at);
      thread.process.descriptors.requireRoom();
      const file =
        flags & O_TMPFILE
          ? openUnnamed(thread, path, flags | 0, mode)
          : files.open(thread, path, flags | 0, mode);
      const add = () => thread.process.descriptors.add(file, flags);
      return file instanceof PipeEnd && file.node !== undefined ? file.waitForPartner(add) : add();
    },
    newfstatat: (thread, fd, at, statusTo, flags) =>
      give(thread, statusTo || fail('EFAULT'), encodeStat(statusAt(thread, fd, at, flags))),
    faccessat2(thread, fd, at, wanted, flags) {
      if (wanted & ~(R_OK | W_OK | X_OK)) fail('EINVAL');
      const node = nodeAt(thread, fd, at, flags);
      if (wanted & X_OK && (node.mode & 0o111) === 0) fail('EACCES');
      return wanted & W_OK && !(node instanceof DiskNode) && (node.mode & 0o002) === 0 ? fail('EACCES') : 0;
    },
    readlinkat(thread, fd, at, to, length) {
      const node = isDescriptor(thread, fd, at, AT_EMPTY_PATH)
        ? files.existing(thread, thread.file(fd).name, false)
        : nodeAt(thread, fd, at, AT_SYMLINK_NOFOLLOW);
      const bytes = Buffer.from(
        isOfType(node, S_IFLNK) && (length | 0) > 0 ? node.target() : fail('EINVAL'),
      ).subarray(0, length | 0);
      return give(thread, to, bytes) + bytes.length;
    },
    mkdirat(thread, fd, at, mode) {
      files.create(thread, placeAt(thread, fd, at), S_IFDIR | (mode & 0o1777), 'mkdir');
      return 0;
    },
    mknodat(thread, fd, at, mode) {
      const type = mode & S_IFMT || S_IFREG;
      files.create(
        thread,
        filePlaceAt(thread, fd, at),
        [S_IFREG, S_IFIFO, S_IFSOCK].includes(type) ? type | (mode & 0o7777) : fail('EPERM'),
        'mknod',
      );
      return 0;
    },
    symlinkat(thread, targetAt, fd, at) {
      const target = thread.memory.text(targetAt) || fail('ENOENT');
      if (Buffer.byteLength(target) > targetBytesMax) fail('ENAMETOOLONG');
      Object.assign(files.create(thread, filePlaceAt(thread, fd, at), S_IFLNK, 'symlink').inode, {
        target,
        mode: S_IFLNK | 0o777,
      });
      return 0;
    },
    linkat(thread, fromFd, fromAt, toFd, toAt, flags) {
      unsupportedCalls.checkFlags('linkat', flags, AT_SYMLINK_FOLLOW);
      const [from, to] = [
        nodeAt(thread, fromFd, fromAt, flags & AT_SYMLINK_FOLLOW ? 0 : AT_SYMLINK_NOFOLLOW),
        filePlaceAt(thread, toFd, toAt),
      ];
      if (to.node !== undefined) fail('EEXIST');
      const { path, inode } = from instanceof DiskNode ? from : fail('EXDEV');
      tree.link(path, files.changing(to, 'link').path);
      watchers.created({ path: to.path, inode });
      return 0;
    },
    unlinkat(thread, fd, at, flags) {
      unsupportedCalls.checkFlags('unlinkat', flags, AT_REMOVEDIR);
      const isFolder = (flags & AT_REMOVEDIR) !== 0;
      if (isFolder && posix.basename(thread.memory.text(at)) === '.') fail('EINVAL');
      const node = placeAt(thread, fd, at).node ?? fail('ENOENT');
      if (!isOfType(node, S_IFDIR) && endsInSlash(thread, at)) fail('ENOTDIR');
      const entry = files.changingNode(node, isFolder ? 'rmdir' : 'unlink');
      tree[isFolder ? 'rmdir' : 'unlink'](entry.path);
      watchers.removed(entry);
      return 0;
    },
    renameat2(thread, fromFd, fromAt, toFd, toAt, flags) {
      unsupportedCalls.checkFlags('renameat2', flags, RENAME_NOREPLACE);
      const [from, to] = [placeAt(thread, fromFd, fromAt), placeAt(thread, toFd, toAt)];
      if ([fromAt, toAt].some((at) => ['.', '..'].includes(posix.basename(thread.memory.text(at)))))
        fail('EBUSY');
      const node = from.node ?? fail('ENOENT');
      if (flags & RENAME_NOREPLACE && to.node !== undefined) fail('EEXIST');
      if (!isOfType(node, S_IFDIR) && (endsInSlash(thread, fromAt) || endsInSlash(thread, toAt)))
        fail('ENOTDIR');
      const entry = files.changingNode(node, 'rename');
      tree.rename(entry.path, files.changing(to, 'rename').path);
      watchers.moved(entry, to.path, to.node instanceof DiskNode ? to.node : undefined);
      for (const process of kernel.processes.values())
        if (`${process.cwd}/`.startsWith(`${from.path}/`))
          process.cwd = to.path + process.cwd.slice(from.path.length);
      return 0;
    },
  } satisfies Record<string, CallHandler>;

  return {
    ...calls,
    open: (thread, at, flags, mode) => calls.openat(thread, AT_FDCWD, at, flags, mode),
    creat: (thread, at, mode) => calls.openat(thread, AT_FDCWD, at, O_CREAT | O_WRONLY | O_TRUNC, mode),
    stat: (thread, at, to) => calls.newfstatat(thread, AT_FDCWD, at, to, 0),
    lstat: (thread, at, to) => calls.newfstatat(thread, AT_FDCWD, at, to, AT_SYMLINK_NOFOLLOW),
    fstat: (thread, fd, to) => give(thread, to || fail('EFAULT'), encodeStat(thread.file(fd).status())),
    statx: (thread, fd, at, flags, _, to) => give(thread, to, encodeStatx(statusAt(thread, fd, at, flags))),
    statfs: (thread, at, to) => nodeAt(thread, AT_FDCWD, at) && give(thread, to, fileSystemStatus),
    fstatfs: (thread, fd, to) => thread.file(fd) && give(thread, to, fileSystemStatus),
    access: (thread, at, wanted) => calls.faccessat2(thread, AT_FDCWD, at, wanted, 0),
    faccessat: (thread, fd, at, wanted) => calls.faccessat2(thread, fd, at, wanted, 0),
    readlink: (thread, at, to, length) => calls.readlinkat(thread, AT_FDCWD, at, to, length),
    mkdir: (thread, at, mode) => calls.mkdirat(thread, AT_FDCWD, at, mode),
    mknod: (thread, at, mode) => calls.mknodat(thread, AT_FDCWD, at, mode),
    symlink: (thread, targetAt, at) => calls.symlinkat(thread, targetAt, AT_FDCWD, at),
    link: (thread, from, to) => calls.linkat(thread, AT_FDCWD, from, AT_FDCWD, to, 0),
    unlink: (thread, at) => calls.unlinkat(thread, AT_FDCWD, at, 0),
    rmdir: (thread, at) => calls.unlinkat(thread, AT_FDCWD, at, AT_REMOVEDIR),
    rename: (thread, from, to) => calls.renameat2(thread, AT_FDCWD, from, AT_FDCWD, to, 0),
    renameat: (thread, fromFd, from, toFd, to) => calls.renameat2(thread, fromFd, from, toFd, to, 0),
    chmod: (thread, at, mode) => setMode(thread, AT_FDCWD, at, mode),
    fchmod: (thread, fd, mode) => setMode(thread, fd, 0, mode),
    fchmodat: (thread, fd, at, mode) => setMode(thread, fd, at, mode),
    fchmodat2: setMode,
    chown: (thread, at, user, group) => setOwner(thread, AT_FDCWD, at, user, group),
    lchown: (thread, at, user, group) => setOwner(thread, AT_FDCWD, at, user, group, AT_SYMLINK_NOFOLLOW),
    fchown: (thread, fd, user, group) => setOwner(thread, fd, 0, user, group),
    fchownat: setOwner,
    utime: (thread, at, timesAt) => setTimes(thread, AT_FDCWD, at, timesAt, 0, 0),
    utimes: (thread, at, timesAt) => setTimes(thread, AT_FDCWD, at, timesAt, 0, 1000),
    utimensat: (thread, fd, at, timesAt, flags) => setTimes(thread, fd, at, timesAt, flags, 1),
    // No file has extended attributes.
    ...each('getxattr lgetxattr fgetxattr removexattr lremovexattr fremovexattr', () => fail('ENODATA')),
    ...each('listxattr llistxattr flistxattr', () => 0),
    ...each('setxattr lsetxattr fsetxattr', () =>
      unsupportedCalls.reject('extended attributes of files', 'ENOTSUP'),
    ),

    chdir: (thread, at) => changeFolder(thread, thread.memory.text(at)),
    fchdir: (thread, fd) =>
      changeFolder(thread, thread.file(fd) instanceof SeekableFile ? thread.file(fd).name : fail('ENOTDIR')),
    getcwd(thread, at, length) {
      const bytes = cString(files.existing(thread, '.').path);
      return bytes.length > length ? fail('ERANGE') : give(thread, at, bytes) + bytes.length;
    },
    umask({ process }, mask) {
      const old = process.umask;
      process.umask = mask & 0o777;
      return old;
    },

    getdents64(thread, fd, at, roomBytes) {
      const folder = thread.file(fd);
      if (!(folder instanceof SeekableFile && folder.isFolder)) fail('ENOTDIR');
      const path = folder.path || fail('ENOENT');
      if (folder.position === 0 || folder.listing === undefined)
        folder.listing = ['.', '..', ...files.namesIn(files.existing(thread, path))];
      const entries: Buffer[] = [];
      for (let used = 0; folder.position < folder.listing.length; folder.position += 1) {
        const name = folder.listing[folder.position]!;
        const { inode, mode } = files.nodeAt(thread, posix.join(path, name))?.status() ?? {};
        if (inode === undefined) continue;
        const size = (direntHeaderBytes + Buffer.byteLength(name) + 8) & ~7;
        used += size;
        if (used > roomBytes >>> 0) break;
        entries.push(
          struct(
            size,
            longs(inode, folder.position + 1),
            shorts(size),
            Buffer.from([mode! >> 12]),
            Buffer.from(name),
          ),
        );
      }
      if (entries.length === 0 && folder.position < folder.listing.length) fail('EINVAL');
      return give(thread, at, Buffer.concat(entries)) + Buffer.concat(entries).length;
    },
  };
}
