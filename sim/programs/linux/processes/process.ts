/** Processes and their threads, which refer to each other throughout. */

import type { ProcessHost } from '../../../engine/world/programs/process-host.ts';
import { failureResult, unlessItFails } from '../abi/errors.ts';
import type { OpenFile } from '../descriptors/open-file.ts';
import { DescriptorTable } from '../descriptors/table.ts';
import type { ManagedProcess, Trap } from '../managed/managed-process.ts';
import { SavedRegisters } from '../managed/registers.ts';
import type { KernelTimer } from '../scheduling/clock.ts';
import type { Futexes } from '../scheduling/futexes.ts';
import type { GoMonitor } from '../scheduling/go-monitor.ts';
import type { IntervalTimer } from '../scheduling/interval-timer.ts';
import type { Runnable, Scheduler } from '../scheduling/scheduler.ts';
import { type CallResult, type CallWait, WaitQueue } from '../scheduling/wait.ts';
import type { AddressSpace } from './address-space.ts';
import { DiskErrorsSeen } from './disk-errors.ts';
import { releaseRobustMutexes } from './robust-mutexes.ts';
import { pushSignalFrame, type SignalStack } from './signal-frame.ts';
import {
  blockable,
  defaultAction,
  defaultActionOf,
  PendingSignals,
  SA_NODEFER,
  SA_RESETHAND,
  SA_RESTART,
  SIG_DFL,
  SIG_IGN,
  SIGCONT,
  SIGKILL,
  SIGSEGV,
  type SignalAction,
  type SignalInfo,
  signalSet,
} from './signals.ts';

/** A thread that has polled this often without blocking is waiting for something, so from then on it sleeps until the next tick each time. */
const pollsFree = 32;
/** After this many polls, the report mentions the loop. */
const pollsNotable = 250;
const syscallInstructionBytes = 2;

/** How a process has ended by itself, or through a signal. */
export type Termination =
  { readonly status: number } | { readonly signal: number; readonly where?: string | undefined };

/** What processes need from their kernel. */
export interface KernelFacilities {
  readonly host: ProcessHost;
  readonly scheduler: Scheduler;
  readonly futexes: Futexes;
  /** Carries out a system call, or deals with a fault. */
  handle(thread: LinuxThread, trap: Trap): CallResult;
  /** Runs a part of a system call, and turns its failure into a result. */
  resultOf<T>(caller: LinuxProcess, part: () => T): T | number;
  /** Names the code that a thread is running. */
  locate(thread: LinuxThread): string;
  closed(process: LinuxProcess, file: OpenFile): void;
  polls(thread: LinuxThread): void;
  /** @param isCleared whether something else has ended the wait */
  waited(ns: number, isCleared: boolean): void;
  /** Is called when a process has ended, stopped or continued. */
  changed(process: LinuxProcess): void;
}

export class LinuxProcess {
  readonly pid: number;
  readonly kernel: KernelFacilities;
  parent: LinuxProcess | undefined;
  group: number;
  session: number;
  /** The path of its executable, and what that was started with. */
  command = { path: '', argv: [] as readonly string[], env: [] as readonly string[] };
  cwd = '/';
  umask = 0o22;
  hasListened = false;
  /** Includes those of its children that have ended. */
  readonly diskErrors = new DiskErrorsSeen();
  /** What it gets when its parent ends. Zero for nothing. */
  parentDeathSignal = 0;
  termination: Termination | undefined;
  /** The signal that has stopped it. */
  stop: { readonly signal: number } | undefined;
  /** Whether it has stopped or continued since `wait4` last reported that. */
  hasNews = false;
  /** The first is the main thread, while that lives. */
  readonly threads = new Set<LinuxThread>();
  readonly descriptors: DescriptorTable = new DescriptorTable((file) => this.kernel.closed(this, file));
  actions = new Map<number, SignalAction>();
  readonly pending = new PendingSignals();
  /** By the id that `timer_create` has returned, and `real` for that of `setitimer`. */
  readonly timers = new Map<number | 'real', IntervalTimer>();
  /** The `struct rlimit` of each resource that the program has set. */
  limits = new Map<number, Buffer>();
  /** Are notified when a signal arrives, when a child changes, and when the process calls `execve` or ends. */
  readonly signalArrivals = new WaitQueue();
  readonly childChanges = new WaitQueue();
  readonly departure = new WaitQueue();
  /** Absent unless it runs a program in Go. */
  goMonitor: GoMonitor | undefined;

