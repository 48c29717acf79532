/** The system calls that create, copy, control and lock descriptors. */

import { fail } from '../abi/errors.ts';
import {
  descriptorFlags,
  O_APPEND,
  O_CLOEXEC,
  O_DIRECT,
  O_NONBLOCK,
  O_RDONLY,
  O_WRONLY,
  POLLOUT,
} from '../abi/flags.ts';
import { ints, longAt, longs, shorts, struct } from '../abi/structs.ts';
import { EventCounter } from '../descriptors/counters.ts';
import type { OpenFile } from '../descriptors/open-file.ts';
import { PipeBuffer, PipeEnd } from '../descriptors/pipe.ts';
import type { FileLock, LockTable } from '../files/locks.ts';
import { SeekableFile } from '../files/node.ts';
import { type CallTable, type LinuxKernel, lockKeyOf } from '../kernel.ts';
import { describeInterfaces } from '../network/interfaces.ts';
import { LinuxSocket } from '../network/socket.ts';
import type { LinuxThread } from '../processes/process.ts';
import type { CallResult } from '../scheduling/wait.ts';
import { give } from './arguments.ts';

const [F_DUPFD, F_GETFD, F_SETFD, F_GETFL, F_SETFL, F_GETLK, F_SETLK, F_SETLKW] = [0, 1, 2, 3, 4, 5, 6, 7];
const [F_OFD_GETLK, F_OFD_SETLK, F_OFD_SETLKW, F_DUPFD_CLOEXEC, F_SETPIPE_SZ, F_GETPIPE_SZ] = [
  36, 37, 38, 1030, 1031, 1032,
];
const [FIONREAD, FIONBIO, FIONCLEX, FIOCLEX, FICLONE, FICLONERANGE] = [
  0x541b, 0x5421, 0x5450, 0x5451, 0x40049409, 0x4020940d,
];
const [O_ASYNC, O_LARGEFILE, O_NOATIME] = [0o20000, 0o100000, 0o1000000];
/** The flags of `open` that only matter at that moment. */
const creationFlags = 0o1700 | O_CLOEXEC;
const [EFD_SEMAPHORE, LOCK_NB, CLOSE_RANGE_UNSHARE, CLOSE_RANGE_CLOEXEC] = [1, 4, 2, 4];
const pipeBytesMax = 1 << 20;
/** By the `l_type` of `fcntl`, and by the operation of `flock`. */
const rangeLockKinds: readonly FileLock['kind'][] = ['shared', 'exclusive', 'none'];
const wholeLockKinds: Readonly<Record<number, FileLock['kind']>> = { 1: 'shared', 2: 'exclusive', 8: 'none' };

