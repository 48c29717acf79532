/** The system calls for System V shared memory. All processes have the same user, so permissions are kept but not checked. */
import { fail } from '../abi/errors.ts';
import { MAP_FIXED, MAP_SHARED, PROT_EXEC, PROT_READ, PROT_WRITE, userId } from '../abi/flags.ts';
import { ints, longs, pageBytes, pageEnd, pageStart, struct } from '../abi/structs.ts';
import { machineFacts } from '../files/system-files.ts';
import type { CallTable, LinuxKernel } from '../kernel.ts';
import { IPC_PRIVATE, type SharedSegment } from '../processes/shared-memory.ts';
import { give } from './arguments.ts';

const [IPC_CREAT, IPC_EXCL, SHM_HUGETLB, SHM_DEST] = [0o1000, 0o2000, 0o4000, 0o1000];
const [SHM_RDONLY, SHM_RND, SHM_REMAP, SHM_EXEC] = [0o10000, 0o20000, 0o40000, 0o100000];
const [IPC_RMID, IPC_SET, IPC_STAT, IPC_INFO, SHM_LOCK, SHM_UNLOCK, SHM_STAT_ANY] = [0, 1, 2, 3, 11, 12, 15];
const MAP_FIXED_NOREPLACE = 0x100000;
/** The sizes of `struct ipc_perm` and `struct shmid_ds`, and the place of the mode in both. */
const [permissionsBytes, statusBytes, modeAt] = [48, 112, 20];

export function sharedMemoryCalls({ sharedMemory, host, unsupportedCalls }: LinuxKernel): CallTable {
  const nowS = () => Math.floor(host.clock.now() / 1000);
  const segmentAt = (id: number) => sharedMemory.segments.get(id | 0) ?? fail('EINVAL');

  function statusOf(segment: SharedSegment): Buffer {
    const mode = segment.permissions | (segment.isRemoved ? SHM_DEST : 0);
    return struct(
      statusBytes,
      struct(permissionsBytes, ints(segment.key, userId, userId, userId, userId, mode)),
      longs(segment.bytes, segment.attachedS, segment.detachedS, segment.changedS),
      ints(segment.creatorPid, segment.lastPid),
      longs(sharedMemory.attachmentsOf(segment)),
    );
  }

  return {
    shmget({ process }, wideKey, bytes, flags) {
      const key = wideKey | 0;
      const old = [...sharedMemory.segments.values()].find((each) => key !== IPC_PRIVATE && each.key === key);
      if (old !== undefined) {
        if (flags & IPC_CREAT && flags & IPC_EXCL) fail('EEXIST');
        return bytes < 0 || bytes > old.bytes ? fail('EINVAL') : old.id;
      }
      if (key !== IPC_PRIVATE && (flags & IPC_CREAT) === 0) fail('ENOENT');
      if (bytes <= 0) fail('EINVAL');
      // The machine has no huge pages.
      if (flags & SHM_HUGETLB || bytes > machineFacts.memoryBytes) fail('ENOMEM');
      return sharedMemory.create({
        key,
        bytes,
        permissions: flags & 0o777,
        creatorPid: process.pid,
        changedS: nowS(),
      }).id;
    },

    shmat({ process, space }, id, wanted, flags) {
      const segment = segmentAt(id);
      const at = flags & SHM_RND ? pageStart(wanted) : wanted;
      if (at % pageBytes !== 0 || (at === 0 && flags & SHM_REMAP)) fail('EINVAL');
      const isWritable = (flags & SHM_RDONLY) === 0;
      const protection = PROT_READ | (isWritable ? PROT_WRITE : 0) | (flags & SHM_EXEC ? PROT_EXEC : 0);
      const placement = at === 0 ? 0 : flags & SHM_REMAP ? MAP_FIXED : MAP_FIXED_NOREPLACE;
      const path = `/SYSV${(segment.key >>> 0).toString(16).padStart(8, '0')}`;
      const start = space.map(
        { at, size: pageEnd(segment.bytes), protection, flags: MAP_SHARED | placement, offset: 0 },
        { path, realPath: segment.file.realPath, isWritable, inode: segment },
      );
      if (start < 0) fail(at === 0 ? 'ENOMEM' : 'EINVAL');
      [segment.lastPid, segment.attachedS] = [process.pid, nowS()];
      return start;
    },

    shmdt({ process, space }, at) {
      const region = space.regionAt(at);
      const segment = [...sharedMemory.segments.values()].find((each) => each === region?.owner);
      if (segment === undefined || region?.at !== at) return fail('EINVAL');
      space.unmap(region);
      [segment.lastPid, segment.detachedS] = [process.pid, nowS()];
      return 0;
    },

    shmctl(thread, id, wideCommand, at) {
      const command = wideCommand | 0;
      if (command === IPC_INFO || (command > SHM_UNLOCK && command <= SHM_STAT_ANY))
        unsupportedCalls.reject(`the command ${command} of shmctl`, 'EINVAL');
      const segment = segmentAt(id);
      if (command === IPC_STAT) return give(thread, at || fail('EFAULT'), statusOf(segment));
      if (command === IPC_RMID) [segment.key, segment.isRemoved] = [IPC_PRIVATE, true];
      else if (command === IPC_SET) {
        segment.permissions = thread.memory.read(at, statusBytes).readInt32LE(modeAt) & 0o777;
        segment.changedS = nowS();
      } else if (command !== SHM_LOCK && command !== SHM_UNLOCK) fail('EINVAL');
      return 0;
    },
  };
}
