/** The system calls that wait for one of several descriptors. */
import { fail } from '../abi/errors.ts';
import { O_CLOEXEC, POLLERR, POLLHUP, POLLIN, POLLOUT, withSynonyms } from '../abi/flags.ts';
import { timespec, timeval } from '../abi/structs.ts';
import { Epoll } from '../descriptors/epoll.ts';
import { DeviceFile } from '../files/made-up.ts';
import { SeekableFile } from '../files/node.ts';
import type { CallTable, LinuxKernel } from '../kernel.ts';
import type { LinuxThread } from '../processes/process.ts';
import type { CallWait } from '../scheduling/wait.ts';
import { durationAt, signalSetAt } from './arguments.ts';

const [EPOLL_CTL_ADD, EPOLL_CTL_DEL, EPOLL_CTL_MOD] = [1, 2, 3];
const POLLNVAL = 0x20;
const [pollEntryBytes, epollEventBytes] = [8, 12];
/** What counts as ready for each of the three sets of `select`. Nothing has urgent data. */
const selectedEvents = [POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, 0];

const nsOf = (ms: number): number => ((ms | 0) < 0 ? Number.POSITIVE_INFINITY : 1e6 * (ms | 0));

export function pollingCalls({ scheduler: { clock }, unsupportedCalls }: LinuxKernel): CallTable {
  const deadlineOf = (ns: number) => (ns === 0 ? 0 : clock.nowNs + ns);
  const epollOf = (thread: LinuxThread, fd: number): Epoll => {
    const file = thread.file(fd);
    return file instanceof Epoll ? file : fail('EINVAL');
  };

  function epollWait(
    thread: LinuxThread,
    fd: number,
    at: number,
    limit: number,
    timeoutNs: number,
    maskAt = 0,
  ): CallWait {
    const epoll = epollOf(thread, fd);
    if ((limit | 0) <= 0) fail('EINVAL');
    const attempt = () => {
      const events = epoll.take(limit | 0);
      if (events.length > 0) thread.memory.write(at, Buffer.concat(events));
      return events.length || undefined;
    };
    return {
      attempt,
      on: [epoll.changes],
      untilNs: deadlineOf(timeoutNs),
      mask: signalSetAt(thread, maskAt),
    };
  }

  function poll(thread: LinuxThread, at: number, count: number, timeoutNs: number, maskAt = 0): CallWait {
    const { files, limit } = thread.process.descriptors;
    const table = thread.memory.read(
      at,
      count >>> 0 > limit ? fail('EINVAL') : pollEntryBytes * (count >>> 0),
    );
    const fds = Array.from({ length: count >>> 0 }, (_, index) => table.readInt32LE(pollEntryBytes * index));
    const fillIn = () =>
      fds.filter((fd, index) => {
        const ready = fd < 0 ? 0 : (files.get(fd)?.readiness() ?? POLLNVAL);
        const events =
          withSynonyms(ready) &
          (table.readUInt16LE(pollEntryBytes * index + 4) | POLLERR | POLLHUP | POLLNVAL);
        table.writeUInt16LE(events, pollEntryBytes * index + 6);
        return events !== 0;
      }).length;
    const report = (readyCount: number) => {
      thread.memory.write(at, table);
      return readyCount;
    };
    return {
      attempt() {
        const readyCount = fillIn();
        return readyCount > 0 ? report(readyCount) : undefined;
      },
      on: fds.flatMap((fd) => files.get(fd)?.changes ?? []),
      untilNs: deadlineOf(timeoutNs),
      onTimeout: () => report(0),
      mask: signalSetAt(thread, maskAt),
    };
  }

  function select(
    thread: LinuxThread,
    count: number,
    setsAt: readonly number[],
    timeAt: number,
    unitNs: number,
    maskAt = 0,
  ): CallWait {
    const setBytes =
      count < 0 ? fail('EINVAL') : 8 * Math.ceil(Math.min(count, thread.process.descriptors.limit) / 64);
    const watched = setsAt.map((at) => {
      const set = at === 0 ? [] : [...thread.memory.read(at, setBytes)];
      const fds = set.flatMap((byte, index) =>
        byte === 0
          ? []
          : [0, 1, 2, 3, 4, 5, 6, 7].filter((bit) => byte & (1 << bit)).map((bit) => 8 * index + bit),
      );
      return fds.filter((fd) => fd < count).map((fd) => ({ fd, file: thread.file(fd) }));
    });
    const untilNs = deadlineOf(durationAt(thread, timeAt, unitNs));
    const readySets = () =>
      watched.map((set, index) => set.filter(({ file }) => file.readiness() & selectedEvents[index]!));
    const reportRest = () =>
      thread.memory.offer(
        timeAt,
        (unitNs === 1 ? timespec : timeval)(timeAt && Math.max(0, untilNs - clock.nowNs)),
      );
    const report = () => {
      const sets = readySets();
      for (const [index, set] of sets.entries()) {
        const bytes = Buffer.alloc(setBytes);
        for (const { fd } of set) bytes[fd >> 3]! |= 1 << (fd & 7);
        thread.memory.offer(setsAt[index]!, bytes);
      }
      reportRest();
      return sets.flat().length;
    };
    return {
      attempt: () => (readySets().flat().length > 0 ? report() : undefined),
      on: watched.flat().map(({ file }) => file.changes),
      untilNs,
      onTimeout: report,
      onInterruption: () => void reportRest(),
      mask: signalSetAt(thread, maskAt),
    };
  }

  return {
    poll: (thread, at, count, ms) => poll(thread, at, count, nsOf(ms)),
    ppoll: (thread, at, count, timeAt, maskAt) => poll(thread, at, count, durationAt(thread, timeAt), maskAt),
    select: (thread, count, reads, writes, errors, timeAt) =>
      select(thread, count | 0, [reads, writes, errors], timeAt, 1000),
    pselect6: (thread, count, reads, writes, errors, timeAt, at) =>
      select(thread, count | 0, [reads, writes, errors], timeAt, 1, at && thread.memory.long(at)),

    epoll_create: (thread, size) =>
      (size | 0) > 0 ? thread.process.descriptors.add(new Epoll()) : fail('EINVAL'),
    epoll_create1(thread, flags) {
      unsupportedCalls.checkFlags('epoll_create1', flags, O_CLOEXEC);
      return thread.process.descriptors.add(new Epoll(), flags);
    },
    epoll_ctl(thread, epollFd, operation, fd, at) {
      const file = thread.file(fd);
      if (thread.file(epollFd) && (file instanceof SeekableFile || file instanceof DeviceFile)) fail('EPERM');
      const epoll = epollOf(thread, epollFd);
      if (file === epoll) fail('EINVAL');
      if (operation === EPOLL_CTL_ADD) epoll.add(fd | 0, file, thread.memory.read(at, epollEventBytes));
      else if (operation === EPOLL_CTL_MOD)
        epoll.modify(fd | 0, file, thread.memory.read(at, epollEventBytes));
      else if (operation === EPOLL_CTL_DEL) epoll.remove(fd | 0, file);
      else fail('EINVAL');
      return 0;
    },
    epoll_wait: (thread, fd, at, limit, ms) => epollWait(thread, fd, at, limit, nsOf(ms)),
    epoll_pwait: (thread, fd, at, limit, ms, maskAt) => epollWait(thread, fd, at, limit, nsOf(ms), maskAt),
    epoll_pwait2: (thread, fd, at, limit, timeAt, maskAt) =>
      epollWait(thread, fd, at, limit, durationAt(thread, timeAt), maskAt),
  };
}
