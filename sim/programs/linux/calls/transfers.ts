/** The system calls that read and write, whatever a descriptor refers to. */

import { CallFailure, fail } from '../abi/errors.ts';
import { O_APPEND, O_PATH } from '../abi/flags.ts';
import { asBuffer, longs } from '../abi/structs.ts';
import type { OpenFile } from '../descriptors/open-file.ts';
import { DiskFile } from '../files/disk-file.ts';
import { DeviceFile } from '../files/made-up.ts';
import { SeekableFile } from '../files/node.ts';
import type { CallTable, LinuxKernel } from '../kernel.ts';
import type { LinuxThread } from '../processes/process.ts';
import { SIGPIPE } from '../processes/signals.ts';
import type { CallResult, CallWait } from '../scheduling/wait.ts';
import { transferBytesMax, UserBuffers } from './arguments.ts';

const [RWF_HIPRI, RWF_DSYNC, RWF_SYNC, RWF_NOWAIT] = [1, 2, 4, 8];
const [SEEK_SET, SEEK_CUR, SEEK_END, SEEK_DATA, SEEK_HOLE] = [0, 1, 2, 3, 4];

/** Waits until an attempt on a file has a result, unless the file must not block. */
export function waitFor(
  thread: LinuxThread,
  file: OpenFile,
  direction: 'read' | 'write',
  attempt: () => number | undefined,
  blocks = file.blocks,
): CallWait {
  const timeoutNs = file.timeoutsNs[direction];
  return {
    attempt,
    on: [file.changes],
    untilNs: blocks ? thread.process.kernel.scheduler.clock.nowNs + timeoutNs : 0,
    onTimeout: () => fail('EAGAIN'),
    onSignal: timeoutNs === Number.POSITIVE_INFINITY ? 'restart' : undefined,
  };
}

interface Writing {
  readonly file: OpenFile;
  readonly bytes: Buffer;
  /** Passes on what is left, and returns how much of it was taken. */
  send(rest: Buffer, isFirst: boolean): number | undefined;
  readonly blocks?: boolean;
  readonly raisesSignal?: boolean;
}

/** A write that blocks goes on until all is written. If it is cut short, it returns what it has written so far. */
export function writeAll(
  thread: LinuxThread,
  { file, bytes, send, blocks = file.blocks, raisesSignal = true }: Writing,
): CallWait {
  let done = 0;
  const attempt = () => {
    try {
      for (
        let count = send(bytes.subarray(done), done === 0);
        count !== undefined;
        count = send(bytes.subarray(done), false)
      ) {
        done += count;
        if (done === bytes.length || !blocks) return done;
      }
      return undefined;
    } catch (error) {
      if (raisesSignal && (error as CallFailure).code === 'EPIPE')
        thread.process.signal({ signal: SIGPIPE, pid: thread.process.pid }, thread);
      if (done > 0 && error instanceof CallFailure) return done;
      throw error;
    }
  };
  return Object.assign(waitFor(thread, file, 'write', attempt, blocks), {
    onTimeout: () => done || fail('EAGAIN'),
    onInterruption: () => done || undefined,
  });
}

function openFor(thread: LinuxThread, fd: number, direction: 'read' | 'write'): OpenFile {
  const file = thread.file(fd);
  return (direction === 'read' ? file.isReadable : file.isWritable) && (file.flags & O_PATH) === 0
    ? file
    : fail('EBADF');
}

function seekable(file: OpenFile): SeekableFile {
  if (file.flags & O_PATH) fail('EBADF');
  return file instanceof SeekableFile ? file : fail('ESPIPE');
}

/** Undefined if the call has no offset, or the file is a device, which ignores it. */
function offsetIn(thread: LinuxThread, fd: number, offset: number | undefined): number | undefined {
  if (offset === undefined) return undefined;
  if (offset < 0) fail('EINVAL');
  return thread.file(fd) instanceof DeviceFile ? undefined : seekable(thread.file(fd)) && offset;
}

/** @param given undefined: at the position of the file */
function read(thread: LinuxThread, fd: number, buffers: UserBuffers, given?: number): CallResult {
  const [offset, file] = [offsetIn(thread, fd, given), openFor(thread, fd, 'read')];
  if (file instanceof SeekableFile) {
    const count = buffers.scatter(file.readAt(offset ?? file.position, buffers.length));
    if (offset === undefined) file.position += count;
    return count;
  }
  return waitFor(thread, file, 'read', () => {
    const bytes = file.read(buffers.length);
    return bytes && buffers.scatter(bytes);
  });
}

function write(
  thread: LinuxThread,
  fd: number,
  buffers: UserBuffers,
  given?: number,
  syncs = false,
): CallResult {
  const [offset, file] = [offsetIn(thread, fd, given), openFor(thread, fd, 'write')];
  const bytes = buffers.gather();
  if (offset === undefined && !(file instanceof SeekableFile))
    return writeAll(thread, { file, bytes, send: (rest) => file.write(rest) });
  const target = seekable(file);
  // On Linux, O_APPEND also overrides an explicit offset.
  const from = target.flags & O_APPEND ? target.size : (offset ?? target.position);
  return afterWrite(
    file,
    from,
    offset === undefined ? target.write(bytes) : target.writeAt(from, bytes),
    syncs,
  );
}

