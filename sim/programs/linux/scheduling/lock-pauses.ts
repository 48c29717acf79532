/**
 * Lets threads be overtaken between two critical sections. Computing takes no time, so a mere switch would find no other thread ready. The
 * thread is paused instead, as if Linux had given its processor to something else.
 *
 * Most machines aim at a thread that takes the same lock for the second time in a row, as it does between a check and its act. The others
 * aim at any lock. `pass_breakpoint` in `stub.c` does that, and prefers the places that are seldom reached.
 */
import { posix } from 'node:path';
import { lockPauseEvent } from '../../../engine/world/programs/lock-pause.ts';
import type { ProcessHost } from '../../../engine/world/programs/process-host.ts';
import { unlessItFails } from '../abi/errors.ts';
import { PROT_EXEC } from '../abi/flags.ts';
import { lockIsBusy, lockReached } from '../managed/layout.ts';
import type { AddressSpace } from '../processes/address-space.ts';
import { codeAt } from '../processes/binaries.ts';
import type { LinuxProcess, LinuxThread } from '../processes/process.ts';
import { Breakpoints } from './breakpoints.ts';
import type { KernelClock } from './clock.ts';
import { type CallWait, WaitQueue } from './wait.ts';

/** Each pause is drawn from these, and 0 is none. Most exceed the 5 ms after which Python hands its interpreter to another thread. */
const pausesMs = [0, 0, 2, 8, 20, 20, 40, 40];
/** After a pause, a machine has none for this many times its length, so that the machine keeps up with its work. */
const restFactor = 2;
/** The odds that a machine pauses threads at any lock, and not only at one that they have just used. */
const aimAtAllOdds = [1, 4] as const;
/** How many words of a thread's stack are searched for the code that has called a library. */
const stackWordsMax = 32;
/** A run in which threads spin more often than this takes too long, and may never end. */
const spinsMax = 10;

/** Whether the programs of a run use spin locks. All its machines share this, and stop pausing threads once one has met such a lock. */
class SpinLocks {
  /** How often a thread has spun while another was held up at a lock. Each time takes seconds of real time to notice. */
  meetings = 0;

  get wereMet(): boolean {
    return this.meetings > 0;
  }
}

export class LockPauses {
  /** Is called whenever a thread is paused. */
  onPause: () => void = () => {};
  readonly #host: ProcessHost;
  readonly #clock: KernelClock;
  readonly #aimsAtAll: boolean;
  readonly #breakpoints = new WeakMap<AddressSpace, Breakpoints>();
  readonly #spinLocks: SpinLocks;
  readonly #earlyEnd = new WaitQueue();
  /** No pause begins before this time. */
  #nextNs = 0;

  constructor(host: ProcessHost, clock: KernelClock) {
    this.#host = host;
    this.#clock = clock;
    this.#aimsAtAll = host.random.chance(aimAtAllOdds, 'lock pauses at any lock');
    this.#spinLocks = host.run.shared(SpinLocks);
  }

  /** To be called when a thread has created a thread or a process. */
  noteClone({ space }: LinuxThread, child: LinuxThread, isThread: boolean): void {
    const known = this.#breakpoints.get(space);
    if (known !== undefined && child.space !== space)
      this.#breakpoints.set(child.space, new Breakpoints(child.space, this.#aimsAtAll, known));
    if (!isThread) return;
    const { id, run } = this.#host;
    if (!run.lacksDisassembler) {
      const breakpoints = known ?? new Breakpoints(space, this.#aimsAtAll);
      this.#breakpoints.set(space, breakpoints);
      breakpoints.update();
      if (breakpoints.areComplete) return;
    }
    const name = posix.basename(child.process.command.path);
    run.missingFeatures.note({ kind: 'disassembler', name, host: id });
  }

  /** To be called for each system call. */
  countCall({ space }: LinuxThread): void {
    this.#breakpoints.get(space)?.countCall();
  }

  /** Handles a trap of the kind `lockReached` or `lockIsBusy`. Returns the pause of the thread, if it gets one. */
  handle(thread: LinuxThread, kind: number): CallWait | undefined {
    const [host, { nowNs }] = [this.#host, this.#clock];
    const mayPause = nowNs >= this.#nextNs && host.run.disturbances.areAllowed && !this.#spinLocks.wereMet;
    if (kind !== lockIsBusy && !mayPause) return undefined;
    const registers = thread.registers();
    const at = registers.get('rip') - 1;
    if (kind === lockIsBusy) return void this.#breakpoints.get(thread.space)!.rest(at);
    // Each lock instruction has draws of its own, so that shrinking keeps a pause when it removes the visits to other instructions.
    const ms = pausesMs[host.random.below(pausesMs.length, `lock pause at ${at.toString(16)}`)]!;
    if (ms === 0) return undefined;
    if (host.run.isTraced) {
      const [code, caller] = [codeAt(thread.space, at), callerOf(thread, at, registers.get('rsp'))];
      host.run.traceDisturbance(host.id, lockPauseEvent, {
        forUs: 1000 * ms,
        code,
        ...(caller && { caller }),
      });
    }
    this.#nextNs = nowNs + (1 + restFactor) * ms * 1e6;
    this.onPause();
    return {
      attempt: () => (this.#spinLocks.wereMet ? 0 : undefined),
      on: [this.#earlyEnd],
      untilNs: nowNs + ms * 1e6,
      onSignal: 'later',
      isNoTimeout: true,
    };
  }

  /**
   * To be called when a thread spins, since it may be waiting for one that was paused or overtaken at a lock. Ends any pause, and rules
   * out further ones in this run. Returns false if there is no such thread, or if threads have spun too often.
   */
  giveWayToSpinning(processes: Iterable<LinuxProcess>): boolean {
    const threads = [...processes].flatMap(({ threads, stop }) => (stop === undefined ? [...threads] : []));
    if (!threads.some(({ trap }) => trap.kind === lockReached || trap.kind === lockIsBusy)) return false;
    if (++this.#spinLocks.meetings > spinsMax) return false;
    this.#earlyEnd.notify();
    return true;
  }
}

/** Guesses which code has called the library that takes a lock, from the return addresses on the stack. Undefined if no library takes it. */
function callerOf({ space, memory, process }: LinuxThread, at: number, stackAt: number): string | undefined {
  const library = space.regionAt(at)?.file?.path;
  if (library === process.command.path) return undefined;
  for (let word = 0; word < stackWordsMax; word += 1) {
    const address = unlessItFails(() => memory.long(stackAt + 8 * word)) ?? 0;
    const { file, protection = 0 } = space.regionAt(address) ?? {};
    if (file === undefined || file.path === library || (protection & PROT_EXEC) === 0) continue;
    // A return address follows a call, which is either direct (e8) or goes through the global offset table (ff 15).
    const before = unlessItFails(() => memory.read(address - 6, 2));
    if (before?.[1] === 0xe8 || before?.readUInt16BE(0) === 0xff15) return codeAt(space, address - 1);
  }
  return undefined;
}
