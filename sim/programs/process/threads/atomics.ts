/**
 * Waiting for shared memory. All threads of a simulation take turns on one real thread, so one that blocks cannot be suspended.
 * Instead, `Atomics.wait` runs the workers of its process until one of them notifies it.
 */
import { originalOf } from '../../../sandbox/guards/guards.ts';
import { unsupported } from '../../../sandbox/guards/unsupported.ts';
import type { Untyped } from '../../../sandbox/modules/node-internals.ts';
import type { EventLoop } from '../loop/event-loop.ts';

// Captured at load, because guards replace them during a run.
const { load, store, notify } = Atomics as Untyped;
const wait: Untyped = originalOf(Atomics.wait);

/** An element of an `Int32Array` or a `BigInt64Array`. */
type Cell = readonly [array: Untyped, index: number];

interface Waiter {
  readonly cell: Cell;
  wake(): void;
}

/** What the threads of a process share. */
export interface Waiting {
  /** In the order in which they began to wait. */
  readonly waiters: Set<Waiter>;
  readonly workers: Set<EventLoop>;
}

/** How long it takes for a worker to do one step while another thread waits. */
const stepMs = 0.05;
/** A thread that has been blocked for longer waits for something that only later events could bring. */
const blockedMsMax = 600_000;

/** Each thread has its own objects for the same memory, so only changing it shows whether two cells are the same. */
function isSame(left: Cell, right: Cell): boolean {
  const [value, before] = [load(...left), load(...right)];
  store(...left, ~value);
  const after = load(...right);
  store(...left, value);
  return after !== before;
}

const durationOf = (timeout: unknown): number =>
  Number.isNaN(Number(timeout)) ? Number.POSITIVE_INFINITY : Math.max(0, Number(timeout));

/** Replaces the functions of `Atomics` in a context. */
export function adaptAtomics(global: typeof globalThis, loop: EventLoop, waiting: Waiting): void {
  const { waiters } = waiting;
  Object.assign(global.Atomics, {
    wait(array: unknown, index: number, value: unknown, timeout?: unknown): string {
      // A wait of no time lets V8 check the arguments.
      if (wait(array, index, value, 0) === 'not-equal') return 'not-equal';
      return block(loop, waiting, [array, index], durationOf(timeout));
    },
    waitAsync(array: unknown, index: number, value: unknown, timeout?: unknown) {
      const [result, ms] = [wait(array, index, value, 0), durationOf(timeout)];
      if (result === 'not-equal' || ms === 0) return { async: false, value: result };
      const { promise, settle } = eagerPromise(global);
      const finish = loop.bind('Atomics', (outcome: string) => {
        loop.timers.clearTimeout(timer);
        settle(outcome);
      });
      const waiter = { cell: [array, index] as const, wake: () => finish('ok') };
      const expire = () => waiters.delete(waiter) && finish('timed-out');
      const timer = ms < 2 ** 31 ? loop.timers.setTimeout(expire, ms).unref() : undefined;
      waiters.add(waiter);
      return { async: true, value: promise };
    },
    notify(array: unknown, index: number, count?: number): number {
      notify(array, index, 0);
      const woken = [...waiters]
        .filter(({ cell }) => isSame([array, index], cell))
        .slice(0, count && Math.max(0, count));
      for (const waiter of woken) {
        waiters.delete(waiter);
        waiter.wake();
      }
      return woken.length;
    },
  });
}

function block(loop: EventLoop, { waiters, workers }: Waiting, cell: Cell, ms: number): string {
  const { clock } = loop;
  const untilMs = clock.peek() + ms;
  const waiter = { cell, wake() {} };
  waiters.add(waiter);
  const isWaiting = () => waiters.has(waiter) && clock.peek() < untilMs && clock.aheadMs < blockedMsMax;
  // Promise reactions are the last resort, because those of all threads are in one queue.
  const step = () => [...workers].some((worker) => worker.hurry(clock, untilMs));
  while (isWaiting() && (step() || [...workers].some((worker) => worker.hurryPromises())))
    clock.block(stepMs);
  if (!waiters.delete(waiter)) return 'ok';
  if (clock.aheadMs + untilMs - clock.peek() >= blockedMsMax) {
    unsupported('Atomics.wait for an event outside the thread', 'use Atomics.waitAsync, or send a message');
  }
  clock.blockUntil(untilMs);
  return 'timed-out';
}

/**
 * A promise that calls the functions given to `then` as soon as it is settled. While a thread is blocked in a promise reaction, no
 * other reaction can run, and the worker that it waits for would never wake up.
 */
function eagerPromise(global: typeof globalThis) {
  let reactions: ((outcome: string) => void)[] | undefined = [];
  const promise = new global.Promise<string>((resolve) => reactions!.push(resolve));
  const later = promise.then.bind(promise);
  const then = (onSettled: (outcome: string) => unknown) => {
    if (reactions === undefined || typeof onSettled !== 'function') return later(onSettled);
    return new global.Promise((resolve, reject) => {
      reactions!.push((outcome) => {
        try {
          resolve(onSettled(outcome));
        } catch (error) {
          reject(error);
        }
      });
    });
  };
  const settle = (outcome: string) => {
    const all = reactions!;
    reactions = undefined;
    for (const reaction of all) reaction(outcome);
  };
  return { promise: Object.defineProperty(promise, 'then', { value: then }), settle };
}
