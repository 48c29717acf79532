/**
 * Runs the threads of one machine. Only one runs at a time, from one system call or pause to the next, and the seed chooses which. Computing takes no
 * virtual time, but a millisecond only has room for so many system calls.
 */
import type { Timer } from '../../../../protocols/host.ts';
import type { ProcessHost } from '../../../engine/world/programs/process-host.ts';
import { unguarded } from '../../../sandbox/guards/guards.ts';
import { expectSlowEvent } from '../../../sandbox/guards/pump.ts';
import { refuse } from '../../../sandbox/guards/unsupported.ts';
import { ManagedProcessLost } from '../managed/managed-process.ts';
import { KernelClock, tickNs } from './clock.ts';

const stepsPerTick = 1000;
/** Each boot has one of these chances, as one in so many, that another thread takes over at a system call. */
const switchOdds = [2, 16, 256];
/** No run lasts as long. */
const neverNs = 1e15;

export interface Runnable {
  /** Goes on until its next system call has been handled. */
  step(): void;
}

export class Scheduler {
  readonly clock: KernelClock;
  /** Is called before each step. */
  onStep: ((runnable: Runnable) => void) | undefined;
  readonly #host: ProcessHost;
  readonly #ready: Runnable[] = [];
  readonly #switchOdds: number;
  #current: Runnable | undefined;
  #randomState: number;
  #alarm: { readonly dueNs: number; readonly timer: Timer } | undefined;
  #isInEvent = false;
  #isOver = false;
  #afterEvent: (() => void) | undefined;

  constructor(host: ProcessHost) {
    this.#host = host;
    this.clock = new KernelClock(host.clock);
    this.#randomState = host.random.below(2 ** 32, 'kernel');
    this.#switchOdds = switchOdds[this.below(switchOdds.length)]!;
  }

  /** A random whole number. There are too many of these to record each, so they all follow from one draw (SplitMix32). */
  below(limit: number): number {
    this.#randomState = (this.#randomState + 0x9e3779b9) | 0;
    let word = Math.imul(this.#randomState ^ (this.#randomState >>> 16), 0x85ebca6b);
    word = Math.imul(word ^ (word >>> 13), 0xc2b2ae35);
    return ((word ^ (word >>> 16)) >>> 0) % limit;
  }

  randomBytes(length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length);
    for (let at = 0; at < length; at += 1) bytes[at] = this.below(256);
    return bytes;
  }

  makeReady(runnable: Runnable): void {
    if (!this.#ready.includes(runnable)) this.#ready.push(runnable);
  }

  remove(runnable: Runnable): void {
    const index = this.#ready.indexOf(runnable);
    if (index >= 0) this.#ready.splice(index, 1);
    if (this.#current === runnable) this.#current = undefined;
  }

  /** Gives the other threads that are ready an equal chance. */
  yield(): void {
    this.#current = undefined;
  }

  /** Handles an event of the machine: performs a task, and then runs threads until all of them wait. */
  enter(task: () => void, dueNs = 0): void {
    if (this.#isInEvent) task();
    else if (!this.#isOver) unguarded(() => this.#handleEvent(task, dueNs));
  }

  /** Runs no thread any more. @param cleanUp is called as soon as no system call is under way */
  shutDown(cleanUp: () => void): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#alarm?.timer.cancel();
    if (this.#isInEvent) this.#afterEvent = cleanUp;
    else unguarded(cleanUp);
  }

  #handleEvent(task: () => void, dueNs: number): void {
    expectSlowEvent();
    this.#isInEvent = true;
    try {
      this.clock.advance(dueNs);
      task();
      let steps = 0;
      for (; steps < stepsPerTick && this.#ready.length > 0 && !this.#isOver; steps += 1) this.#next().step();
      this.#host.run.systemCalls += steps;
      if (!this.#isOver) this.#setAlarm();
    } catch (error) {
      if (!(error instanceof ManagedProcessLost)) throw error;
      refuse({
        capability: `a program whose real process ${error.message}`,
        instead: 'this computer may be short of memory or processes, so try --jobs 1',
      });
    } finally {
      this.#isInEvent = false;
      this.#afterEvent?.();
    }
  }

  #next(): Runnable {
    const ready = this.#ready;
    if (ready.length === 1) this.#current = ready[0];
    else if (this.#current === undefined || this.below(this.#switchOdds) === 0)
      this.#current = ready[this.below(ready.length)];
    this.onStep?.(this.#current!);
    return this.#current!;
  }

  #setAlarm(): void {
    const { nowNs, machineNs, nextDueNs } = this.clock;
    const dueNs = Math.ceil(Math.max(this.#ready.length > 0 ? 0 : nextDueNs, nowNs + 1) / tickNs) * tickNs;
    // An alarm that comes too early does no harm, but it costs an event.
    if (dueNs === this.#alarm?.dueNs) return;
    this.#alarm?.timer.cancel();
    this.#alarm = undefined;
    if (dueNs > neverNs) return;
    const ring = () => {
      this.#alarm = undefined;
      this.enter(() => {}, dueNs);
    };
    this.#alarm = { dueNs, timer: this.#host.clock.after((dueNs - machineNs) / 1e6, ring) };
  }
}
