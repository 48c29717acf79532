/**
 * The *jobs* of Node's binding `crypto`: operations that run at once, or on the thread pool. Here, each computes its result at
 * once. One that Node would run on the thread pool delivers it in a later event.
 */

import { nodeInternals, type Untyped } from '../../../sandbox/modules/node-internals.ts';
import type { ThreadPool } from '../loop/event-loop.ts';

/** An error or a result, as a synchronous job returns it. */
export type JobOutcome = readonly [error: unknown, result?: Untyped];

/** Checks the arguments of a job, and throws if they are invalid. Returns the function that computes the result. */
export type Prepare = (args: Untyped[], isWeb: boolean) => () => JobOutcome;

export const realBinding = (): Untyped => nodeInternals().binding('crypto');

/** Lets Node do the work. */
export function realJob(name: string, args: readonly unknown[]): () => JobOutcome {
  const real = realBinding();
  const job = new real[name](real.kCryptoJobSync, ...args);
  return () => job.run();
}

const scratch = new Uint8Array(1);

/**
 * Some functions leave errors in OpenSSL's queue, which make later ones fail, even those of other runs. Each thread of the real pool
 * has a queue of its own. Any job that succeeds empties it.
 */
export const clearErrors = (): void => void realJob('RandomBytesJob', [scratch, 0, 1])();

/** Changes the result of a job that has succeeded. */
export const mapped = (compute: () => JobOutcome, change: (result: Untyped) => unknown) => (): JobOutcome => {
  const outcome = compute();
  return outcome[0] === undefined ? [undefined, change(outcome[1])] : outcome;
};

export function jobClass(name: string, prepare: Prepare, loop: ThreadPool): unknown {
  const { kCryptoJobSync, kCryptoJobAsync } = realBinding();
  return class Job {
    ondone?: (...outcome: JobOutcome) => void;
    readonly #mode: number;
    readonly #compute: () => JobOutcome;

    /** In later releases of Node 26, `crypto.subtle` has a third mode, in which `run` returns a promise. */
    constructor(mode: number, ...args: unknown[]) {
      clearErrors();
      this.#mode = mode;
      this.#compute = prepare(args, mode !== kCryptoJobSync && mode !== kCryptoJobAsync);
    }

    run(): JobOutcome | Promise<unknown> | undefined {
      const outcome = this.#compute();
      if (this.#mode === kCryptoJobSync) return outcome;
      if (this.#mode === kCryptoJobAsync) return void loop.pool(name, () => this.ondone!(...outcome));
      const [cause, result] = outcome;
      return new Promise((resolve, reject) => {
        loop.pool(name, () => (cause === undefined ? resolve(result) : reject(operationError(cause))));
      });
    }
  };
}

const operationError = (cause: unknown) =>
  new DOMException('The operation failed for an operation-specific reason', {
    name: 'OperationError',
    cause,
  });
