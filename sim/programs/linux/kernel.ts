/** The Linux of one machine, from one boot to its end: its processes, files and sockets, and what happens when a thread traps. */

import { writeSync } from 'node:fs';
import { posix } from 'node:path';
import { debuglog } from 'node:util';
import { isDiskError } from '../../../protocols/host.ts';
import type { ProcessHost } from '../../engine/world/programs/process-host.ts';
import { SocketError } from '../../engine/world/sockets/api.ts';
import { unguarded } from '../../sandbox/guards/guards.ts';
import { refuse } from '../../sandbox/guards/unsupported.ts';
import { Errno } from '../process/files/errors.ts';
import { CallFailure, type ErrorName, failureResult, unlessItFails } from './abi/errors.ts';
import { callNames } from './abi/numbers.ts';
import type { OpenFile } from './descriptors/open-file.ts';
import { FileSystem } from './files/file-system.ts';
import type { InstalledSoftware } from './files/installed.ts';
import { LockTable } from './files/locks.ts';
import type { MadeUpFiles } from './files/made-up.ts';
import { machineFiles } from './files/system-files.ts';
import { type InitialFiles, Volume } from './files/volume.ts';
import { lockIsBusy, lockReached, pollsClock, spinSeconds } from './managed/layout.ts';
import type { Trap } from './managed/managed-process.ts';
import { Zygote } from './managed/zygote.ts';
import { type IpStack, LinuxTcpSocket } from './network/tcp.ts';
import type { UnixDomain } from './network/unix.ts';
import { codeAt } from './processes/binaries.ts';
import { DiskErrorsSeen } from './processes/disk-errors.ts';
import { type KernelFacilities, LinuxProcess, type LinuxThread } from './processes/process.ts';
import { SharedMemory } from './processes/shared-memory.ts';
import {
  SA_NOCLDSTOP,
  SA_NOCLDWAIT,
  SI_KERNEL,
  SIG_IGN,
  SIGCHLD,
  SIGCONT,
  SIGPROF,
  SIGSEGV,
  SIGVTALRM,
} from './processes/signals.ts';
import { Futexes } from './scheduling/futexes.ts';
import { LockPauses } from './scheduling/lock-pauses.ts';
import { Scheduler } from './scheduling/scheduler.ts';
import type { CallResult } from './scheduling/wait.ts';
import { StepFollower } from './tasks/follower.ts';
import { UnsupportedCalls } from './unsupported-calls.ts';

/** Carries out a system call. It gets the six arguments as signed integers of 64 bits, and fails by throwing a `CallFailure`. */
export type CallHandler = (
  thread: LinuxThread,
  a: number,
  b: number,
  c: number,
  d: number,
  e: number,
  f: number,
) => CallResult;

/** By the name of each system call. */
export type CallTable = Readonly<Record<string, CallHandler>>;

/** The files that a machine starts with. */
export interface MachineImage {
  readonly software: InstalledSoftware;
  readonly initialFiles: InitialFiles;
  /** Further symbolic links. */
  readonly links: MadeUpFiles;
}

export const [CLD_EXITED, CLD_KILLED, CLD_CONTINUED] = [1, 2, 6];
const CLD_STOPPED = 5;
const cpuidInstruction = Buffer.from([0x0f, 0xa2]);
/** Waits of other lengths say nothing about the timeouts of a protocol. */
const [timeoutNsMin, timeoutNsMax] = [1e7, 1e11];
const traceCalls = debuglog('skerry-calls').enabled;

export class LinuxKernel implements KernelFacilities {
  readonly host: ProcessHost;
  readonly zygote = Zygote.ofThread();
  readonly scheduler: Scheduler;
  /** Absent unless the run pauses threads at their locks. */
  readonly lockPauses: LockPauses | undefined;
  readonly unsupportedCalls: UnsupportedCalls;
  /** By id. A process stays here until its parent has waited for it. */
  readonly processes = new Map<number, LinuxProcess>();
  readonly files: FileSystem;
  readonly futexes = new Futexes();
  readonly sharedMemory = new SharedMemory(this.zygote, this.processes);
  readonly locks = { whole: new LockTable(), ranges: new LockTable() };
  readonly ip: IpStack;
  readonly unix: UnixDomain;
  /** Those of all its processes. */
  readonly diskErrors = new DiskErrorsSeen();
  /** Is called when a process has ended. */
  onTermination: (process: LinuxProcess) => void = () => {};
  /** Absent unless the run judges single requests. */
  readonly #follower: StepFollower | undefined;
  readonly #handlers: readonly (CallHandler | undefined)[];
  #lastId: number;
  #lastInode = 100;
  #isRunOver = false;

