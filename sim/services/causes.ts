/**
 * Knows which line of a program has caused the code that is running. Query builders and ORMs send a statement many promises after the
 * program has asked for it, when its line is no longer on the stack.
 */
import { createHook, executionAsyncResource } from 'node:async_hooks';
import { unguarded } from '../guards/guards.ts';
import { framesOf, stackHere, whereIn } from '../guards/nondeterminism.ts';

/** Where a promise, a tick or another resource was created. Stacks are only formatted when somebody asks. */
interface Cause {
  readonly trace: Error;
  readonly before: Cause | string | undefined;
  /** The length of the chain of causes before this one. */
  readonly depth: number;
}

/** The types of resources that may outlast the request which has created them: timers, and handles such as `TCPWRAP`. */
const lasting = /^(Timeout|(?!PROMISE)[A-Z\d_]+)$/;
/**
 * A longer chain of causes is replaced by the line that it leads to, so that a loop does not keep its whole past in
 * memory.
 */
const depthMax = 100;
/** How many stack frames are kept. The first few belong to the async hook itself. */
const framesMax = 12;

export class Causes {
  readonly #byResource = new WeakMap<object, Cause>();
  readonly #hook = createHook({
    init: (_id, type, _trigger, resource) => {
      if (!lasting.test(type)) this.#byResource.set(resource, this.#causeHere());
    },
  }).enable();

  /** `file:line` of the user's own code: the innermost on the stack, or else the last that has led here. */
  line(): string | undefined {
    return unguarded(() => ownLineIn(stackHere()) ?? lineOf(this.#byResource.get(executionAsyncResource())));
  }

  /** Stops following causes, which slows down all promises of the thread. */
  stop(): void {
    this.#hook.disable();
  }

  #causeHere(): Cause {
    const limit = Error.stackTraceLimit;
    Error.stackTraceLimit = framesMax;
    const trace = new Error('here');
    Error.stackTraceLimit = limit;
    const before = this.#byResource.get(executionAsyncResource());
    const depth = (before?.depth ?? 0) + 1;
    return depth < depthMax
      ? { trace, before, depth }
      : { trace, before: unguarded(() => lineOf(before)), depth: 0 };
  }
}

const lineOf = (cause: Cause['before']): string | undefined =>
  typeof cause === 'object' ? (ownLineIn(cause.trace.stack ?? '') ?? lineOf(cause.before)) : cause;

const ownLineIn = (stack: string): string | undefined =>
  whereIn(framesOf(stack).filter((frame) => !frame.includes('node_modules/')))?.replace(/:\d+$/, '');
