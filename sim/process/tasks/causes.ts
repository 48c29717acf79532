/**
 * Knows which lines of a program have led to the code that is running. Query builders and ORMs send a statement many promises after the
 * program has asked for it, when its line is no longer on the stack. That takes a stack trace for each promise, so only recorded runs do it.
 */
import { AsyncLocalStorage, createHook, executionAsyncResource } from 'node:async_hooks';
import { unguarded } from '../../guards/guards.ts';
import { framesOf, whereIn } from '../../guards/nondeterminism.ts';
import { isInPackage } from '../../paths.ts';
import type { SourceLocation } from '../../world/events.ts';
import type { AccessOrigin, Task } from '../../world/programs/accesses.ts';

/** Where a promise, a tick or another resource was created. Stacks are only formatted when somebody asks. */
interface Cause {
  readonly trace: Error;
  readonly before: Cause | SourceLocation[] | undefined;
  /** The length of the chain of causes before this one. */
  readonly depth: number;
}

/** The types of resources that may outlast the request which has created them: timers, and handles such as `TCPWRAP`. */
const lasting = /^(Timeout|(?!PROMISE)[A-Z\d_]+)$/;
/** A longer chain of causes is replaced by the lines that it leads to, so that a loop does not keep its whole past in memory. */
const depthMax = 100;
/** How many stack frames are kept. The first few belong to skerry and to Node. */
const framesMax = { resource: 16, access: 50 };

const causes = new WeakMap<object, Cause>();
const lastPromises = new WeakMap<Task, Cause>();

/** On whose behalf the running code acts. `Tasks` keeps it. */
export const origins = new AsyncLocalStorage<AccessOrigin | undefined>();

/** While it is enabled, it slows down all promises of the real thread. */
export const causesHook = createHook({
  init(_id, type, _trigger, resource) {
    if (lasting.test(type)) return;
    const cause = causeHere(framesMax.resource);
    causes.set(resource, cause);
    const origin = origins.getStore();
    if (origin !== undefined && type === 'PROMISE') lastPromises.set(origin.task, cause);
  },
});

/** The lines at which a task has last created a promise. If it hangs, that is where it waits. */
export const lastLinesOf = (task: Task): SourceLocation[] => unguarded(() => linesOf(lastPromises.get(task)));

/** Returns a function that gives the lines of the user's own code, innermost first: those on the stack now, or else the last that have led here. */
export function callersHere(): () => SourceLocation[] {
  const cause = causeHere(framesMax.access);
  return () => unguarded(() => linesOf(cause));
}

function causeHere(frames: number): Cause {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = frames;
  const trace = new Error('here');
  Error.stackTraceLimit = limit;
  const before = causes.get(executionAsyncResource());
  const depth = (before?.depth ?? 0) + 1;
  return depth < depthMax
    ? { trace, before, depth }
    : { trace, before: unguarded(() => linesOf(before)), depth: 0 };
}

function linesOf(cause: Cause['before'] = []): SourceLocation[] {
  if (Array.isArray(cause)) return cause;
  const lines = framesOf(cause.trace.stack ?? '')
    .filter(({ file }) => !isInPackage(file))
    .flatMap(({ file, line }) => whereIn([{ file, line }]) ?? []);
  const distinct = new Map(lines.map((where) => [`${where.file}:${where.line}`, where]));
  return lines.length > 0 ? [...distinct.values()] : linesOf(cause.before);
}
