/** The timers of Node on the clock of a host. */
import { promisify } from 'node:util';
import type { Clock, Timer } from '../../protocols/host.ts';
import { type ActiveHandles, Handle } from './active-handles.ts';

type Task = (...args: unknown[]) => void;

const delayMax = 2 ** 31 - 1;

/** As Node does, anything else becomes a millisecond. */
const delayOf = (ms: unknown): number => {
  const delay = Math.trunc(Number(ms));
  return delay >= 1 && delay <= delayMax ? delay : 1;
};

/** The timers of a process, by number. */
interface Timers {
  readonly clock: Clock;
  readonly activeHandles: ActiveHandles;
  readonly running: Map<number, Timeout>;
}

/** What `setTimeout`, `setInterval` and `setImmediate` return. */
class Timeout extends Handle {
  readonly #timers: Timers;
  readonly #number: number;
  readonly #start: () => void;
  #timer: Timer | undefined;

  constructor(timers: Timers, number: number, task: Task, ms: number, repeats: boolean) {
    super(timers.activeHandles);
    if (typeof task !== 'function') throw new TypeError('The "callback" argument must be of type function');
    this.#timers = timers;
    this.#number = number;
    this.#start = () => {
      timers.running.set(number, this);
      this.setActive(true);
      this.#timer = timers.clock.after(ms, () => {
        if (repeats) this.#start();
        else this.#forget();
        task();
      });
    };
    this.#start();
  }

  close(): this {
    this.#timer?.cancel();
    this.#forget();
    return this;
  }

  refresh(): this {
    this.close();
    this.#start();
    return this;
  }

  #forget(): void {
    this.#timers.running.delete(this.#number);
    this.setActive(false);
  }

  [Symbol.toPrimitive](): number {
    return this.#number;
  }
}

/** The last argument of the functions in `timers/promises`. */
interface Options {
  readonly ref?: boolean;
  readonly signal?: AbortSignal;
}

export function createTimers(clock: Clock, activeHandles: ActiveHandles) {
  const timers: Timers = { clock, activeHandles, running: new Map() };
  let count = 0;
  const start = (task: Task, ms: number, repeats: boolean, args: readonly unknown[]) => {
    const whole = typeof task === 'function' ? () => task(...args) : task;
    count += 1;
    return new Timeout(timers, count, whole, ms, repeats);
  };
  const clear = (timeout: unknown): void => {
    if (timeout instanceof Timeout) timeout.close();
    else timers.running.get(Number(timeout))?.close();
  };
  const later = (ms: number, value: unknown, { ref = true, signal }: Options = {}) =>
    new Promise((resolve, reject) => {
      const abort = () => {
        timer.close();
        const error = new Error('The operation was aborted', { cause: signal?.reason });
        reject(Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' }));
      };
      const timer = start(resolve, ms, false, [value]);
      if (!ref) timer.unref();
      if (signal?.aborted) abort();
      else signal?.addEventListener('abort', abort, { once: true });
    });
  const setTimeout = (task: Task, ms?: unknown, ...args: unknown[]) => start(task, delayOf(ms), false, args);
  const setInterval = (task: Task, ms?: unknown, ...args: unknown[]) => start(task, delayOf(ms), true, args);
  const setImmediate = (task: Task, ...args: unknown[]) => start(task, 0, false, args);
  return {
    setTimeout: Object.assign(setTimeout, {
      [promisify.custom]: (ms?: unknown, value?: unknown, options?: Options) =>
        later(delayOf(ms), value, options),
    }),
    clearTimeout: clear,
    setInterval,
    clearInterval: clear,
    setImmediate: Object.assign(setImmediate, {
      [promisify.custom]: (value?: unknown, options?: Options) => later(0, value, options),
    }),
    clearImmediate: clear,
  };
}
