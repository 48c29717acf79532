/** What libuv does for the module `timers`, of which each thread has a copy: it keeps one alarm, and calls back. */
import type { Clock, Timer } from '../../../../protocols/host.ts';
import { mainGlobal } from '../../../sandbox/guards/main-realm.ts';
import { nodeInternals, type Untyped } from '../../../sandbox/modules/node-internals.ts';
import { derive, type NodeLibrary } from '../node-library.ts';
import type { ThreadClock } from './clock.ts';

/** What timers need of their event loop. */
interface Loop {
  readonly clock: ThreadClock;
  /** Runs next-ticks and microtasks. */
  drain(): void;
  /** Called in a new event when a timer is due. */
  alarm(): void;
  /** See `ProcessHost.noteTimer`. */
  noteTimer(ms: number, isCleared: boolean): void;
}

interface Callbacks {
  /** Returns when the next timer is due, negated if it is not referenced; 0 if there is none. */
  processTimers(nowMs: number): number;
  processImmediate(): void;
}

/** Node's modules run in another realm than programs. On behalf of a program, they only set timers that resolve a promise or abort a signal. */
const isOfNode = (callback: () => void): boolean =>
  Object.getPrototypeOf(callback) === mainGlobal.Function.prototype && !['', 'abort'].includes(callback.name);

/** A module in which one function first passes its timer to a listener. */
function watched(exports: Untyped, name: string, listener: (timer: unknown) => void): unknown {
  exports[name] = new Proxy(exports[name], {
    apply(original, self, args) {
      listener(args[0]);
      return Reflect.apply(original, self, args);
    },
  });
  return exports;
}

export class TimerBinding {
  /** The number of immediates, the number of referenced ones, and whether some are left after an error. */
  readonly #immediates = new Uint32Array(3);
  /** The number of referenced timers. */
  readonly #timeouts = new Int32Array(1);
  readonly #machine: Clock;
  readonly #library: NodeLibrary;
  readonly #loop: Loop;
  #alarm: Timer | undefined;
  /** When the alarm is set for, by the clock of the thread. */
  dueMs = Number.POSITIVE_INFINITY;
  #callbacks: Callbacks | undefined;

  constructor(machine: Clock, library: NodeLibrary, loop: Loop) {
    this.#machine = machine;
    this.#library = library;
    this.#loop = loop;
    const timers = () =>
      derive(nodeInternals().binding('timers'), {
        immediateInfo: this.#immediates,
        timeoutInfo: this.#timeouts,
        getLibuvNow: () => this.#nowMs(),
        scheduleTimer: (ms: number) => this.#schedule(ms),
        toggleTimerRef() {},
        toggleImmediateRef() {},
      });
    const modules = {
      'internal/timers': () =>
        watched(library.evaluate('internal/timers'), 'insert', (timer) => this.#note(timer, false)),
      timers: () => watched(library.evaluate('timers'), 'clearTimeout', (timer) => this.#note(timer, true)),
    };
    // These modules keep the functions of `timers`, or the clock, that they find when they load.
    const copies = /^(timers\/promises|internal\/util\/(debounce|throttle))$/;
    library.add({ copies, modules, bindings: { timers } });
  }

  #note(timer: Untyped, isCleared: boolean): void {
    const { _onTimeout: callback, _idleTimeout: ms, _destroyed: hasFired } = timer ?? {};
    if (typeof callback === 'function' && !hasFired && !isOfNode(callback))
      this.#loop.noteTimer(ms, isCleared);
  }

  get immediates(): number {
    return this.#immediates[0]!;
  }

  get referencedImmediates(): number {
    return this.#immediates[1]!;
  }

  get referencedTimeouts(): number {
    return this.#timeouts[0]!;
  }

  /** Runs the timers that are due. If a callback throws, the next call continues with the following timer. */
  runTimers(): void {
    this.dueMs = Number.POSITIVE_INFINITY;
    const dueMs = Math.abs(this.#process().processTimers(this.#nowMs()));
    if (dueMs > 0) this.#schedule(Math.max(1, dueMs - this.#nowMs()));
  }

  /** Runs the immediates. If a callback throws, the next call continues with the following immediate. */
  runImmediates(): void {
    this.#process().processImmediate();
  }

  #process(): Callbacks {
    this.#callbacks ??= this.#library.require('internal/timers').getTimerCallbacks(this.#loop.drain);
    return this.#callbacks!;
  }

  #nowMs(): number {
    return Math.floor(this.#loop.clock.peek());
  }

  #schedule(ms: number): void {
    this.#alarm?.cancel();
    this.dueMs = this.#loop.clock.peek() + ms;
    this.#alarm = this.#machine.after(ms + this.#loop.clock.aheadMs, this.#loop.alarm);
  }
}
