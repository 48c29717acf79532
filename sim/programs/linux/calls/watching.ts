/** The system calls of inotify(7). */
import { fail } from '../abi/errors.ts';
import { descriptorFlags, O_RDONLY, S_IFDIR } from '../abi/flags.ts';
import { Inotify } from '../descriptors/inotify.ts';
import { DiskNode } from '../files/disk-file.ts';
import { isOfType } from '../files/node.ts';
import type { CallTable, LinuxKernel } from '../kernel.ts';
import type { LinuxThread } from '../processes/process.ts';

/** The last is IN_ACCESS, IN_CLOSE_NOWRITE and IN_OPEN. */
const [IN_ONLYDIR, IN_DONT_FOLLOW, readingEvents] = [1 << 24, 1 << 25, 0x31];

function inotifyOf(thread: LinuxThread, fd: number): Inotify {
  const file = thread.file(fd);
  return file instanceof Inotify ? file : fail('EINVAL');
}

export function watchingCalls({ files, unsupportedCalls }: LinuxKernel): CallTable {
  const { watchers, isShared } = files.volume;

  function create({ process }: LinuxThread, flags: number): number {
    unsupportedCalls.checkFlags('inotify_init1', flags, descriptorFlags);
    const inotify = new Inotify();
    inotify.flags = O_RDONLY;
    watchers.all.add(inotify);
    inotify.closing.listeners.add(() => watchers.all.delete(inotify));
    return process.descriptors.add(inotify, flags);
  }

  return {
    inotify_init: (thread) => create(thread, 0),
    inotify_init1: create,
    inotify_add_watch(thread, fd, at, mask) {
      const inotify = (mask | 0) === 0 ? fail('EINVAL') : inotifyOf(thread, fd);
      const node = files.existing(thread, thread.memory.text(at), (mask & IN_DONT_FOLLOW) === 0);
      if (mask & IN_ONLYDIR && !isOfType(node, S_IFDIR)) fail('ENOTDIR');
      if (mask & readingEvents) unsupportedCalls.ignore('the events of inotify for opening and reading');
      if (isShared) unsupportedCalls.ignore('inotify between the machines of a shared disk');
      return inotify.watch(node instanceof DiskNode ? node.inode : node.path, mask);
    },
    inotify_rm_watch(thread, fd, id) {
      inotifyOf(thread, fd).unwatch(id | 0);
      return 0;
    },
  };
}
