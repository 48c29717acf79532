/** The system calls that create, synchronise and end processes and threads. */

import { fail, unlessItFails } from '../abi/errors.ts';
import { ints, longAt } from '../abi/structs.ts';
import { execute } from '../exec.ts';
import {
  type CallTable,
  CLD_CONTINUED,
  CLD_EXITED,
  CLD_KILLED,
  childStateOf,
  type LinuxKernel,
} from '../kernel.ts';
import { type LinuxProcess, LinuxThread } from '../processes/process.ts';
import { releaseRobustMutexes } from '../processes/robust-mutexes.ts';
import { encodeSignalInfo, SIG_IGN, SIGCHLD } from '../processes/signals.ts';
import type { CallResult, CallWait } from '../scheduling/wait.ts';
import { give } from './arguments.ts';
import { pathAt } from './paths.ts';
import { deadlineAt } from './time.ts';

const [CLONE_VM, CLONE_FS, CLONE_FILES, CLONE_SIGHAND, CLONE_VFORK, CLONE_THREAD] = [
  0x100, 0x200, 0x400, 0x800, 0x4000, 0x10000,
];
const [CLONE_SYSVSEM, CLONE_SETTLS, CLONE_PARENT_SETTID, CLONE_CHILD_CLEARTID] = [
  0x40000, 0x80000, 0x100000, 0x200000,
];
const [CLONE_DETACHED, CLONE_CHILD_SETTID, CLONE_CLEAR_SIGHAND, exitSignalBits] = [
  0x400000,
  0x1000000,
  2 ** 32,
  0xff,
];
const commonCloneFlags =
  CLONE_VM | CLONE_SETTLS | CLONE_PARENT_SETTID | CLONE_CHILD_CLEARTID | CLONE_CHILD_SETTID | CLONE_DETACHED;
const threadFlags = CLONE_THREAD | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_SYSVSEM;
const [WNOHANG, WSTOPPED, WEXITED, WNOWAIT, P_ALL, P_PID, P_PGID] = [1, 2, 4, 0x1000000, 0, 1, 2];
/** The second is __WNOTHREAD, __WALL and __WCLONE. */
const [WCONTINUED, childKindFlags, AT_EMPTY_PATH] = [8, 0xe0000000, 0x1000];
/** Each is a real process, so a program that forks without end must not get far. */
const processesMax = 500;
const argumentBytesMax = 131_072;
const [FUTEX_WAIT, FUTEX_WAKE, FUTEX_REQUEUE, FUTEX_CMP_REQUEUE, FUTEX_WAIT_BITSET, FUTEX_WAKE_BITSET] = [
  0, 1, 3, 4, 9, 10,
];
const [FUTEX_PRIVATE_FLAG, FUTEX_CLOCK_REALTIME] = [128, 256];

interface CloneRequest {
  readonly flags: number;
  readonly stack?: number;
  readonly parentIdAt?: number;
  readonly childIdAt?: number;
  readonly threadPointer?: number;
}