/** A write with O_DSYNC only makes its own range durable. */
const afterWrite = (file: OpenFile, from: number, count: number, syncs = false): CallResult =>
  file instanceof DiskFile && (syncs || file.syncsWrites)
    ? file.sync(count, { from, to: from + count })
    : count;

/** The offset of a call that either has a pointer to one, or uses the position of the file. */
function cursorOf({ memory }: LinuxThread, file: SeekableFile, at: number) {
  const offset = at === 0 ? file.position : memory.long(at);
  if (offset < 0) fail('EINVAL');
  const advance = (count: number) => {
    if (at === 0) file.position = offset + count;
    else memory.write(at, longs(offset + count));
    return count;
  };
  return { offset, advance };
}

export function transferCalls({ unsupportedCalls }: LinuxKernel): CallTable {
  const offsetOf = (offset: number, flags: number) => {
    unsupportedCalls.checkFlags('preadv2 or pwritev2', flags, RWF_HIPRI | RWF_DSYNC | RWF_SYNC | RWF_NOWAIT);
    if (flags & RWF_NOWAIT) fail('ENOTSUP');
    return offset === -1 ? undefined : offset;
  };
  const { single, listed } = UserBuffers;
  return {
    read: (thread, fd, at, length) => read(thread, fd, single(thread, at, length)),
    readv: (thread, fd, at, count) => read(thread, fd, listed(thread, at, count | 0)),
    pread64: (thread, fd, at, length, offset) => read(thread, fd, single(thread, at, length), offset),
    preadv: (thread, fd, at, count, offset) => read(thread, fd, listed(thread, at, count | 0), offset),
    preadv2: (thread, fd, at, count, offset, _, flags) =>
      read(thread, fd, listed(thread, at, count | 0), offsetOf(offset, flags)),
    write: (thread, fd, at, length) => write(thread, fd, single(thread, at, length)),
    writev: (thread, fd, at, count) => write(thread, fd, listed(thread, at, count | 0)),
    pwrite64: (thread, fd, at, length, offset) => write(thread, fd, single(thread, at, length), offset),
    pwritev: (thread, fd, at, count, offset) => write(thread, fd, listed(thread, at, count | 0), offset),
    pwritev2: (thread, fd, at, count, offset, _, flags) =>
      write(
        thread,
        fd,
        listed(thread, at, count | 0),
        offsetOf(offset, flags),
        (flags & (RWF_DSYNC | RWF_SYNC)) !== 0,
      ),

    lseek(thread, fd, offset, whence) {
      if (thread.file(fd).name.startsWith('/dev/') && !(thread.file(fd) instanceof SeekableFile)) return 0;
      const file = seekable(thread.file(fd));
      const { position, size } = file;
      // A file system may report all of a file as data.
      if ((whence === SEEK_DATA || whence === SEEK_HOLE) && (offset < 0 || offset >= size)) fail('ENXIO');
      const target =
        {
          [SEEK_SET]: offset,
          [SEEK_CUR]: position + offset,
          [SEEK_END]: size + offset,
          [SEEK_DATA]: offset,
          [SEEK_HOLE]: size,
        }[whence | 0] ?? -1;
      file.position = target < 0 ? fail('EINVAL') : target;
      return target;
    },

    sendfile(thread, toFd, fromFd, offsetAt, length) {
      const [to, from] = [openFor(thread, toFd, 'write'), openFor(thread, fromFd, 'read')];
      if (!(from instanceof SeekableFile) || to.flags & O_APPEND) fail('EINVAL');
      const { offset, advance } = cursorOf(thread, from, offsetAt);
      const bytes = Buffer.from(
        from.readAt(offset, length < 0 ? fail('EINVAL') : Math.min(length, transferBytesMax)),
      );
      if (to instanceof SeekableFile) return afterWrite(to, to.position, advance(to.write(bytes)));
      const send = (rest: Buffer) => {
        const count = to.write(rest);
        if (count !== undefined) advance(bytes.length - rest.length + count);
        return count;
      };
      return writeAll(thread, { file: to, bytes, send });
    },

    copy_file_range(thread, fromFd, fromAt, toFd, toAt, length, flags) {
      unsupportedCalls.checkFlags('copy_file_range', flags, 0);
      const [from, to] = [openFor(thread, fromFd, 'read'), openFor(thread, toFd, 'write')];
      if (!(from instanceof SeekableFile && to instanceof SeekableFile)) fail('EINVAL');
      if (to.flags & O_APPEND) fail('EBADF');
      const [source, target] = [cursorOf(thread, from, fromAt), cursorOf(thread, to, toAt)];
      const bytes = asBuffer(
        new Uint8Array(
          from.readAt(source.offset, length < 0 ? transferBytesMax : Math.min(length, transferBytesMax)),
        ),
      );
      const isOneFile = from instanceof DiskFile && to instanceof DiskFile && from.inode === to.inode;
      if (isOneFile && Math.abs(source.offset - target.offset) < bytes.length) fail('EINVAL');
      return afterWrite(to, target.offset, target.advance(source.advance(to.writeAt(target.offset, bytes))));
    },

    // Programs take this error to mean that they must copy the bytes themselves.
    splice: () => unsupportedCalls.reject('the system call splice', 'EINVAL'),
  };
}