export function descriptorCalls(kernel: LinuxKernel): CallTable {
  const { unsupportedCalls, locks } = kernel;
  /** The open files that have owned a lock. */
  const owners = new WeakSet<OpenFile>();

  function duplicate(
    { process: { descriptors } }: LinuxThread,
    fd: number,
    to: number,
    flags: number,
  ): number {
    unsupportedCalls.checkFlags('dup3', flags, O_CLOEXEC);
    const file = descriptors.get(fd);
    if (to < 0 || to >= descriptors.limit) fail('EBADF');
    if (descriptors.files.has(to)) descriptors.close(to);
    return descriptors.add(file, flags & O_CLOEXEC, to);
  }

  function createPipe(thread: LinuxThread, at: number, flags: number): number {
    unsupportedCalls.checkFlags('pipe2', flags, descriptorFlags);
    if (at === 0) fail('EFAULT');
    thread.process.descriptors.requireRoom(2);
    const pipe = new PipeBuffer(kernel.nextInode());
    return give(
      thread,
      at,
      ints(
        ...[O_RDONLY, O_WRONLY].map((mode) => thread.process.descriptors.add(new PipeEnd(pipe, mode), flags)),
      ),
    );
  }

  function setClosedOnExec({ process }: LinuxThread, fd: number, isClosed: boolean): number {
    process.descriptors.closedOnExec[isClosed ? 'add' : 'delete'](fd | 0);
    return 0;
  }

  /** @param file if it is the owner, the lock ends when it is closed */
  function lock(table: LockTable, wanted: FileLock, file: OpenFile, waits: boolean): CallResult {
    if (kernel.files.volume.isShared) unsupportedCalls.ignore('locks between the machines of a shared disk');
    if (wanted.owner === file && !owners.has(file)) {
      owners.add(file);
      for (const each of [locks.whole, locks.ranges]) file.closing.listeners.add(() => each.release(file));
    }
    // Linux only looks for deadlocks between the locks of processes.
    if (waits && wanted.owner !== file) table.awaited.add(wanted);
    const attempt = () => (table.set(wanted) ? 0 : table.isDeadlocked(wanted) ? fail('EDEADLK') : undefined);
    return {
      attempt,
      finish: () => void table.awaited.delete(wanted),
      on: [table.releases],
      untilNs: waits ? undefined : 0,
      onTimeout: () => fail('EAGAIN'),
      onSignal: 'restart',
    };
  }

  function lockRange(thread: LinuxThread, file: OpenFile, command: number, at: number): CallResult {
    const request = thread.memory.read(at, 32);
    const kind = rangeLockKinds[request.readUInt16LE(0)] ?? fail('EINVAL');
    const origins = file instanceof SeekableFile ? [0, file.position, file.size] : [0];
    const [from, length] = [
      (origins[request.readUInt16LE(2)] ?? fail('EINVAL')) + longAt(request, 8),
      longAt(request, 16),
    ];
    const [start, end] =
      length < 0 ? [from + length, from] : [from, length === 0 ? Number.POSITIVE_INFINITY : from + length];
    if (start < 0 || (command === F_GETLK && kind === 'none')) fail('EINVAL');
    if (command >= F_OFD_GETLK && request.readInt32LE(24) !== 0) fail('EINVAL');
    const holder =
      command >= F_OFD_GETLK ? { owner: file, pid: -1 } : { owner: thread.process, pid: thread.process.pid };
    const wanted = { file: lockKeyOf(file), kind, start, end, ...holder };
    if (command === F_GETLK || command === F_OFD_GETLK)
      return give(thread, at, encodeConflict(locks.ranges.conflictWith(wanted)));
    if ((kind === 'shared' && !file.isReadable) || (kind === 'exclusive' && !file.isWritable)) fail('EBADF');
    return lock(locks.ranges, wanted, file, command === F_SETLKW || command === F_OFD_SETLKW);
  }

  return {
    close(thread, fd) {
      thread.process.descriptors.close(fd | 0);
      return 0;
    },
    close_range(thread, first, last, flags) {
      unsupportedCalls.checkFlags('close_range', flags, CLOSE_RANGE_UNSHARE | CLOSE_RANGE_CLOEXEC);
      if (first >>> 0 > last >>> 0) fail('EINVAL');
      const { descriptors } = thread.process;
      for (const fd of [...descriptors.files.keys()].filter(
        (open) => open >= first >>> 0 && open <= last >>> 0,
      ))
        if (flags & CLOSE_RANGE_CLOEXEC) descriptors.closedOnExec.add(fd);
        else descriptors.close(fd);
      return 0;
    },
    dup: (thread, fd) => thread.process.descriptors.add(thread.file(fd)),
    dup2: (thread, fd, to) =>
      thread.file(fd) && (fd | 0) === (to | 0) ? fd | 0 : duplicate(thread, fd, to | 0, 0),
    dup3: (thread, fd, to, flags) =>
      (fd | 0) === (to | 0) ? fail('EINVAL') : duplicate(thread, fd, to | 0, flags),
    pipe: (thread, at) => createPipe(thread, at, 0),
    pipe2: createPipe,
    eventfd: (thread, count) => thread.process.descriptors.add(new EventCounter(count >>> 0, false)),
    eventfd2(thread, count, flags) {
      unsupportedCalls.checkFlags('eventfd2', flags, descriptorFlags | EFD_SEMAPHORE);
      return thread.process.descriptors.add(
        new EventCounter(count >>> 0, (flags & EFD_SEMAPHORE) !== 0),
        flags,
      );
    },

    flock(thread, fd, operation) {
      const file = thread.file(fd);
      const kind = wholeLockKinds[operation & ~LOCK_NB] ?? fail('EINVAL');
      const wanted = {
        file: lockKeyOf(file),
        owner: file,
        pid: thread.process.pid,
        kind,
        start: 0,
        end: Number.POSITIVE_INFINITY,
      };
      // Linux gives up the old lock first, so that two holders can both wait for an exclusive one.
      if (locks.whole.conflictWith(wanted) !== undefined) locks.whole.release(file);
      return lock(locks.whole, wanted, file, (operation & LOCK_NB) === 0);
    },

    fcntl(thread, fd, command, argument) {
      const [file, { descriptors }] = [thread.file(fd), thread.process];
      switch (command | 0) {
        case F_DUPFD:
        case F_DUPFD_CLOEXEC:
          if (argument >>> 0 >= descriptors.limit) fail('EINVAL');
          return descriptors.add(file, command === F_DUPFD ? 0 : O_CLOEXEC, argument | 0);
        case F_GETFD:
          return Number(descriptors.closedOnExec.has(fd | 0));
        case F_SETFD:
          return setClosedOnExec(thread, fd, (argument & 1) !== 0);
        case F_GETFL:
          return (file.flags & ~creationFlags) | (file instanceof SeekableFile ? O_LARGEFILE : 0);
        case F_SETFL: {
          const changeable = O_APPEND | O_NONBLOCK | O_DIRECT | O_NOATIME;
          if (argument & O_ASYNC) unsupportedCalls.ignore('O_ASYNC');
          file.flags = (file.flags & ~changeable) | (argument & changeable);
          return 0;
        }
        case F_GETLK:
        case F_SETLK:
        case F_SETLKW:
        case F_OFD_GETLK:
        case F_OFD_SETLK:
        case F_OFD_SETLKW:
          return lockRange(thread, file, command | 0, argument);
        case F_SETPIPE_SZ:
        case F_GETPIPE_SZ: {
          const { pipe } = file instanceof PipeEnd ? file : fail('EBADF');
          if (command === F_SETPIPE_SZ) {
            if (argument >>> 0 > pipeBytesMax) fail('EPERM');
            const bytes = (1 << Math.max(12, 32 - Math.clz32(Math.max(argument | 0, 1) - 1))) >>> 0;
            pipe.capacityBytes = bytes < pipe.inbox.length ? fail('EBUSY') : bytes;
            pipe.notify(POLLOUT);
          }
          return pipe.capacityBytes;
        }
        default:
          return unsupportedCalls.reject(`the command ${command | 0} of fcntl`, 'EINVAL');
      }
    },

    ioctl(thread, fd, wide, at) {
      const [file, request] = [thread.file(fd), wide >>> 0];
      if (request === FIONREAD) return give(thread, at, ints(file.unreadBytes));
      if (request === FIOCLEX || request === FIONCLEX)
        return setClosedOnExec(thread, fd, request === FIOCLEX);
      if (request === FIONBIO) {
        file.flags = thread.memory.int(at) === 0 ? file.flags & ~O_NONBLOCK : file.flags | O_NONBLOCK;
        return 0;
      }
      // These are the true answers: nothing here is a terminal, and ext4 cannot clone files.
      if ((request & 0xff00) === 0x5400) fail('ENOTTY');
      if (request === FICLONE || request === FICLONERANGE) fail('ENOTSUP');
      const isAboutInterfaces = file instanceof LinuxSocket && request >> 8 === 0x89;
      if (isAboutInterfaces && describeInterfaces(thread.memory, kernel.host.sockets.address, request, at))
        return 0;
      return unsupportedCalls.reject(`the request 0x${request.toString(16)} of ioctl`, 'ENOTTY');
    },
  };
}

/** The `struct flock` with which F_GETLK answers. */
function encodeConflict(lock: FileLock | undefined): Buffer {
  if (lock === undefined) return shorts(rangeLockKinds.indexOf('none'));
  const length = lock.end === Number.POSITIVE_INFINITY ? 0 : lock.end - lock.start;
  return struct(
    32,
    shorts(rangeLockKinds.indexOf(lock.kind), 0, 0, 0),
    longs(lock.start, length),
    ints(lock.pid),
  );
}
