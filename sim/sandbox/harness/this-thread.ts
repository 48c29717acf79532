/**
 * Ends endless loops in code that cannot be sent to a worker, such as the body of a test. The watchdog of `threads/watchdog.ts` calls
 * `interrupt` in the middle of the loop, which notes where it is and has V8 terminate the running code. That skips every `catch` and
 * `finally`: up to the end of the microtasks if the loop is in one, and otherwise up to Node's event loop.
 */
import inspector from 'node:inspector';
import timers from 'node:timers';
import { MessageChannel, threadId, Worker, workerData } from 'node:worker_threads';
import { Heartbeat } from '../../engine/kernel/heartbeat.ts';
import type { Pump } from '../../engine/kernel/loop.ts';
import { runsFromSource } from '../../platform/installation.ts';
import { LoopError, looksMax, whereItLoops } from '../guards/endless-loop.ts';
import { originalOf, unguarded } from '../guards/guards.ts';
import { mainProcess } from '../guards/main-realm.ts';
import { stackHere } from '../guards/nondeterminism.ts';
import { setRunning } from '../guards/running.ts';
import { capturedBy } from '../modules/inspector.ts';
import { nodeInternals } from '../modules/node-internals.ts';
import { placeOf } from '../threads/hang.ts';
import type { WatchdogSetup, WorkerSetup } from '../threads/job.ts';
import { importable } from '../threads/workers.ts';

// Captured at load, because guards and fake timers replace them.
const setImmediate = originalOf(timers.setImmediate);
const setInterval = originalOf(timers.setInterval);
const clearInterval = originalOf(timers.clearInterval);

const memory = new SharedArrayBuffer(Heartbeat.bytes);
/** Its `job` is -1 while nothing is watched. Otherwise it keeps changing for as long as Node's event loop is turning. */
export const heartbeat = new Heartbeat(memory);
let beats = 0;
let watchdog: Promise<void> | undefined;
/** For each task that is watched, the function that fails it. */
const failures = new Set<(error: LoopError) => void>();
/** Fails the run whose quantum of events is running. */
let failQuantum: ((error: LoopError) => void) | undefined;
let looks = 0;

/**
 * Performs a task, unless it loops. With a debugger, nothing is watched.
 * @throws LoopError the task has hung, or another one outside of its events
 */
async function watched<T>(task: () => Promise<T>): Promise<T> {
  if (inspector.url() !== undefined) return task();
  let fail!: (error: LoopError) => void;
  const failure = new Promise<never>((_, reject) => {
    fail = reject;
  });
  failures.add(fail);
  heartbeat.job = ++beats;
  try {
    // Without a watchdog, the task still runs.
    watchdog ??= startWatchdog().catch(() => {});
    await watchdog;
    // The task begins in a microtask of its own. Otherwise its termination would also end this function.
    return await Promise.race([failure, Promise.resolve().then(task)]);
  } finally {
    failures.delete(fail);
    if (failures.size === 0) heartbeat.job = -1;
  }
}

const isInPool = (workerData as Partial<WorkerSetup> | null)?.memory instanceof SharedArrayBuffer;

/** For `ModuleOptions.watch`. skerry's own workers are left out, because their pool watches them. */
export const watchLoading = <T>(task: () => Promise<T>): Promise<T> => (isInPool ? task() : watched(task));

/** The watchdog ends when it finds nothing to watch. */
async function startWatchdog(): Promise<void> {
  const entry = new URL(runsFromSource ? '../threads/watchdog.ts' : './watchdog.js', import.meta.url);
  // A thread may have several copies of skerry.
  const key = `skerry.interrupt ${process.hrtime.bigint()}`;
  const setup: WatchdogSetup = { memory, threadId, callee: `process[Symbol.for('${key}')]` };
  const worker = new Worker(new URL(await importable(entry)), { workerData: setup, execArgv: [] });
  worker.on('error', () => {}).unref();
  Reflect.set(mainProcess, Symbol.for(key), interrupt);
  const ticks = setInterval(() => {
    heartbeat.job = failures.size === 0 ? -1 : ++beats;
    if (failures.size > 0) return;
    clearInterval(ticks);
    Reflect.deleteProperty(mainProcess, Symbol.for(key));
    watchdog = undefined;
    void worker.terminate();
  }, 1000).unref();
}

/**
 * Performs a run whose pump has `heartbeat`, unless it loops.
 * @throws LoopError
 */
export function watchedRun<T>(pump: Pump, run: (watchedPump: Pump) => Promise<T>): Promise<T> {
  let hang: LoopError | undefined;
  const runQuantum = (quantum: () => void) => {
    let hasReturned = false;
    failQuantum = (error) => {
      hang = error;
      inMessage(() => {
        if (hasReturned) return;
        // The quantum was terminated, so do its clean-up here, and run it again to make it throw the error.
        pump.leave();
        runQuantum(quantum);
      });
    };
    quantum();
    hasReturned = true;
    failQuantum = undefined;
  };
  const watching: Partial<Pump> = {
    isEarly(atUs, nowUs) {
      if (hang !== undefined) throw hang;
      return pump.isEarly?.(atUs, nowUs) === true;
    },
    macrotask: (quantum) => pump.macrotask(() => inMessage(() => runQuantum(quantum))),
  };
  return watched(async () => {
    const result = await run({ ...pump, ...watching });
    // The event that has hung may have been the last one.
    if (hang !== undefined) throw hang;
    return result;
  });
}

/** Runs a task in a message event. Terminating a `setImmediate` callback would corrupt Node's list of immediates. */
function inMessage(task: () => void): void {
  const { port1, port2 } = new MessageChannel();
  port1.once('message', () => {
    port1.close();
    task();
  });
  port2.postMessage(0);
}

function interrupt(place: string, overrunMs: number | undefined): void {
  // Interrupts queue up during a native call, and may arrive after the thread has moved on.
  if (place !== placeOf(heartbeat)) {
    looks = 0;
    return;
  }
  const stack = stackHere();
  looks += 1;
  if (whereItLoops(stack) === undefined && looks < looksMax) return;
  looks = 0;
  heartbeat.job = ++beats;
  const overrun = overrunMs === undefined ? undefined : { limitMs: overrunMs, request: heartbeat.request };
  // The `finally` of a query is skipped, too.
  heartbeat.query = 0;
  const error = new LoopError(stack, heartbeat, overrun);
  setRunning(undefined);
  if (failQuantum !== undefined) unguarded(() => failQuantum!(error));
  else for (const fail of failures) setImmediate(fail, error);
  const session = new inspector.Session();
  session.connect();
  setImmediate(() => {
    session.disconnect();
    leaveAsyncHook();
  });
  // Node aborts if a callback ends without having left its async context.
  asyncHooks().clearAsyncIdStack();
  session.post('Runtime.terminateExecution');
}

const asyncHooks = () => nodeInternals().require('internal/async_hooks');

/** If the code was terminated inside an async hook, Node is still waiting for that hook to return, and would never enable another one. */
function leaveAsyncHook(): void {
  const { active_hooks: hooks, restoreActiveHooks } = capturedBy(
    capturedBy(asyncHooks().emitInit).emitInitNative,
  );
  if (!(hooks?.call_depth > 0)) return;
  hooks.call_depth = 0;
  if (hooks.tmp_array !== null) restoreActiveHooks();
}
