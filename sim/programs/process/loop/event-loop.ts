/**
 * The event loop of a simulated thread, with the phases of libuv: poll, check (immediates), close callbacks, timers. Next-ticks and
 * microtasks run after every callback.
 *
 * What the world delivers is handled in the same event. Everything else starts an *iteration*, which is an event of its own and
 * lets a little time pass. So messages can arrive between two immediates, and a program that polls with them is no livelock.
 *
 * The phase in which a callback blocks the thread decides whether timers or I/O come next, as it does in Node. The seed decides what Node
 * leaves to chance: the order of sockets after that, whether a timer of 1 ms is due before an immediate, and how fast a worker wakes up.
 */

import { AsyncResource } from 'node:async_hooks';
import type { Host, Timer } from '../../../../protocols/host.ts';
import type { Ready } from '../../../engine/world/machines/stall-order.ts';
import type { ProcessHost } from '../../../engine/world/programs/process-host.ts';
import { mainProcess } from '../../../sandbox/guards/main-realm.ts';
import { expectSlowEvent } from '../../../sandbox/guards/pump.ts';
import { type RunningThread, setRunning } from '../../../sandbox/guards/running.ts';
import { nodeInternals, type Untyped } from '../../../sandbox/modules/node-internals.ts';
import { ActiveHandles, Handle } from '../active-handles.ts';
import type { NodeLibrary } from '../node-library.ts';
import { Tasks } from '../tasks/tasks.ts';
import { ThreadClock } from './clock.ts';
import { TimerBinding } from './timers.ts';

const runTicks: () => void = Reflect.get(mainProcess, '_tickCallback');

/**
 * An iteration of the loop takes a microsecond, and one more after every this many in a row. So polling for a second
 * takes 23,000 iterations.
 */
const iterationsPerStep = 256;
/**
 * The longest that an iteration takes. It is less than the shortest timer, so a single immediate makes a timer due only
 * if the seed says so.
 */
const iterationUsMax = 500;
/** How long the thread pool takes for one task. */
const workUs = { min: 20, max: 400 };
/** The longest that a worker takes to wake up. */
const wakeUpUsMax = 400;
/** What arrives within this time may be found by the same poll. */
const pollMs = 1;

/** The process or worker whose loop it is. */
export interface LoopOwner extends RunningThread {
  /**
   * Called when nothing keeps the loop alive. It runs as a callback, and is called again after each such call until the
   * loop is stopped.
   */
  idle?(isAgain: boolean): void;
}

/** What `perf_hooks` measures. */
interface Usage {
  iterations: number;
  busyMs: number;
  /** Listeners that are called when the loop, or its machine, was blocked until now. */
  readonly onDelay: ((ms: number) => void)[];
}

type Task = () => void;

/** A callback of the poll phase. Each socket is a source, and all other callbacks have one source together. */
interface Polled extends Ready {
  readonly resource: AsyncResource;
  readonly task: Task;
}

/** The async context of a callback for which Node has no resource. Hooks are not told about it. */
export class Scope extends AsyncResource {
  constructor() {
    super('Scope');
  }
}

/** Unwinds Node's list of timers when the thread has ended. */
const ended = Symbol('the thread has ended');

export class EventLoop {
  readonly clock: ThreadClock;
  readonly tasks: Tasks;
  readonly activeHandles = new ActiveHandles();
  /** The handles of the thread's open sockets. */
  readonly sockets = new Set<{ close(): void }>();
  /** The default owner treats errors as errors of the host's program, and never ends the loop. */
  owner: LoopOwner;
  /** Called before the loop runs callbacks. */
  onEnter: Task | undefined;
  /** Replaces `process.nextTick` during `hurry`. */
  hurriedTick: typeof process.nextTick | undefined;
  readonly usage: Usage = { iterations: 0, busyMs: 0, onDelay: [] };

  readonly #host: ProcessHost;
  readonly #library: NodeLibrary;
  readonly #timers: TimerBinding;
  readonly #conditions: (() => boolean)[] = [];
  readonly #isWorker: boolean;
  #polled: Polled[] = [];
  #closing: Task[] = [];
  /** For each operation that only waits for time to pass, the task that completes it. */
  readonly #delayed = new Set<Task>();
  readonly #hurriedTicks: Task[] = [];
  #mayHavePromises = false;
  #isTimerDue = false;
  /** The phase that has run last. The program of a process runs before the first one, that of a worker in a poll. */
  #phase: 'main' | 'timers' | 'poll' | 'check' | undefined;
  /** Set from a callback that has blocked the thread until the next iteration. `early` of `#polled` have not arrived meanwhile. */
  #stall: { readonly sinceMs: number; early: number } | undefined;
  #isEntered = false;
  #isStopped = false;
  #nextIteration: Timer | undefined;
  /** The event that handles `#polled` unless the current one belongs to this machine. */
  #wakeUp: Timer | undefined;
  /** Iterations since the loop last had nothing to do. */
  #streak = 0;