  constructor(host: ProcessHost, image: MachineImage, callsOf: (kernel: LinuxKernel) => CallTable) {
    const { zygote, processes, nextInode } = this;
    const [scheduler, unsupportedCalls] = [new Scheduler(host), new UnsupportedCalls(host)];
    const follower = host.run.accesses.judgesRequests ? new StepFollower(host) : undefined;
    const volume = new Volume(host, image.initialFiles, scheduler, zygote, follower);
    const madeUp = { ...machineFiles(host, scheduler, zygote.processor), ...image.links };
    this.host = host;
    this.scheduler = scheduler;
    this.lockPauses = host.run.hasLockPauses ? new LockPauses(host, scheduler.clock) : undefined;
    this.unsupportedCalls = unsupportedCalls;
    this.#follower = follower;
    scheduler.onStep = follower?.switchTo;
    this.files = new FileSystem({ volume, software: image.software, madeUp, processes, unsupportedCalls });
    this.ip = { host, scheduler, follower, bound: new Map(), nextInode };
    this.unix = { files: this.files, named: new Map(), nextInode };
    // The id 1 is that of init, whose children orphans become.
    this.#lastId = host.pid;
    const calls = callsOf(this);
    this.#handlers = callNames.map((name) => calls[name ?? '']);
  }

  /** A new id for a process or a thread. */
  nextId(): number {
    this.#lastId += 1;
    return this.#lastId;
  }

  /** A new number for a pipe or a socket. */
  readonly nextInode = (): number => {
    this.#lastInode += 1;
    return this.#lastInode;
  };

  /** A process without threads. */
  createProcess(parent?: LinuxProcess): LinuxProcess {
    const process = new LinuxProcess(this, this.nextId(), parent);
    this.processes.set(process.pid, process);
    return process;
  }