export function processCalls(kernel: LinuxKernel): CallTable {
  const { processes, futexes, unsupportedCalls, scheduler } = kernel;

  function clone(
    parent: LinuxThread,
    { flags, stack, parentIdAt = 0, childIdAt = 0, threadPointer }: CloneRequest,
  ): CallResult {
    const isThread = (flags & CLONE_THREAD) !== 0;
    unsupportedCalls.checkFlags(
      'clone',
      flags,
      commonCloneFlags | (isThread ? threadFlags : CLONE_VFORK | exitSignalBits),
    );
    if (!isThread && processes.size >= processesMax)
      unsupportedCalls.reject(`more than ${processesMax} processes`, 'EAGAIN');
    const registers = parent
      .registers()
      .set({ rax: 0, rsp: stack || undefined, fs: flags & CLONE_SETTLS ? threadPointer : undefined });
    const process = isThread ? parent.process : kernel.createProcess(parent.process);
    const child = new LinuxThread(
      process,
      isThread ? kernel.nextId() : process.pid,
      flags & CLONE_VM ? parent.space : parent.space.fork(),
    );
    registers.store(child.memory, child.slot);
    kernel.lockPauses?.noteClone(parent, child, isThread);
    child.name = parent.name;
    child.mask = parent.mask;
    if (!isThread) child.signalStack = parent.signalStack;
    if (flags >= CLONE_CLEAR_SIGHAND)
      for (const [signal, { handler }] of process.actions)
        if (handler !== SIG_IGN) process.actions.delete(signal);
    if (flags & CLONE_PARENT_SETTID) parent.memory.offer(parentIdAt, ints(child.id));
    if (flags & CLONE_CHILD_SETTID) child.memory.offer(childIdAt, ints(child.id));
    if (flags & CLONE_CHILD_CLEARTID) child.clearAt = childIdAt;
    if ((flags & CLONE_VFORK) === 0) return child.id;
    return {
      attempt: () => (process.threads.has(child) ? undefined : child.id),
      on: [process.departure],
      onSignal: 'later',
    };
  }

  /** @param report tells the program about a child, and returns the result of the call */
  function waitForChild(
    { process }: LinuxThread,
    pid: number,
    options: number,
    report: (child: LinuxProcess) => number,
  ): CallWait {
    unsupportedCalls.checkFlags(
      'wait',
      options,
      WNOHANG | WSTOPPED | WEXITED | WCONTINUED | WNOWAIT | childKindFlags,
    );
    if ((options & (WSTOPPED | WEXITED | WCONTINUED)) === 0) fail('EINVAL');
    const isMeant = (child: LinuxProcess) =>
      child.parent === process &&
      (pid > 0 ? child.pid === pid : pid === -1 || child.group === (-pid || process.group));
    const hasNews = (child: LinuxProcess) =>
      child.termination ? options & WEXITED : child.hasNews && options & (child.stop ? WSTOPPED : WCONTINUED);
    const attempt = () => {
      const children = [...processes.values()].filter(isMeant);
      const child = children.length === 0 ? fail('ECHILD') : children.find(hasNews);
      if (child !== undefined && (options & WNOWAIT) === 0) {
        if (child.termination === undefined) child.hasNews = false;
        else processes.delete(child.pid);
      }
      return child && report(child);
    };
    return {
      attempt,
      on: [process.childChanges],
      untilNs: options & WNOHANG ? 0 : undefined,
      onSignal: 'restart',
    };
  }

  function textsAt({ memory }: LinuxThread, at: number): string[] {
    const texts: string[] = [];
    for (let next = at && memory.long(at); next !== 0; next = memory.long(at + 8 * texts.length))
      texts.push(memory.text(next));
    return texts.some((text) => Buffer.byteLength(text) >= argumentBytesMax) ? fail('E2BIG') : texts;
  }

  function replaceProgram(thread: LinuxThread, path: string, argvAt: number, envAt: number): undefined {
    const request = { path, argv: textsAt(thread, argvAt), env: textsAt(thread, envAt) };
    execute(kernel, thread, request).mask = thread.mask;
  }

  const processWith = ({ process }: LinuxThread, pid: number) =>
    (pid | 0) === 0 ? process : (processes.get(pid | 0) ?? fail('ESRCH'));

  return {
    clone: (thread, flags, stack, parentIdAt, childIdAt, threadPointer) =>
      clone(thread, { flags: flags >>> 0, stack, parentIdAt, childIdAt, threadPointer }),
    clone3(thread, at) {
      const bytes = thread.memory.read(at, 64);
      const [flags = 0, , childIdAt, parentIdAt, , base = 0, size = 0, threadPointer] = Array.from(
        { length: 8 },
        (_, index) => longAt(bytes, 8 * index),
      );
      if (flags >= 2 * CLONE_CLEAR_SIGHAND) unsupportedCalls.reject('clone3 into a cgroup', 'EINVAL');
      return clone(thread, { flags, stack: base + size, parentIdAt, childIdAt, threadPointer });
    },
    fork: (thread) => clone(thread, { flags: 0 }),
    vfork: (thread) => clone(thread, { flags: CLONE_VM | CLONE_VFORK }),
    execve: (thread, at, argvAt, envAt) => replaceProgram(thread, thread.memory.text(at), argvAt, envAt),
    execveat(thread, fd, at, argvAt, envAt, flags) {
      unsupportedCalls.checkFlags('execveat', flags, AT_EMPTY_PATH);
      const path = pathAt(thread, fd, at) || (flags & AT_EMPTY_PATH ? `/dev/fd/${fd | 0}` : '');
      return replaceProgram(thread, path, argvAt, envAt);
    },
    exit_group: ({ process }, status) => void process.terminate({ status: status & 255 }),
    exit(thread, status) {
      const { process, memory, space, clearAt } = thread;
      if (process.threads.size === 1) return void process.terminate({ status: status & 255 });
      releaseRobustMutexes(thread, futexes);
      unlessItFails(() => memory.offer(clearAt, ints(0)));
      futexes.wake(space.futexKey(clearAt, false), 1);
      return void thread.end();
    },
    wait4: (thread, pid, statusAt, options, usageAt) =>
      waitForChild(thread, pid | 0, options | WEXITED, (child) => {
        const { code, value } = childStateOf(child);
        const status =
          { [CLD_EXITED]: value << 8, [CLD_KILLED]: value, [CLD_CONTINUED]: 0xffff }[code] ??
          (value << 8) | 0x7f;
        return give(thread, statusAt, ints(status)) + give(thread, usageAt, Buffer.alloc(144)) + child.pid;
      }),
    waitid(thread, kind, id, infoAt, options, usageAt) {
      const pid = { [P_ALL]: -1, [P_PID]: id | 0, [P_PGID]: -(id | 0) }[kind | 0] ?? fail('EINVAL');
      give(thread, infoAt, encodeSignalInfo({ signal: 0 }));
      const report = (child: LinuxProcess) =>
        give(thread, infoAt, encodeSignalInfo({ signal: SIGCHLD, pid: child.pid, ...childStateOf(child) })) +
        give(thread, usageAt, Buffer.alloc(144));
      return waitForChild(thread, pid, options, report);
    },

    getpid: ({ process }) => process.pid,
    getppid: ({ process }) => process.parent?.pid ?? 1,
    getpgrp: ({ process }) => process.group,
    getpgid: (thread, pid) => processWith(thread, pid).group,
    getsid: (thread, pid) => processWith(thread, pid).session,
    setpgid(thread, pid, group) {
      const [caller, process] = [thread.process, processWith(thread, pid)];
      const wanted = (group | 0) < 0 ? fail('EINVAL') : group | 0 || process.pid;
      if (process !== caller && process.parent !== caller) fail('ESRCH');
      const exists = [...processes.values()].some(
        (other) => other.group === wanted && other.session === caller.session,
      );
      if (process.session === process.pid || process.session !== caller.session) fail('EPERM');
      process.group = exists || wanted === process.pid ? wanted : fail('EPERM');
      return 0;
    },
    setsid({ process }) {
      process.group = process.session = process.group === process.pid ? fail('EPERM') : process.pid;
      return process.pid;
    },

    set_tid_address(thread, at) {
      thread.clearAt = at;
      return thread.id;
    },
    set_robust_list(thread, at) {
      thread.robustListAt = at;
      return 0;
    },
    sched_yield: () => ({ untilNs: 0, onSignal: 'later' }),
    futex(thread, at, operation, value, timeAt, otherAt, third) {
      const keyOf = (address: number) =>
        thread.space.futexKey(address, (operation & FUTEX_PRIVATE_FLAG) !== 0);
      const expect = (word: number) => thread.memory.int(at) === (word | 0) || fail('EAGAIN');
      const kind = operation & ~FUTEX_PRIVATE_FLAG & ~FUTEX_CLOCK_REALTIME;
      if (at % 4 !== 0 || ([FUTEX_WAIT_BITSET, FUTEX_WAKE_BITSET].includes(kind) && (third | 0) === 0))
        fail('EINVAL');
      if (kind === FUTEX_WAKE || kind === FUTEX_WAKE_BITSET)
        return futexes.wake(keyOf(at), Math.max(1, value >>> 0), kind === FUTEX_WAKE ? -1 : third);
      if (kind === FUTEX_REQUEUE || kind === FUTEX_CMP_REQUEUE) {
        if (kind === FUTEX_CMP_REQUEUE) expect(third);
        return (
          futexes.wake(keyOf(at), value >>> 0) + futexes.requeue(keyOf(at), keyOf(otherAt), timeAt >>> 0)
        );
      }
      if (kind !== FUTEX_WAIT && kind !== FUTEX_WAIT_BITSET)
        unsupportedCalls.reject(`the operation ${kind} of futex`);
      const deadline = deadlineAt(
        thread,
        scheduler.clock,
        timeAt,
        kind === FUTEX_WAIT ? 'duration' : operation & FUTEX_CLOCK_REALTIME ? 'wall' : 'monotonic',
      );
      expect(value);
      return futexes.wait(keyOf(at), kind === FUTEX_WAIT ? -1 : third, deadline);
    },
  };
}
