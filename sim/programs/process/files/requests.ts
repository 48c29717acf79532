/**
 * Each function of the bindings is written once, as a sequence of steps. A synchronous call takes all steps at once. Any other waits
 * for the disk before each of them, so that other programs can come in between, and a crash, too.
 */
import type { DiskOperation } from '../../../engine/world/disk/disk-faults.ts';
import type { ImmediateDisk } from '../../../engine/world/disk/immediate-disk.ts';
import type { AccessOrigin, PendingResult } from '../../../engine/world/programs/accesses.ts';
import { errorFor, type SystemCall } from './errors.ts';

/** What the disk does in one go. */
export interface DiskStep {
  readonly operation: DiskOperation;
  readonly call: SystemCall;
  readonly run: () => unknown;
}

export type Steps<T> = Generator<DiskStep, T, unknown>;

export function* step<T>(operation: DiskOperation, call: SystemCall, run: () => T): Steps<T> {
  return (yield { operation, call, run }) as T;
}

/** Node passes this as an argument if it wants a promise. */
export const kUsePromises = Symbol('fs_use_promises_symbol');

/** Node passes an instance of this class as an argument if it wants a callback. */
export class FSReqCallback {
  oncomplete!: (error: unknown, result?: unknown) => void;

  /** The disk has always begun with a request, so it is too late for this. */
  cancel(): void {}
}

/** Calls `then` as an event of the process when the disk has had the time for an operation. Until then, the process keeps running. */
export type AwaitDisk = (operation: DiskOperation, then: () => void) => void;

export interface StepObserver {
  /** @param failure the error of the step, if it has failed */
  taken(step: DiskStep, failure: unknown, result: PendingResult, origin?: AccessOrigin): void;
  /** On whose behalf the running code acts. */
  origin(): AccessOrigin;
  /** Returns a function that has a task run as an event of the process. Until then, the process keeps running. */
  later(task: () => void): () => void;
}

export class Requests {
  readonly #observer: StepObserver;
  readonly #disk: ImmediateDisk;
  readonly #awaitDisk: AwaitDisk;
  /** Who has asked for each asynchronous operation. The stack no longer says so when the disk gets to it. */
  readonly #origins = new WeakMap<object, AccessOrigin>();

  constructor(disk: ImmediateDisk, awaitDisk: AwaitDisk, observer: StepObserver) {
    this.#observer = observer;
    this.#disk = disk;
    this.#awaitDisk = awaitDisk;
  }

  /** Makes a function of a binding, whose arguments say how it returns its result. */
  offer(operation: (...args: never[]) => Steps<unknown>): (...args: unknown[]) => unknown {
    return (...args) => {
      const steps = operation(...(args as never[]));
      if (args.includes(kUsePromises)) return this.promised(steps);
      const request = args.find((argument) => argument instanceof FSReqCallback);
      if (request === undefined) return this.atOnce(steps);
      return this.#inTime(
        steps,
        steps.next(),
        (result) => (result === undefined ? request.oncomplete(null) : request.oncomplete(null, result)),
        (error) => request.oncomplete(error),
      );
    };
  }

  /** Applies `offer` to each function of an object. */
  offerAll<K extends string>(operations: Record<K, (...args: never[]) => Steps<unknown>>) {
    const entries = Object.entries<(...args: never[]) => Steps<unknown>>(operations);
    const offered = entries.map(([name, operation]) => [name, this.offer(operation)]);
    return Object.fromEntries(offered) as Record<K, (...args: unknown[]) => unknown>;
  }

  /** Makes a class of a binding, whose instances perform an operation once, and pass its results to `ondone`. */
  job(operation: (...args: never[]) => Steps<unknown[]>): unknown {
    const inTime = this.#inTime.bind(this);
    return class Job {
      ondone!: (error: unknown, ...results: unknown[]) => void;
      readonly #steps: Steps<unknown[]>;

      constructor(...args: never[]) {
        this.#steps = operation(...args);
      }

      run(): void {
        const succeed = (results: unknown[]) => this.ondone(null, ...results);
        inTime(this.#steps, this.#steps.next(), succeed, (error) => this.ondone(error));
      }
    };
  }

  atOnce<T>(steps: Steps<T>): T {
    let next = steps.next();
    while (next.done !== true) next = this.#take(steps, next.value);
    return next.value;
  }

  promised<T>(steps: Steps<T>): Promise<T> {
    return new Promise((resolve, reject) => this.#inTime(steps, steps.next(), resolve, reject));
  }

  #inTime<T>(
    steps: Steps<T>,
    next: IteratorResult<DiskStep, T>,
    succeed: (result: T) => void,
    fail: (error: unknown) => void,
  ): void {
    if (next.done === true) {
      succeed(next.value);
      return;
    }
    if (!this.#origins.has(steps)) this.#origins.set(steps, this.#observer.origin());
    this.#awaitDisk(next.value.operation, () => {
      let holds = 0;
      let resume = () => {};
      const hold = () => {
        let isHeld = true;
        holds += 1;
        return () => {
          if (isHeld && --holds === 0) resume();
          isHeld = false;
        };
      };
      let goOn: () => void;
      try {
        const after = withoutStacks(() => this.#take(steps, next.value, { hold }));
        goOn = () => this.#inTime(steps, after, succeed, fail);
      } catch (error) {
        goOn = () => fail(error);
      }
      if (holds === 0) goOn();
      else resume = this.#observer.later(goOn);
    });
  }

  #take<T>(steps: Steps<T>, taken: DiskStep, pending: PendingResult = {}): IteratorResult<DiskStep, T> {
    const { operation, call, run } = taken;
    let result: unknown;
    try {
      this.#disk.attempt(operation, call.syscall, call.path ?? '');
      result = run();
    } catch (error) {
      const seen = errorFor(error, call);
      // A stack trace has room for few frames, and they should be the program's rather than ours.
      if (seen !== error) Error.captureStackTrace(seen as Error, this.atOnce);
      this.#observer.taken(taken, seen, pending, this.#origins.get(steps));
      return steps.throw(seen);
    }
    this.#observer.taken(taken, undefined, pending, this.#origins.get(steps));
    return steps.next(result);
  }
}

/** As in Node, errors of asynchronous calls have no stack. Recording one takes longer than most operations. */
function withoutStacks<T>(task: () => T): T {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    return task();
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}