  /** A child inherits what fork(2) says. */
  constructor(kernel: KernelFacilities, pid: number, parent?: LinuxProcess) {
    this.kernel = kernel;
    this.pid = pid;
    this.parent = parent;
    this.group = parent?.group ?? pid;
    this.session = parent?.session ?? pid;
    if (parent === undefined) return;
    ({ command: this.command, cwd: this.cwd, umask: this.umask } = parent);
    this.actions = new Map(parent.actions);
    this.limits = new Map(parent.limits);
    this.descriptors.inherit(parent.descriptors);
  }

  actionOf(signal: number): SignalAction {
    return this.actions.get(signal) ?? defaultAction;
  }

  ignores(signal: number): boolean {
    const { handler } = this.actionOf(signal);
    return handler === SIG_IGN || (handler === SIG_DFL && defaultActionOf(signal) === 'ignore');
  }

  /** @param target the thread that must handle it. Default: any that does not block it */
  signal(info: SignalInfo, target?: LinuxThread): void {
    const { signal } = info;
    if (this.termination !== undefined) return;
    if (signal === SIGKILL) {
      this.terminate({ signal });
      return;
    }
    for (const { pending } of [this, ...this.threads]) {
      if (signal === SIGCONT) pending.discard((other) => defaultActionOf(other) === 'stop');
      else if (defaultActionOf(signal) === 'stop') pending.discard((other) => other === SIGCONT);
    }
    if (signal === SIGCONT && this.stop !== undefined) {
      this.stop = undefined;
      this.hasNews = true;
      for (const thread of this.threads) thread.wake();
      this.kernel.changed(this);
    }
    const takers = (target ? [target] : [...this.threads]).filter(
      ({ mask }) => (mask & signalSet(signal)) === 0n,
    );
    if (takers.length > 0 && this.ignores(signal)) return;
    (target ?? this).pending.add(info);
    this.signalArrivals.notify();
    takers[0]?.wake();
  }

  /** Gives up all that `execve` does not keep. */
  dropProgram(): void {
    for (const thread of this.threads) releaseRobustMutexes(thread, this.kernel.futexes);
    for (const thread of this.threads) thread.end();
    for (const fd of this.descriptors.closedOnExec) this.descriptors.close(fd);
    for (const [signal, { handler }] of this.actions) if (handler !== SIG_IGN) this.actions.delete(signal);
    for (const [id, timer] of this.timers) if (id !== 'real' && this.timers.delete(id)) timer.stop();
    this.goMonitor = undefined;
    this.departure.notify();
  }

  terminate(termination: Termination): void {
    this.termination = termination;
    this.dropProgram();
    this.timers.get('real')?.stop();
    for (const fd of this.descriptors.files.keys()) this.descriptors.close(fd);
    this.kernel.changed(this);
  }
}

export class LinuxThread implements Runnable {
  readonly process: LinuxProcess;
  readonly id: number;
  readonly space: AddressSpace;
  readonly memory: ManagedProcess;
  readonly slot: number;
  /** At most 15 characters, as in /proc/self/comm. */
  name = '';
  /** The signals that it blocks. */
  mask = 0n;
  readonly pending = new PendingSignals();
  signalStack: SignalStack = { base: 0, size: 0 };
  /** The word that is cleared when it ends. See set_tid_address(2). */
  clearAt = 0;
  /** Where it lists the robust mutexes that it holds. See set_robust_list(2). */
  robustListAt = 0;
  /** What its last system call returns when it goes on. */
  result: number | undefined;
  /** The system calls that it has made, which stand for its processor time. */
  calls = 0;
  /** Why it has last stopped, and where. */
  trap: Pick<Trap, 'kind' | 'address'> = { kind: 0, address: 0 };
  #wait: CallWait | undefined;
  /** Is set while it is blocked. */
  #sleep: (KernelTimer & { readonly lengthNs: number }) | undefined;
  /** The mask from before a wait with a mask of its own. */
  #usualMask: bigint | undefined;
  /** Whether a signal has interrupted its call, which is to be made again. */
  #repeatsCall = false;
  /** False while it waits without having made a call, and so must keep its registers. */
  #hasResult = true;
  /** How often it has found nothing to do since it last blocked, or got something done. */
  #polls = 0;

