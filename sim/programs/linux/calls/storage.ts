/** The system calls that size, sync and map files, and those for memory that the managed process does not answer by itself. */

import { Inode } from '../../process/files/inodes.ts';
import { fail } from '../abi/errors.ts';
import {
  MAP_ANONYMOUS,
  MAP_PRIVATE,
  MAP_SHARED,
  O_CLOEXEC,
  O_PATH,
  O_RDONLY,
  O_RDWR,
  O_WRONLY,
  PROT_WRITE,
} from '../abi/flags.ts';
import { pageBytes } from '../abi/structs.ts';
import type { OpenFile } from '../descriptors/open-file.ts';
import { DiskFile } from '../files/disk-file.ts';
import { SeekableFile } from '../files/node.ts';
import type { CallTable, LinuxKernel } from '../kernel.ts';
import { each, give } from './arguments.ts';

const [FALLOC_FL_KEEP_SIZE, FALLOC_FL_PUNCH_HOLE, FALLOC_FL_ZERO_RANGE] = [1, 2, 0x10];
const [MAP_SYNC, MS_ASYNC, MS_SYNC, MFD_CLOEXEC, MADV_DONTNEED, MADV_FREE] = [0x80000, 1, 4, 1, 4, 8];
/** The advice that changes what a program finds in its memory: MADV_REMOVE, MADV_DONTFORK, MADV_DOFORK, MADV_WIPEONFORK and MADV_KEEPONFORK. */
const effectiveAdvice = [9, 10, 11, 18, 19];
const adviceMax = 25;
/** MFD_ALLOW_SEALING, MFD_NOEXEC_SEAL and MFD_EXEC. It is `fcntl` that refuses seals. */
const sealingFlags = 0x1a;

const sizable = (file: OpenFile): DiskFile =>
  file instanceof DiskFile && file.isWritable ? file : fail('EINVAL');

export function storageCalls(kernel: LinuxKernel): CallTable {
  const { files, unsupportedCalls } = kernel;
  const { volume } = files;
  return {
    ...each('fsync fdatasync', (thread, fd) => {
      const file = thread.file(fd);
      if (file.flags & O_PATH) fail('EBADF');
      return file instanceof DiskFile ? file.sync() : file instanceof SeekableFile ? 0 : fail('EINVAL');
    }),
    ...each('sync syncfs', () => volume.syncAll()),
    // These only give hints. Not even `sync_file_range` promises that anything is durable.
    ...each('fadvise64 readahead sync_file_range', (thread, fd) =>
      thread.file(fd) instanceof SeekableFile ? 0 : fail('ESPIPE'),
    ),

    ftruncate(thread, fd, length) {
      sizable(thread.file(fd)).truncate(length < 0 ? fail('EINVAL') : length);
      return 0;
    },
    truncate(thread, at, length) {
      const file = files.open(thread, length < 0 ? fail('EINVAL') : thread.memory.text(at), O_WRONLY).hold();
      try {
        sizable(file).truncate(length);
        return 0;
      } finally {
        file.release();
      }
    },
    fallocate(thread, fd, mode, offset, length) {
      if (offset < 0 || length <= 0) fail('EINVAL');
      const file = thread.file(fd).isWritable ? sizable(thread.file(fd)) : fail('EBADF');
      if (mode & ~(FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE))
        unsupportedCalls.reject(`the mode ${mode} of fallocate`, 'ENOTSUP');
      if (mode & FALLOC_FL_PUNCH_HOLE && (mode & FALLOC_FL_KEEP_SIZE) === 0) fail('ENOTSUP');
      if (mode & (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE)) file.clear(offset, offset + length);
      if ((mode & FALLOC_FL_KEEP_SIZE) === 0 && offset + length > file.size) file.truncate(offset + length);
      return 0;
    },
    memfd_create(thread, _, flags) {
      unsupportedCalls.checkFlags('memfd_create', flags, MFD_CLOEXEC | sealingFlags);
      return thread.process.descriptors.add(
        DiskFile.unnamed(volume, kernel.nextInode(), 0o777, O_RDWR),
        flags & MFD_CLOEXEC ? O_CLOEXEC : 0,
      );
    },

    brk: ({ space }, wanted) => space.brk(wanted),
    mmap(thread, at, size, protection, wideFlags, fd, offset) {
      const flags = wideFlags | 0;
      const [request, isShared] = [{ at, size, protection, flags, offset }, (flags & MAP_SHARED) !== 0];
      if (flags & MAP_ANONYMOUS) return thread.space.map(request);
      const file = thread.file(fd);
      if (file.name === '/dev/zero') return thread.space.map({ ...request, flags: flags | MAP_ANONYMOUS });
      if (!(file instanceof SeekableFile)) fail('ENODEV');
      if (!file.isReadable || (isShared && protection & PROT_WRITE && !file.isWritable)) fail('EACCES');
      // This flag is for persistent memory, and an ordinary disk refuses it.
      if (flags & MAP_SYNC && isShared && flags & MAP_PRIVATE) fail('ENOTSUP');
      if (isShared && file instanceof DiskFile && volume.isShared)
        unsupportedCalls.ignore('mapped files between the machines of a shared disk');
      return thread.space.map({ ...request, flags: flags & ~MAP_SYNC }, file.mappable(isShared));
    },
    mremap: ({ space }, at, size, newSize, flags, to) => space.remap(at, size, newSize, flags, to),
    msync({ space, memory }, at, size, flags) {
      if (flags & MS_SYNC && flags & MS_ASYNC) fail('EINVAL');
      // Without MS_SYNC, the real call only checks its arguments.
      const failure = memory.call('msync', at, size, flags & ~MS_SYNC);
      if (failure < 0) return failure;
      const region = space.regionAt(at);
      if (!(region?.owner instanceof Inode) || (region.flags & MAP_SHARED) === 0) return 0;
      if ((flags & MS_SYNC) === 0 || size === 0) return 0;
      const { owner, file } = region;
      const open = new DiskFile(
        volume,
        { path: volume.tree.locate(owner, file!.path)?.path ?? '', inode: owner },
        O_RDONLY,
      ).hold();
      const from = region.offset + at - region.at;
      // Neighbouring mappings may show any parts of the file.
      const isOneMapping = space.regionAt(at + size - 1) === region;
      const sync = open.sync(0, isOneMapping ? { from, to: from + size } : undefined);
      return Object.assign(sync, { finish: () => open.release() });
    },
    madvise({ memory }, at, size, advice) {
      if (advice < 0 || advice > adviceMax) fail('EINVAL');
      // Whether freed pages keep their content would depend on the load of the real machine.
      if (advice === MADV_FREE) return memory.call('madvise', at, size, MADV_DONTNEED);
      return effectiveAdvice.includes(advice) ? memory.call('madvise', at, size, advice) : 0;
    },
    // Nothing is ever swapped out, and there is one processor with one node of memory.
    ...each('mlock mlock2 munlock mlockall munlockall mbind set_mempolicy', () => 0),
    get_mempolicy: (thread, modeAt) => give(thread, modeAt, Buffer.alloc(4)),
    mincore: (thread, at, size, to) =>
      thread.memory.call('msync', at, size, 0) ||
      give(thread, to, Buffer.alloc(size < 0 ? fail('ENOMEM') : Math.ceil(size / pageBytes), 1)),
  };
}
