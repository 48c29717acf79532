/** The kernel's asynchronous reads and writes. See io_submit(2). Each request takes as long as a sync. */

import { fail } from '../abi/errors.ts';
import { O_APPEND } from '../abi/flags.ts';
import { longAt, longs, pageBytes } from '../abi/structs.ts';
import { EventCounter } from '../descriptors/counters.ts';
import { DiskFile } from '../files/disk-file.ts';
import type { CallTable, LinuxKernel } from '../kernel.ts';
import type { LinuxThread } from '../processes/process.ts';
import { WaitQueue } from '../scheduling/wait.ts';
import { durationAt, give, UserBuffers } from './arguments.ts';

const [PREAD, PWRITE, FSYNC, FDSYNC, PREADV, PWRITEV] = [0, 1, 2, 3, 7, 8];
const [IOCB_FLAG_RESFD, RWF_HIPRI, RWF_DSYNC, RWF_SYNC, RWF_NOWAIT] = [1, 1, 2, 4, 8];

interface AioContext {
  /** Each is a `struct io_event`. */
  readonly completions: Buffer[];
  readonly changes: WaitQueue;
}

export function aioCalls(kernel: LinuxKernel): CallTable {
  const { unsupportedCalls, files, scheduler } = kernel;
  /** By the process and the address of each context. */
  const contexts = new Map<string, AioContext>();
  const contextOf = ({ process }: LinuxThread, id: number) =>
    contexts.get(`${process.pid} ${id}`) ?? fail('EINVAL');

  /** Moves the bytes at once, and returns the function that completes the request. */
  function start(thread: LinuxThread, request: Buffer, file: DiskFile): () => number {
    const [kind, at, length, offset] = [
      request.readUInt16LE(16),
      longAt(request, 24),
      longAt(request, 32),
      longAt(request, 40),
    ];
    if (![PREAD, PWRITE, FSYNC, FDSYNC, PREADV, PWRITEV].includes(kind))
      unsupportedCalls.reject(`the operation ${kind} of io_submit`, 'EINVAL');
    unsupportedCalls.checkFlags(
      'io_submit',
      request.readInt32LE(12),
      RWF_HIPRI | RWF_DSYNC | RWF_SYNC | RWF_NOWAIT,
    );
    const buffers =
      kind >= PREADV ? UserBuffers.listed(thread, at, length) : UserBuffers.single(thread, at, length);
    const isRead = kind === PREAD || kind === PREADV;
    const from = !isRead && file.flags & O_APPEND ? file.size : offset;
    const count = isRead
      ? buffers.scatter(file.readAt(from, buffers.length))
      : file.writeAt(from, buffers.gather());
    const isSync = kind === FSYNC || kind === FDSYNC;
    const syncs =
      isSync || (!isRead && (file.syncsWrites || request.readInt32LE(12) & (RWF_DSYNC | RWF_SYNC)));
    const endSync = syncs ? file.beginSync(isSync ? undefined : { from, to: from + count }) : undefined;
    return () => {
      endSync?.();
      return count;
    };
  }

  function submit(thread: LinuxThread, context: AioContext, at: number): void {
    const request = thread.memory.read(at, 64);
    const file = thread.file(request.readInt32LE(20));
    const counter =
      request.readInt32LE(56) & IOCB_FLAG_RESFD ? thread.file(request.readInt32LE(60)) : undefined;
    const kind = request.readUInt16LE(16);
    if ([PREAD, PREADV].includes(kind) && !file.isReadable) fail('EBADF');
    if ([PWRITE, PWRITEV].includes(kind) && !file.isWritable) fail('EBADF');
    if (longAt(request, 40) < 0 || (counter && !(counter instanceof EventCounter))) fail('EINVAL');
    const finish = kernel.resultOf(thread.process, () =>
      start(thread, request, file instanceof DiskFile ? file : fail('EINVAL')),
    );
    files.volume.afterSync(() => {
      const result = typeof finish === 'number' ? finish : kernel.resultOf(thread.process, finish);
      context.completions.push(Buffer.concat([request.subarray(0, 8), longs(at, result, 0)]));
      context.changes.notify();
      counter?.write(longs(1));
    });
  }

  return {
    io_setup(thread, count, at) {
      if ((count | 0) <= 0) fail('EINVAL');
      // Libraries look for a ring of events at the address of a context, and make the system call if they find zeros.
      const id = thread.space.mapZeros(0, pageBytes);
      contexts.set(`${thread.process.pid} ${id}`, { completions: [], changes: new WaitQueue() });
      return give(thread, at, longs(id));
    },
    io_destroy(thread, id) {
      contextOf(thread, id).changes.notify();
      contexts.delete(`${thread.process.pid} ${id}`);
      return 0;
    },
    io_submit(thread, id, count, at) {
      const context = count < 0 ? fail('EINVAL') : contextOf(thread, id);
      for (let index = 0; index < count; index += 1) {
        const failure = kernel.resultOf(thread.process, () =>
          submit(thread, context, thread.memory.long(at + 8 * index)),
        );
        if (typeof failure === 'number') return index || failure;
      }
      return count;
    },
    io_getevents(thread, id, countMin, countMax, at, timeAt) {
      const { completions, changes } = contextOf(thread, id);
      const take = () => {
        const taken = completions.splice(0, countMax);
        return give(thread, at, Buffer.concat(taken)) + taken.length;
      };
      // Another thread may have destroyed the context.
      const attempt = () =>
        contextOf(thread, id).completions.length >= Math.max(1, countMin) ? take() : undefined;
      return {
        attempt,
        on: [changes],
        untilNs: countMin === 0 ? 0 : scheduler.clock.nowNs + durationAt(thread, timeAt),
        onTimeout: take,
      };
    },
  };
}