  constructor(host: Host<never>, library: NodeLibrary, isWorker = false) {
    this.#host = host as ProcessHost;
    this.#library = library;
    this.#isWorker = isWorker;
    this.clock = new ThreadClock(host.clock);
    this.tasks = new Tasks(this.#host.run);
    this.#timers = new TimerBinding(host.clock, library, {
      clock: this.clock,
      drain: () => {
        this.#drain();
        if (!this.isRunning) throw ended;
      },
      noteTimer: (ms, isCleared) => this.#host.noteTimer(ms, isCleared),
      alarm: () => {
        this.#isTimerDue = true;
        if (this.#isStalled) return;
        // An iteration that has begun runs its immediates first.
        const hasBegun = this.#nextIteration !== undefined && !this.#areTimersNext;
        this.#enter(() => (hasBegun ? this.#allPhases() : this.#timersPhase()));
      },
    });
    const fail = (error: unknown) => this.#host.uncaught(error);
    this.owner = { uncaught: fail, rejected: fail, handled() {}, substituteFor: () => undefined };
    this.#host.onTurn(() => this.#afterEvent());
  }

  /** The module `timers` of this thread. */
  get timers(): typeof import('node:timers') {
    return this.#library.require('timers');
  }

  /** False once the thread has ended or was killed. It runs no more callbacks then. */
  get isRunning(): boolean {
    return !this.#isStopped && this.#host.isRunning;
  }

  /** How far waiting for the clock has carried the thread ahead of its machine. */
  get aheadMs(): number {
    return this.clock.aheadMs;
  }

