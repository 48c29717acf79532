/** Which simulated thread is running. Node's modules are shared by all of them, and reach the right one through this. */

/** A thread of a simulated process, as code that all threads share sees it. */
export interface RunningThread {
  /** A callback has thrown an error. */
  uncaught(error: unknown): void;
  /** A promise was rejected, and no code handles it. */
  rejected(reason: unknown, promise: unknown): void;
  /** A promise that was passed to `rejected` has got a handler. */
  handled(promise: unknown): void;
  /** What replaces a guarded function, with the names and rules of `machineGlobals`; undefined if it stays forbidden. */
  substituteFor(name: string): ((...args: never[]) => unknown) | undefined;
  /** The environment variables of a program. */
  env?(): Readonly<Record<string, string | undefined>>;
  /** Puts what the thread has changed in shared objects in place, and takes it out again. Only programs have it. */
  presence?: { enter(): void; leave(): void };
}

let current: RunningThread | undefined;
let cleanUps: (() => void)[] = [];

export const running = (): RunningThread | undefined => current;

/** Returns the thread that was running before. */
export function setRunning(thread: RunningThread | undefined): RunningThread | undefined {
  const before = current;
  if (thread === before) return before;
  before?.presence?.leave();
  current = thread;
  thread?.presence?.enter();
  return before;
}

/** Calls `task` once, before Node's own event loop has its next turn. */
export function afterQuantum(task: () => void): void {
  cleanUps.push(task);
}

/** Called by the pump. */
export function endQuantum(): void {
  const tasks = cleanUps;
  cleanUps = [];
  for (const task of tasks) task();
}
