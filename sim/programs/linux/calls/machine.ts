/** The system calls with which a program learns about its machine and its user, or tunes how it is run. */

import { fail } from '../abi/errors.ts';
import { userId } from '../abi/flags.ts';
import { cString, ints, longAt, longs, struct, timespec } from '../abi/structs.ts';
import { machineFacts, processorsOf } from '../files/system-files.ts';
import type { CallTable, LinuxKernel } from '../kernel.ts';
import { stackBytes } from '../managed/layout.ts';
import type { LinuxThread } from '../processes/process.ts';
import { signalMax } from '../processes/signals.ts';
import { tickNs } from '../scheduling/clock.ts';
import { each, give } from './arguments.ts';

const [RLIMIT_STACK, RLIMIT_CORE, RLIMIT_NOFILE, resourcesMax, filesMax] = [3, 4, 7, 16, 1 << 20];
const [PR_SET_PDEATHSIG, PR_GET_DUMPABLE, PR_SET_NAME, PR_GET_NAME, PR_SET_CHILD_SUBREAPER, PR_SET_VMA] = [
  1, 3, 15, 16, 36, 0x53564d41,
];
/** The options of `prctl` for core dumps, capabilities, timer slack, privileges, huge pages and debuggers, none of which exist here. */
const idleOptions = [4, 7, 8, 21, 23, 29, 30, 38, 39, 41, 42, 0x59616d61];
const [ARCH_GET_FS, SCHED_FIFO, SCHED_RR] = [0x1003, 1, 2];
const randomBytesMax = 1 << 20;
/** GRND_NONBLOCK, GRND_RANDOM and GRND_INSECURE, none of which matters once a machine has booted. */
const randomFlags = 7;

