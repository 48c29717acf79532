/** How a thread ends: by itself, with `process.exit`, or because of an error. The events of `process` are those of Node. */
import { inspect } from 'node:util';
import { nodeInternals, type Untyped } from '../../../sandbox/modules/node-internals.ts';
import type { EventLoop } from '../loop/event-loop.ts';

const exitCodes = { uncaught: 1, handlerFailed: 7, unsettled: 13 };

/** What the end of a thread means: for the main thread, that of the process. */
export interface Ending {
  /**
   * @param decision its message says why, and its stack shows where the program has decided on the status
   * @param uncaught the error, if a listener for uncaught errors has decided
   */
  exited(status: number, decision: Error, uncaught?: unknown): void;
  crashed(status: number, error: unknown): void;
}

type Origin = 'uncaughtException' | 'unhandledRejection';

export class Lifetime {
  readonly #process: Untyped;
  readonly #loop: EventLoop;
  readonly #ending: Ending;
  #exitCode: number | undefined;
  #decision: Error | undefined;
  #isLoaded = false;
  /** The uncaught error whose listeners are running. They often print it and exit. */
  #handling: unknown;
  #capture: ((error: unknown) => void) | null = null;

  /** Adds the members that concern the end of the thread to `process`. */
  constructor(process: Untyped, loop: EventLoop, ending: Ending) {
    this.#process = process;
    this.#loop = loop;
    this.#ending = ending;
    const set = (code: unknown): void => {
      this.#exitCode = exitCodeOf(code);
      this.#decision = new Error();
      Error.captureStackTrace(this.#decision, set);
    };
    Object.defineProperty(process, 'exitCode', { get: () => this.#exitCode, set, enumerable: true });
    Object.assign(process, {
      _exiting: false,
      reallyExit: (status: number): never => {
        throw this.end(status);
      },
      setUncaughtExceptionCaptureCallback: (capture: unknown) => this.#setCapture(capture),
      hasUncaughtExceptionCaptureCallback: () => this.#capture !== null,
    });
  }

  /** Runs the program as the first callback of the loop. `main` returns a promise if it has a top-level `await`. */
  start(main: () => Promise<unknown> | undefined): void {
    const loaded = () => {
      this.#isLoaded = true;
    };
    const failed = (error: unknown) => {
      loaded();
      this.uncaught(error);
    };
    this.#loop.poll(() => {
      try {
        const pending = main();
        if (pending === undefined) loaded();
        else pending.then(loaded, failed);
      } catch (error) {
        failed(error);
      }
    });
  }

  /** Ends the thread without any event. Returns an error with which the caller leaves the code that is running. */
  end(status: number, reason = ''): Error {
    const decision = this.#decision ?? new Error();
    decision.message = `the process exited with status ${status & 0xff}${reason}`;
    if (this.#loop.isRunning) this.#ending.exited(status & 0xff, decision, this.#handling);
    this.#loop.stop();
    return decision;
  }

  idle(isAgain: boolean): void {
    const process = this.#process;
    if (!isAgain) {
      process.emit('beforeExit', this.#exitCode ?? 0);
      return;
    }
    const isUnsettled = !this.#isLoaded && this.#exitCode === undefined;
    if (isUnsettled) {
      this.#exitCode = exitCodes.unsettled;
      process.stderr.write(`Warning: Detected unsettled top-level await at ${process.argv[1]}\n`);
    }
    this.#announceExit();
    this.#loop.closeSockets();
    this.end(this.#exitCode ?? 0, isUnsettled ? ', because a top-level await never settled' : '');
  }

  uncaught(error: unknown, origin: Origin = 'uncaughtException'): void {
    if (!this.#loop.isRunning) return;
    try {
      this.#handling = error;
      this.#process.emit('uncaughtExceptionMonitor', error, origin);
      if (this.#capture !== null) return void this.#capture(error);
      if (this.#process.emit('uncaughtException', error, origin)) return;
    } catch (inHandler) {
      this.#crash(exitCodes.handlerFailed, inHandler);
      return;
    } finally {
      this.#handling = undefined;
    }
    try {
      if (!this.#process._exiting) this.#exitCode = exitCodes.uncaught;
      this.#announceExit();
    } catch {
      // An error in a listener of `exit` is ignored: the first error is the one that counts.
    }
    this.#crash(this.#exitCode ?? exitCodes.uncaught, error);
  }

  rejected(reason: unknown, promise: unknown): void {
    this.#guarded(() => {
      this.#handling = reason;
      if (this.#process.emit('unhandledRejection', reason, promise)) return;
      const isError = typeof reason === 'object' && reason !== null && Object.hasOwn(reason, 'stack');
      this.uncaught(isError ? reason : rejectionWith(reason), 'unhandledRejection');
    });
  }

  handled(promise: unknown): void {
    this.#guarded(() => {
      if (this.#process.emit('rejectionHandled', promise)) return;
      const text = 'Promise rejection was handled asynchronously';
      this.#process.emitWarning(text, 'PromiseRejectionHandledWarning');
    });
  }

  #guarded(task: () => void): void {
    try {
      if (this.#loop.isRunning) task();
    } catch (error) {
      this.uncaught(error);
    } finally {
      this.#handling = undefined;
    }
  }

  #announceExit(): void {
    if (this.#process._exiting) return;
    this.#process._exiting = true;
    this.#process.emit('exit', this.#exitCode ?? 0);
  }

  #crash(status: number, error: unknown): void {
    if (this.#loop.isRunning) this.#ending.crashed(status & 0xff, error);
    this.#loop.stop();
  }

  #setCapture(capture: unknown): void {
    const { codes } = nodeInternals().require('internal/errors');
    if (capture !== null) {
      if (typeof capture !== 'function')
        throw new codes.ERR_INVALID_ARG_TYPE('fn', ['Function', 'null'], capture);
      if (this.#capture !== null) throw new codes.ERR_UNCAUGHT_EXCEPTION_CAPTURE_ALREADY_SET();
    }
    this.#capture = capture as ((error: unknown) => void) | null;
  }
}

function exitCodeOf(code: unknown): number | undefined {
  if (code === null || code === undefined) return undefined;
  const value = typeof code === 'string' && code !== '' && !Number.isNaN(Number(code)) ? Number(code) : code;
  nodeInternals().require('internal/validators').validateInteger(value, 'code');
  return value as number;
}

function rejectionWith(reason: unknown): Error {
  const text = typeof reason === 'string' ? reason : inspect(reason, { depth: 0 });
  const error = new Error(`A promise was rejected with the reason "${text}", and no code handles it.`);
  return Object.assign(error, { name: 'UnhandledPromiseRejection', code: 'ERR_UNHANDLED_REJECTION' });
}