  get #isStalled(): boolean {
    return this.#stall !== undefined || this.aheadMs > 0;
  }

  get #areTimersNext(): boolean {
    return this.#phase === 'main' || this.#phase === 'check';
  }

  /** What keeps the loop alive, by the names that `process.getActiveResourcesInfo` uses. */
  get resources(): string[] {
    const times = (count: number, name: string) => Array.from({ length: count }, () => name);
    return [
      ...this.activeHandles.names(),
      ...times(this.#timers.referencedTimeouts, 'Timeout'),
      ...times(this.#timers.referencedImmediates, 'Immediate'),
    ];
  }

  /** Closes the thread's sockets, as Node does when a worker ends, or a process has nothing left to do. */
  closeSockets(): void {
    for (const socket of this.sockets) socket.close();
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Something that keeps the loop alive while it is active and referenced. */
  handle(name: string): Handle {
    return new Handle(this.activeHandles, name);
  }

  /** Keeps the loop alive whenever a condition holds. */
  keepAliveWhile(condition: () => boolean): void {
    this.#conditions.push(condition);
  }

  /** Runs a task in the poll phase, in the current async context. It may be called in any event of the world. */
  poll(task: Task): void {
    this.#queue(new Scope(), task, this);
  }

  /** Returns a function that has `callback` called in the poll phase, in the async context of this moment. */
  bind<A extends unknown[]>(type: string, callback: (...args: A) => void): (...args: A) => void {
    const resource = new AsyncResource(type);
    return (...args) => this.#queue(resource, () => callback(...args), this);
  }

  /** Like `bind`, for the events of a socket. After a stall, they keep their order only among themselves. */
  bindSocket<A extends unknown[]>(type: string, callback: (...args: A) => void): (...args: A) => void {
    const resource = new AsyncResource(type);
    return (...args) => this.#queue(resource, () => callback(...args), resource);
  }

  /** Like `bind`, for an operation that completes once and keeps the loop alive until then. */
  request<A extends unknown[]>(type: string, callback: (...args: A) => void): (...args: A) => void {
    const handle = this.handle(type);
    handle.setActive(true);
    return this.bind(type, (...args: A) => {
      handle.setActive(false);
      callback(...args);
    });
  }

  /** Like `request`, for an operation that only waits for time to pass. `hurry` may complete it earlier. */
  delayed(type: string, task: Task): Task {
    const request = this.request(type, task);
    const complete = () => {
      if (this.#delayed.delete(complete)) request();
    };
    this.#delayed.add(complete);
    return complete;
  }

  /** Runs a task in the phase of close callbacks, in the current async context. */
  closing(task: Task): void {
    const resource = new Scope();
    this.#closing.push(() => this.#call(resource, task));
    this.#wake();
  }

  /** Calls `task` when the thread pool would be done. That takes a random time, so tasks can overtake each other. */
  pool(type: string, task: Task): void {
    const us = workUs.min + this.#host.random.below(workUs.max - workUs.min, 'thread pool');
    this.#host.afterWork(this.aheadMs + us / 1000, this.delayed(type, task));
  }

  /** Like `pool`, for work that has a result. `compute` and `done` are both called when the work ends. */
  work<T>(type: string, compute: () => T, done: (error: unknown, result?: T) => void): void {
    this.pool(type, () => {
      let result: T;
      expectSlowEvent();
      try {
        result = compute();
      } catch (error) {
        return done(error);
      }
      done(null, result);
    });
  }

  /**
   * Runs one iteration in the middle of a callback of another thread, which waits for this one. Promise reactions do not run.
   * @param waiting the clock of that thread; afterwards, both show the same time
   * @returns false if there is nothing to do before `untilMs`
   */
  hurry(waiting: ThreadClock, untilMs: number): boolean {
    if (!this.isRunning || this.#isEntered) return false;
    if (!this.#hasCallbacks()) {
      const [complete] = this.#delayed;
      if (complete !== undefined) complete();
      else if (this.#timers.dueMs < untilMs) this.clock.blockUntil(this.#timers.dueMs);
      else return false;
    }
    this.clock.blockUntil(waiting.peek());
    this.#isTimerDue ||= this.#timers.dueMs <= this.clock.peek();
    const { nextTick } = mainProcess;
    this.hurriedTick = (callback, ...args) =>
      this.#hurriedTicks.push(AsyncResource.bind(() => callback(...args)));
    mainProcess.nextTick = this.hurriedTick;
    try {
      this.#enter(() => this.#allPhases());
    } finally {
      mainProcess.nextTick = nextTick;
      this.hurriedTick = undefined;
    }
    this.#mayHavePromises = true;
    waiting.blockUntil(this.clock.peek());
    return true;
  }

  /** Runs the promise reactions that `hurry` has left, with those of all other threads. Returns false if there can be none. */
  hurryPromises(): boolean {
    if (!this.#mayHavePromises || this.#isEntered) return false;
    this.#mayHavePromises = false;
    this.#enter(() => this.#drain());
    return true;
  }

  #hasCallbacks(): boolean {
    return this.#polled.length + this.#closing.length + this.#timers.referencedImmediates > 0;
  }

  #queue(resource: AsyncResource, task: Task, source: object): void {
    if (!this.isRunning) return;
    const stall = this.#stall;
    // The poll whose callback blocks the thread may have found this, too.
    const isClose =
      stall?.early === this.#polled.length && this.#host.clock.elapsed() < stall.sinceMs + pollMs;
    if (isClose && this.#phase === 'poll' && this.#host.random.chance([1, 2], 'same poll')) stall.early += 1;
    this.#polled.push({ resource, task, source });
    this.#wake();
  }

  #wake(): void {
    if (!this.#isEntered) this.#wakeUp ??= this.#host.clock.after(0, () => {});
  }

  #isAlive(): boolean {
    const timers = this.#timers;
    return (
      this.activeHandles.count + timers.referencedTimeouts + timers.referencedImmediates > 0 ||
      this.#polled.length + this.#closing.length > 0 ||
      this.#conditions.some((condition) => condition())
    );
  }

  /** Called after each event of the machine. */
  #afterEvent(): void {
    this.#mayHavePromises = false;
    if (this.#wakeUp !== undefined) {
      this.#wakeUp.cancel();
      this.#wakeUp = undefined;
      if (!this.#isStalled && !this.#isWorker) this.#enter(() => this.#pollPhase());
    }
    if (this.owner.idle !== undefined) this.#endIfIdle();
    if (!this.isRunning || this.#nextIteration !== undefined) return;
    const timers = this.#timers;
    // Immediates that are not referenced run when the loop wakes up for another reason.
    const immediates = this.#streak === 0 ? timers.immediates : timers.referencedImmediates;
    if (immediates + this.#polled.length + this.#closing.length === 0 && !this.#isStalled) {
      this.#streak = 0;
      return;
    }
    this.#streak += 1;
    const ms = this.aheadMs + this.#iterationUs() / 1000;
    this.usage.iterations += 1;
    this.usage.busyMs += ms;
    this.#nextIteration = this.#host.clock.after(ms, () => this.#iterate());
  }

  #iterationUs(): number {
    const { random } = this.#host;
    const us = Math.min(Math.ceil(this.#streak / iterationsPerStep), iterationUsMax);
    const isAsleep = this.#isWorker && this.#streak === 1 && this.#polled.length > 0;
    if (isAsleep) return us + random.below(wakeUpUsMax, 'worker wakes up');
    // Node counts whole milliseconds, so a timer of 1 ms that has just been set may be due at once.
    const isRace =
      this.#areTimersNext && this.#timers.immediates > 0 && this.#timers.dueMs === this.clock.peek() + 1;
    return isRace && random.chance([1, 2], 'timer before immediate') ? us + 1000 : us;
  }

  #endIfIdle(): void {
    for (let isAgain = false; this.isRunning && this.aheadMs === 0 && !this.#isAlive(); isAgain = true) {
      this.#enter(() => this.#call(new Scope(), () => this.owner.idle!(isAgain)));
    }
  }

  #iterate(): void {
    this.#nextIteration = undefined;
    if (this.aheadMs === 0) this.#enter(() => this.#allPhases());
  }

  #allPhases(): void {
    const arrived = this.#stall && this.#host.orderAfterStall(this.#polled.splice(this.#stall.early));
    this.#stall = undefined;
    // A poll that has blocked the thread is not repeated until immediates and timers have had their turn.
    const hasPolled = this.#phase === 'poll';
    if (arrived !== undefined && !hasPolled) this.#polled = this.#polled.concat(arrived);
    if (this.#isTimerDue && this.#areTimersNext) this.#timersPhase();
    this.#pollPhase();
    if (this.#timers.immediates > 0) this.#untilDone(() => this.#timers.runImmediates());
    const closing = this.#closing;
    this.#closing = [];
    for (const task of closing) task();
    this.#phase = 'check';
    if (this.#isTimerDue) this.#timersPhase();
    if (arrived !== undefined && hasPolled) this.#polled = arrived.concat(this.#polled);
  }

  #pollPhase(): void {
    const polled = this.#polled;
    this.#polled = [];
    this.#phase = this.#phase === undefined && !this.#isWorker ? 'main' : 'poll';
    for (const { resource, task } of polled) this.#call(resource, task);
  }

  #timersPhase(): void {
    this.#isTimerDue = false;
    this.#phase = 'timers';
    this.#noteDelay(this.clock.peek() - this.#timers.dueMs);
    this.#untilDone(() => this.#timers.runTimers());
  }

  #enter(phases: Task): void {
    if (!this.isRunning) return;
    const before = setRunning(this.owner);
    this.#isEntered = true;
    try {
      this.onEnter?.();
      this.tasks.resume();
      phases();
    } finally {
      this.#isEntered = false;
      this.clock.rest();
      const { aheadMs } = this;
      if (aheadMs > 0) this.#stall ??= { sinceMs: this.#host.clock.elapsed(), early: this.#polled.length };
      this.#noteDelay(aheadMs);
      setRunning(before);
    }
  }

  #noteDelay(ms: number): void {
    if (ms > 0) for (const listener of this.usage.onDelay) listener(ms);
  }

  #call(resource: AsyncResource, task: Task): void {
    if (!this.isRunning) return;
    resource.runInAsyncScope(() => {
      try {
        task();
      } catch (error) {
        this.#fail(error);
      }
    });
    this.#drain();
  }

  /** Runs a list of Node's callbacks, which ends early if one of them throws. */
  #untilDone(list: Task): void {
    while (this.isRunning && !this.#attempt(list));
    this.#drain();
  }

  #drain(): void {
    if (this.hurriedTick === undefined) while (!this.#attempt(runTicks));
    else while (this.#hurriedTicks.length > 0) this.#attempt(this.#hurriedTicks.shift()!);
  }

  /** Runs callbacks, and returns false if one throws. In that case, Node has not left the async context of that callback. */
  #attempt(callbacks: Task): boolean {
    const { hooks, frames } = asyncContexts();
    const outerFrame = frames.current();
    const outerId = hooks.executionAsyncId();
    try {
      callbacks();
      return true;
    } catch (error) {
      this.#fail(error);
      while (hooks.hasAsyncIdStack() && hooks.executionAsyncId() !== outerId) {
        hooks.emitAfter(hooks.executionAsyncId());
      }
      frames.set(outerFrame);
      return false;
    }
  }

  #fail(error: unknown): void {
    if (this.isRunning) this.owner.uncaught(error);
  }
}

let contexts: { readonly hooks: Untyped; readonly frames: Untyped } | undefined;

/** Where Node keeps the async context: on a stack of resources, and in a frame. */
function asyncContexts() {
  contexts ??= {
    hooks: nodeInternals().require('internal/async_hooks'),
    frames: nodeInternals().require('internal/async_context_frame'),
  };
  return contexts;
}

/** The part of a loop that stands in for Node's thread pool. */
export type ThreadPool = Pick<EventLoop, 'pool'>;