export function machineCalls({ host, scheduler, unsupportedCalls, processes }: LinuxKernel): CallTable {
  const { release, memoryBytes } = machineFacts;

  function limit(thread: LinuxThread, resource: number, at: number, oldAt: number, pid = 0): number {
    const { limits, descriptors } = pid === 0 ? thread.process : (processes.get(pid) ?? fail('ESRCH'));
    if (resource >>> 0 >= resourcesMax) fail('EINVAL');
    const initial = {
      [RLIMIT_STACK]: [stackBytes, -1],
      [RLIMIT_CORE]: [0, -1],
      [RLIMIT_NOFILE]: [descriptors.limit, filesMax],
    }[resource] ?? [-1, -1];
    const old = limits.get(resource) ?? longs(...initial);
    if (at !== 0) {
      const wanted = thread.memory.read(at, 16);
      if (wanted.readBigUInt64LE(0) > wanted.readBigUInt64LE(8)) fail('EINVAL');
      if (wanted.readBigUInt64LE(8) > old.readBigUInt64LE(8)) fail('EPERM');
      if (resource === RLIMIT_NOFILE) descriptors.limit = longAt(wanted, 0);
      else if (resource !== RLIMIT_CORE && longAt(wanted, 0) !== -1 && !wanted.equals(old))
        unsupportedCalls.ignore(`the limit ${resource} of setrlimit`);
      limits.set(resource, wanted);
    }
    return give(thread, oldAt, old);
  }

  const staysUser = (...ids: number[]) =>
    ids.every((id) => [-1, userId].includes(id | 0)) ? 0 : fail('EPERM');

  return {
    uname: (thread, at) =>
      give(
        thread,
        at,
        Buffer.concat(
          ['Linux', host.id, release, '#1 SMP', 'x86_64', '(none)'].map((text) => struct(65, cString(text))),
        ),
      ),
    sysinfo: (thread, at) =>
      give(
        thread,
        at,
        struct(
          112,
          longs(
            Math.floor(scheduler.clock.nowNs / 1e9),
            0,
            0,
            0,
            memoryBytes,
            0.75 * memoryBytes,
            0,
            0,
            0,
            0,
            1,
            0,
            0,
            1,
          ),
        ),
      ),
    getrandom(thread, at, length, flags) {
      unsupportedCalls.checkFlags('getrandom', flags, randomFlags);
      const bytes = scheduler.randomBytes(length < 0 ? randomBytesMax : Math.min(length, randomBytesMax));
      thread.memory.write(at, bytes);
      return bytes.length;
    },

    ...each('getuid geteuid getgid getegid setfsuid setfsgid', () => userId),
    ...each('getresuid getresgid', (thread, real, effective, saved) =>
      Math.max(...[real, effective, saved].map((at) => give(thread, at, ints(userId)))),
    ),
    ...each('setuid setgid', (_, id) => staysUser(id)),
    ...each('setreuid setregid', (_, real, effective) => staysUser(real, effective)),
    ...each('setresuid setresgid', (_, real, effective, saved) => staysUser(real, effective, saved)),
    getgroups: () => 0,
    capget: (thread, _, at) => give(thread, at, Buffer.alloc(24)),
    // A user other than root is refused these.
    ...each('setgroups capset chroot mount umount2 sethostname reboot', () => fail('EPERM')),

    prlimit64: (thread, pid, resource, at, oldAt) => limit(thread, resource | 0, at, oldAt, pid | 0),
    getrlimit: (thread, resource, at) => limit(thread, resource | 0, 0, at),
    setrlimit: (thread, resource, at) => limit(thread, resource | 0, at, 0),

    // Only one thread runs at a time, wherever it asks to, and the seed decides which.
    sched_getaffinity: (thread, _, length, at) =>
      length < 8 ? fail('EINVAL') : give(thread, at, longs(processorMaskOf(thread))) + 8,
    sched_setaffinity: (thread, _, __, at) =>
      thread.memory.int(at) & processorMaskOf(thread) ? 0 : fail('EINVAL'),
    getcpu: (thread, at, nodeAt) => give(thread, at, ints(0)) + give(thread, nodeAt, ints(0)),
    ...each('sched_getscheduler sched_setparam setpriority ioprio_set ioprio_get personality', () => 0),
    sched_setscheduler: (_, __, policy) =>
      [SCHED_FIFO, SCHED_RR].includes(policy & 0xff) ? fail('EPERM') : 0,
    sched_getparam: (thread, _, at) => give(thread, at, ints(0)),
    sched_get_priority_min: (_, policy) => ([SCHED_FIFO, SCHED_RR].includes(policy) ? 1 : 0),
    sched_get_priority_max: (_, policy) => ([SCHED_FIFO, SCHED_RR].includes(policy) ? 99 : 0),
    sched_rr_get_interval: (thread, _, at) => give(thread, at, timespec(tickNs)),
    // The result is 20 minus the niceness.
    getpriority: () => 20,
    // All commands are offered, since one thread at a time needs no barrier.
    membarrier: (_, command) => (command === 0 ? 0x7f : 0),
    // Linux can be built without this call, which the C library tries for each thread.
    rseq: () => fail('ENOSYS'),

    arch_prctl(thread, option, at) {
      // The C library asks every kernel about shadow stacks, and most refuse.
      return option === ARCH_GET_FS
        ? give(thread, at, longs(thread.registers().get('fs')))
        : option >= 0x3001
          ? fail('EINVAL')
          : unsupportedCalls.reject(`the option 0x${option.toString(16)} of arch_prctl`, 'EINVAL');
    },
    prctl(thread, wideOption, argument) {
      const option = wideOption | 0;
      if (option === PR_GET_NAME) return give(thread, argument, struct(16, cString(thread.name)));
      if (option === PR_GET_DUMPABLE) return 1;
      // Most kernels are built without names for mappings.
      if (option === PR_SET_VMA) fail('EINVAL');
      if (option === PR_SET_NAME) thread.name = thread.memory.text(argument).slice(0, 15);
      else if (option === PR_SET_PDEATHSIG)
        thread.process.parentDeathSignal = argument < 0 || argument > signalMax ? fail('EINVAL') : argument;
      else if (option === PR_SET_CHILD_SUBREAPER) unsupportedCalls.ignore('PR_SET_CHILD_SUBREAPER');
      else if (!idleOptions.includes(option))
        unsupportedCalls.reject(`the option ${option} of prctl`, 'EINVAL');
      return 0;
    },
  };
}

const processorMaskOf = ({ process }: LinuxThread): number =>
  (1 << processorsOf(process.kernel.host).length) - 1;