  /** The thread is ready to run, so its creator must store its registers. */
  constructor(process: LinuxProcess, id: number, space: AddressSpace) {
    this.slot = space.takeSlot();
    this.process = process;
    this.id = id;
    this.space = space;
    this.memory = space.managed;
    process.threads.add(this);
    this.wake();
  }

  readonly wake = (): void => this.process.kernel.scheduler.makeReady(this);

  file(fd: number): OpenFile {
    return this.process.descriptors.get(fd);
  }

  registers(): SavedRegisters {
    return new SavedRegisters(this.memory, this.slot);
  }

  /** Takes a pending signal that is in a set. */
  takeSignal(set: bigint): SignalInfo | undefined {
    return this.pending.take(set) ?? this.process.pending.take(set);
  }

  step(): void {
    const { process } = this;
    const { kernel } = process;
    if (process.stop === undefined && this.#wait !== undefined && !this.#tryToFinish()) return;
    if (process.stop === undefined) this.#deliverSignals();
    if (process.stop !== undefined || !process.threads.has(this)) {
      kernel.scheduler.remove(this);
      return;
    }
    const { clock } = kernel.scheduler;
    const trap = this.memory.run(this, clock.nowNs, clock.epochUs);
    clock.nowNs = trap.nowNs;
    this.calls += 1;
    this.trap = trap;
    this.result = undefined;
    const result = kernel.handle(this, trap);
    if (typeof result === 'object') this.#begin(result, trap.kind >= 0);
    else this.result = result;
  }

  end(): void {
    this.#leaveWait();
    this.process.kernel.scheduler.remove(this);
    if (this.process.threads.delete(this)) this.space.freeSlot(this.slot);
  }

  /** Makes it sleep at its next poll. */
  countAsPolling(): void {
    this.#polls = Math.max(this.#polls, pollsFree);
  }

  /** Handles a fault of the processor. It ends the process unless a handler can run at once. */
  fault(info: SignalInfo): void {
    const canHandle =
      this.process.actionOf(info.signal).handler > SIG_IGN && (this.mask & signalSet(info.signal)) === 0n;
    if (canHandle) this.#enterHandler(info);
    else this.#die(info.signal);
  }

  #begin(wait: CallWait, isCall: boolean): void {
    this.#wait = wait;
    this.#hasResult = isCall;
    if (wait.mask !== undefined) [this.#usualMask, this.mask] = [this.mask, blockable(wait.mask)];
    this.#tryToFinish();
  }

  /** Ends the wait if it is over, and otherwise blocks the thread. Returns whether it is over. */
  #tryToFinish(): boolean {
    const wait = this.#wait!;
    const { kernel } = this.process;
    let result = wait.attempt && kernel.resultOf(this.process, wait.attempt);
    if (result !== undefined && result > 0 && this.#sleep === undefined) this.#polls = 0;
    if (result === undefined && this.#isTimeUp(wait))
      result = wait.onTimeout ? kernel.resultOf(this.process, wait.onTimeout) : 0;
    const signal = result === undefined && wait.onSignal !== 'later' ? this.#nextSignal() : undefined;
    if (signal !== undefined) result = this.#interrupt(wait, signal);
    else if (result === undefined) {
      this.#block(wait);
      return false;
    } else this.#restoreMask();
    this.result = this.#hasResult ? result : undefined;
    this.#leaveWait();
    return true;
  }

  #isTimeUp({ untilNs = Number.POSITIVE_INFINITY }: CallWait): boolean {
    const { kernel } = this.process;
    const { nowNs } = kernel.scheduler.clock;
    if (this.#sleep !== undefined) return this.#sleep.dueNs <= nowNs;
    if (untilNs > nowNs) {
      this.#polls = 0;
      return false;
    }
    this.#polls += 1;
    if (this.#polls === pollsNotable) kernel.polls(this);
    kernel.scheduler.yield();
    return this.#polls <= pollsFree;
  }

  #block({ on = [], untilNs = Number.POSITIVE_INFINITY, isByWallClock }: CallWait): void {
    const { scheduler } = this.process.kernel;
    const { nowNs, timers } = scheduler.clock;
    scheduler.remove(this);
    if (this.#sleep !== undefined) return;
    this.#sleep = {
      dueNs: Math.max(untilNs, nowNs + 1),
      lengthNs: untilNs - nowNs,
      isByWallClock,
      fire: this.wake,
    };
    if (untilNs < Number.POSITIVE_INFINITY) timers.add(this.#sleep);
    for (const queue of on) queue.listeners.add(this.wake);
    this.process.goMonitor?.noteBlocked(this.id, this.trap);
  }

  #leaveWait(): void {
    const [wait, sleep] = [this.#wait, this.#sleep];
    const { kernel } = this.process;
    this.#wait = this.#sleep = undefined;
    wait?.finish?.();
    if (sleep === undefined) return;
    this.process.goMonitor?.noteWoken(this.id);
    const isCleared = kernel.scheduler.clock.timers.delete(sleep);
    if (sleep.lengthNs < Number.POSITIVE_INFINITY && !wait!.isNoTimeout)
      kernel.waited(sleep.lengthNs, isCleared);
    for (const queue of wait!.on ?? []) queue.listeners.delete(this.wake);
  }

  /** Returns the result of the call. */
  #interrupt(wait: CallWait, { signal }: SignalInfo): number {
    const { handler, flags } = this.process.actionOf(signal);
    const partial = wait.onInterruption && this.process.kernel.resultOf(this.process, wait.onInterruption);
    this.#repeatsCall =
      partial === undefined &&
      (handler === SIG_DFL || (wait.onSignal === 'restart' && (flags & SA_RESTART) !== 0));
    return partial ?? (this.#repeatsCall ? this.trap.kind : failureResult('EINTR'));
  }

  #restoreMask(): void {
    this.mask = this.#usualMask ?? this.mask;
    this.#usualMask = undefined;
  }

  /** The pending signal that has an effect next. */
  #nextSignal(): SignalInfo | undefined {
    const { process, pending, mask } = this;
    if (pending.isEmpty && process.pending.isEmpty) return undefined;
    for (const signals of [pending, process.pending])
      signals.discard((signal) => (mask & signalSet(signal)) === 0n && process.ignores(signal));
    return pending.find(~mask) ?? process.pending.find(~mask);
  }

  #deliverSignals(): void {
    const { process } = this;
    if (this.#repeatsCall) {
      const registers = this.registers();
      registers.set({ rip: registers.get('rip') - syscallInstructionBytes }).store(this.memory, this.slot);
      this.#repeatsCall = false;
    }
    while (process.threads.has(this) && process.stop === undefined && this.#nextSignal() !== undefined) {
      const info = this.takeSignal(~this.mask)!;
      if (process.actionOf(info.signal).handler !== SIG_DFL) this.#enterHandler(info);
      else if (defaultActionOf(info.signal) === 'terminate') this.#die(info.signal);
      else {
        process.stop = { signal: info.signal };
        process.hasNews = true;
        process.kernel.changed(process);
      }
    }
    this.#restoreMask();
  }

  #enterHandler(info: SignalInfo): void {
    const action = this.process.actionOf(info.signal);
    const registers = this.registers().set({ rax: this.result });
    const delivery = { info, action, stack: this.signalStack, mask: this.#usualMask ?? this.mask };
    const hasRoom = unlessItFails(() => {
      pushSignalFrame(this.memory, registers, delivery);
      return true;
    });
    if (!hasRoom) {
      this.#die(SIGSEGV);
      return;
    }
    registers.store(this.memory, this.slot);
    this.result = this.#usualMask = undefined;
    this.mask = blockable(
      this.mask | action.mask | (action.flags & SA_NODEFER ? 0n : signalSet(info.signal)),
    );
    if (action.flags & SA_RESETHAND) this.process.actions.delete(info.signal);
  }

  #die(signal: number): void {
    this.process.terminate({ signal, where: this.process.kernel.locate(this) });
  }
}
