/**
 * Runs everything that is runnable between two events.
 *
 * `process._tickCallback()` runs promise reactions and next-ticks synchronously if it is called from a macrotask and
 * outside any microtask; inside a microtask it silently does nothing. It is undocumented, so it is tested first. If the
 * test fails, `hop` replaces it: it relies on documented behaviour only, and is several times slower.
 *
 * Unhandled rejections, and errors thrown in microtasks and next-ticks, belong to the simulated program during a quantum.
 * They go to the quantum's `onUnhandled`, and neither end the process nor reach other listeners.
 */

import { Heartbeat } from '../../engine/kernel/heartbeat.ts';
import type { Pump } from '../../engine/kernel/loop.ts';
import { type Guards, originalOf } from './guards.ts';
import { mainProcess } from './main-realm.ts';
import { endQuantum, running } from './running.ts';

export interface PumpOptions {
  readonly guards?: Guards;
  /** Shared with a watchdog, if there is one. */
  readonly heartbeat?: Heartbeat;
  /** `hop` does not use the synchronous drain, as on a runtime without it. */
  readonly way?: 'drain' | 'hop';
}

type OnUnhandled = (reason: unknown) => void;

// Captured at load, because guards replace them during a quantum.
const setImmediate = originalOf(globalThis.setImmediate);
const { queueMicrotask } = globalThis;
const { nextTick } = process;
const nowMs = originalOf(performance.now).bind(performance);
const memoryUsage = originalOf(process.memoryUsage);

/** Measuring the memory takes as long as a tenth of a small run. */
const memoryEveryMs = 50;

/** Creates a pump for one run at a time. Runs with different pumps may interleave in one process. */
export async function makePump(options: PumpOptions = {}): Promise<Pump> {
  const { guards, heartbeat = new Heartbeat() } = options;
  triedDrain ??= tryDrain();
  const drain = options.way === 'hop' ? undefined : await triedDrain;
  const hop = drain === undefined && (await tryQuietHop()) ? quietHop : tickHop;
  let quantum: Quantum | undefined;
  const noteMemory = () => {
    if (options.heartbeat === undefined || nowMs() - measuredMs < memoryEveryMs) return;
    heartbeat.arrayBufferBytes = memoryUsage().arrayBuffers;
    measuredMs = nowMs();
  };
  return {
    drain,
    hop,
    macrotask: (task) => void setImmediate(task),
    nowMs,
    enter(onUnhandled) {
      quantum = openQuantum(onUnhandled, heartbeat);
      heartbeat.toggleQuantum();
      guards?.on();
    },
    leave() {
      if (quantum === undefined) return;
      try {
        guards?.off();
        endQuantum();
      } finally {
        heartbeat.toggleQuantum();
        noteMemory();
        closeQuantum(quantum);
        quantum = undefined;
      }
    },
    heartbeat,
  };
}

interface Quantum {
  readonly onUnhandled: OnUnhandled;
  readonly heartbeat: Heartbeat | undefined;
}

/** Open quanta, the newest last: at most one, unless asynchronous runs overlap. */
const quanta: Quantum[] = [];
/** An error thrown by `onUnhandled` itself; the loop must fail with it. */
let failure: { readonly error: unknown } | undefined;
let giveBack = () => {};
let triedDrain: ReturnType<typeof tryDrain> | undefined;
/** When the memory of this thread was measured last. */
let measuredMs = Number.NEGATIVE_INFINITY;

/** Tells the watchdog that the current event is no endless loop just because it takes seconds. */
export function expectSlowEvent(): void {
  const heartbeat = currentHeartbeat();
  if (heartbeat !== undefined) heartbeat.isSlow = true;
}

/** The heartbeat of the events that are running. */
export const currentHeartbeat = (): Heartbeat | undefined => quanta.at(-1)?.heartbeat;

function openQuantum(onUnhandled: OnUnhandled, heartbeat?: Heartbeat): Quantum {
  if (quanta.length === 0) giveBack = takeOver();
  const quantum = { onUnhandled, heartbeat };
  quanta.push(quantum);
  return quantum;
}

function closeQuantum(quantum: Quantum): void {
  const index = quanta.indexOf(quantum);
  if (index >= 0) quanta.splice(index, 1);
  if (quanta.length === 0) giveBack();
}