  /** Ends all processes at once, without telling anybody. Their sockets close, and their mapped pages reach the disk as unsynced writes. */
  shutDown(): void {
    unguarded(() => this.files.volume.collectAll());
    this.unsupportedCalls.noteTolerated();
    this.onTermination = () => {};
    this.scheduler.shutDown(() => {
      for (const { threads, descriptors } of this.processes.values()) {
        for (const thread of threads) thread.end();
        // The world closes the sockets of a machine that has gone down, and knows whether it still had power.
        if (this.host.isRunning && !this.#isRunOver)
          for (const fd of descriptors.files.keys()) descriptors.close(fd);
        else for (const file of descriptors.files.values()) if (file instanceof LinuxTcpSocket) file.linger();
      }
      this.files.volume.close();
      this.sharedMemory.close();
    });
  }

  /** Frees the real processes when the run is over. */
  dispose(): void {
    this.#isRunOver = true;
    this.shutDown();
  }

  handle(thread: LinuxThread, trap: Trap): CallResult {
    const { kind, args } = trap;
    this.zygote.affinity.countTurn();
    if (kind === pollsClock || kind === -SIGVTALRM) return this.#sleepForClock(thread);
    if (kind === lockReached || kind === lockIsBusy) return this.lockPauses!.handle(thread, kind);
    if (kind === -SIGPROF && this.lockPauses?.giveWayToSpinning(this.processes.values()))
      return this.#sleepForClock(thread);
    if (kind < 0) return this.#handleSignal(thread, trap);
    this.lockPauses?.countCall(thread);
    thread.process.goMonitor?.countCall();
    const handler = this.#handlers[kind];
    const result = this.resultOf(thread.process, () =>
      handler
        ? handler(thread, ...args)
        : this.unsupportedCalls.reject(`the system call ${callNames[kind] ?? kind}`),
    );
    this.#follower?.callEnded(result);
    if (traceCalls)
      writeSync(
        2,
        `${this.host.run.nowUs} ${this.host.id} ${thread.id} ${callNames[kind]}(${args.map((arg) => arg.toString(16))}) = ${typeof result === 'object' ? '…' : result}\n`,
      );
    return result;
  }

  resultOf<T>(caller: LinuxProcess, part: () => T): T | number {
    const { failuresToStore } = this.host;
    try {
      return part();
    } catch (error) {
      if (error instanceof CallFailure || error instanceof Errno || error instanceof SocketError)
        return failureResult(error.code as ErrorName);
      // A kill has hit in the middle of the call, so nobody gets its result.
      if (!this.host.isRunning) return 0;
      if (!isDiskError(error)) throw error;
      for (const { diskErrors } of [this, caller]) diskErrors.latest = { error, atUs: this.host.run.nowUs };
      return failureResult(error.code === 'full' ? 'ENOSPC' : 'EIO');
    } finally {
      if (this.host.failuresToStore > failuresToStore)
        for (const { diskErrors } of [this, caller]) diskErrors.hasFailedToStore = true;
    }
  }

  locate(thread: LinuxThread): string {
    const code = codeAt(thread.space, thread.registers().get('rip'));
    return code ?? `generated code of ${posix.basename(thread.process.command.path)}`;
  }

  closed(process: LinuxProcess, file: OpenFile): void {
    this.locks.ranges.release(process, () => lockKeyOf(file));
  }

  polls({ name }: LinuxThread): void {
    this.host.run.missingFeatures.note({ kind: 'polling', name: `the thread ${name}`, host: this.host.id });
  }

  waited(ns: number, isCleared: boolean): void {
    if (ns >= timeoutNsMin && ns <= timeoutNsMax) this.host.noteTimer(Math.round(ns / 1e6), isCleared);
  }

  changed(process: LinuxProcess): void {
    const { pid, parent, termination } = process;
    const { handler, flags = 0 } = parent?.actionOf(SIGCHLD) ?? {};
    if (termination !== undefined) {
      parent?.diskErrors.add(process.diskErrors);
      for (const child of this.processes.values()) {
        if (child.parent === process) {
          child.parent = undefined;
          if (child.parentDeathSignal !== 0) child.signal({ signal: child.parentDeathSignal, pid });
        }
        if (child.parent === undefined && child.termination !== undefined) this.processes.delete(child.pid);
      }
      if (handler === SIG_IGN || flags & SA_NOCLDWAIT) this.processes.delete(pid);
    }
    if (termination !== undefined || (flags & SA_NOCLDSTOP) === 0)
      parent?.signal({ signal: SIGCHLD, pid, ...childStateOf(process) });
    parent?.childChanges.notify();
    if (termination !== undefined) this.onTermination(process);
  }

  /** A thread that reads the clock again and again is waiting for it. */
  #sleepForClock(thread: LinuxThread): CallResult {
    thread.countAsPolling();
    return { untilNs: 0, onSignal: 'later' };
  }

  /** Deals with a real signal, which is a fault or the end of a thread's processor time. */
  #handleSignal(thread: LinuxThread, { kind, address, code }: Trap): undefined {
    if (kind === -SIGPROF)
      refuse({
        capability: `a thread that runs for ${spinSeconds} s without a system call (${thread.name}, in ${this.locate(thread)})`,
        instead:
          'threads only switch at system calls, so let a loop that waits for another thread sleep in each round',
      });
    const registers = kind === -SIGSEGV && code === SI_KERNEL ? thread.registers() : undefined;
    const rip = registers?.get('rip') ?? 0;
    if (
      registers !== undefined &&
      unlessItFails(() => thread.memory.read(rip, 2))?.equals(cpuidInstruction)
    ) {
      const [rax, rbx, rcx, rdx] = this.zygote.processor.cpuid(
        registers.get('rax') >>> 0,
        registers.get('rcx') >>> 0,
      );
      registers.set({ rax, rbx, rcx, rdx, rip: rip + 2 }).store(thread.memory, thread.slot);
    } else thread.fault({ signal: -kind, code, address });
    return undefined;
  }
}

/** Is the same for all open files of one inode. */
export function lockKeyOf(file: OpenFile): string {
  const { device, inode } = file.status();
  return `${device} ${inode}`;
}

/** What `siginfo_t` says about a child that has ended, stopped or continued. */
export function childStateOf({ termination, stop }: LinuxProcess): { code: number; value: number } {
  if (termination === undefined)
    return stop ? { code: CLD_STOPPED, value: stop.signal } : { code: CLD_CONTINUED, value: SIGCONT };
  return 'status' in termination
    ? { code: CLD_EXITED, value: termination.status }
    : { code: CLD_KILLED, value: termination.signal };
}