/** Listens to unhandled errors of this process, and returns a function that stops listening. */
function takeOver(): () => void {
  const events = ['unhandledRejection', 'uncaughtException', 'rejectionHandled'] as const;
  const listeners = events.map((event) => mainProcess.rawListeners(event));
  for (const event of events) {
    mainProcess.removeAllListeners(event);
    mainProcess.on(event as 'unhandledRejection', handlers[event]);
  }
  const theirs = { nextTick: process.nextTick, queueMicrotask: globalThis.queueMicrotask };
  const { emitWarning } = mainProcess;
  mainProcess.emitWarning = (...args: unknown[]) =>
    Reflect.apply(running()?.substituteFor('process.emitWarning') ?? emitWarning, mainProcess, args);
  process.nextTick = nextTickCaught;
  globalThis.queueMicrotask = queueMicrotaskCaught;
  return () => {
    mainProcess.emitWarning = emitWarning;
    process.nextTick = theirs.nextTick;
    globalThis.queueMicrotask = theirs.queueMicrotask;
    for (const [index, event] of events.entries()) {
      mainProcess.removeAllListeners(event);
      for (const listener of listeners[index]!) mainProcess.on(event, listener as () => void);
    }
  };
}

/** While a simulated thread runs, these events are its own. */
const handlers = {
  unhandledRejection(reason: unknown, promise: unknown) {
    const thread = running();
    if (thread === undefined || reason instanceof Quiet) unhandled(reason);
    else thread.rejected(reason, promise);
  },
  uncaughtException(error: unknown) {
    const thread = running();
    if (thread === undefined) unhandled(error);
    else thread.uncaught(error);
  },
  rejectionHandled: (promise: unknown) => running()?.handled(promise),
};

function unhandled(reason: unknown): void {
  if (reason instanceof Quiet) {
    reason.resolve();
    return;
  }
  try {
    quanta.at(-1)?.onUnhandled(reason);
  } catch (error) {
    failure ??= { error };
  }
}

// An error thrown in a next-tick or microtask would become a fatal exception, which is slow and corrupts Node's
// stack of async ids. These two wrappers prevent that, except for code that kept the original functions.
const nextTickCaught: typeof process.nextTick = (callback: (...args: never[]) => void, ...args: never[]) => {
  if (typeof callback !== 'function') return nextTick(callback);
  nextTick(runCaught, () => callback(...args));
};

const queueMicrotaskCaught: typeof globalThis.queueMicrotask = (callback) => {
  if (typeof callback !== 'function') return queueMicrotask(callback);
  queueMicrotask(() => runCaught(callback));
};

function runCaught(task: () => void): void {
  try {
    task();
  } catch (error) {
    if (quanta.length === 0) throw error;
    handlers.uncaughtException(error);
  }
}

/** The synchronous drain, if it works on this runtime. */
function tryDrain(): Promise<(() => void) | undefined> {
  const { _tickCallback: tick } = process as { _tickCallback?: () => void };
  if (typeof tick !== 'function') return Promise.resolve(undefined);
  const drain = () => {
    for (;;) {
      try {
        tick.call(process);
        break;
      } catch (error) {
        // A next-tick threw and left its async id on Node's stack, which would abort the process eventually. Throwing the
        // same error in a microtask reports it as uncaught, and makes Node clear the stack.
        queueMicrotask(() => {
          throw error;
        });
      }
    }
    if (failure !== undefined) raiseFailure();
  };
  return new Promise((resolve) => {
    setImmediate(() => {
      let reached = 0;
      const go = async () => {
        await null;
        await null;
        reached += 1;
      };
      void go();
      nextTick(() => {
        reached += 1;
      });
      drain();
      resolve(reached === 2 ? drain : undefined);
    });
  });
}

function raiseFailure(): void {
  const { error } = failure!;
  failure = undefined;
  throw error;
}

/** Rejected on purpose, to find out when Node reports rejections. */
class Quiet {
  readonly resolve: () => void;
  constructor(resolve: () => void) {
    this.resolve = resolve;
  }
}

/**
 * Node reports unhandled rejections once no promise reaction and no next-tick is left.
 * When our own rejection is reported, all others have been reported, too.
 */
async function quietHop(): Promise<void> {
  await new Promise<void>((resolve) => {
    void Promise.reject(new Quiet(resolve));
  });
  if (failure !== undefined) raiseFailure();
}

/** Whether Node reports unhandled rejections; a flag can switch that off. */
async function tryQuietHop(): Promise<boolean> {
  await new Promise((resolve) => setImmediate(resolve));
  const quantum = openQuantum(() => {});
  try {
    const late = new Promise<false>((resolve) => setImmediate(() => resolve(false)));
    return await Promise.race([quietHop().then(() => true), late]);
  } finally {
    closeQuantum(quantum);
  }
}

/** A fallback that misses what next-ticks start through promises and further next-ticks. */
async function tickHop(): Promise<void> {
  await new Promise<void>((resolve) => queueMicrotask(() => nextTick(resolve)));
  if (failure !== undefined) raiseFailure();
}
