/**
 * Knows which lines of a program have led to the code that is running. Query builders and ORMs send a statement many promises after the
 * program has asked for it, when its line is no longer on the stack. That takes a stack trace for each promise, so only recorded runs do it.
 */
import { AsyncLocalStorage, createHook, executionAsyncResource } from 'node:async_hooks';
import { propertiesOf } from '../../../check/plain.ts';
import { locationText, type SourceLocation } from '../../../engine/source-location.ts';
import type { AccessOrigin, CallingLine, Task } from '../../../engine/world/programs/accesses.ts';
import { isInPackage } from '../../../platform/paths.ts';
import { unguarded } from '../../../sandbox/guards/guards.ts';
import { framesOf, isNodeFrame, isOwnFrame, whereIn } from '../../../sandbox/guards/nondeterminism.ts';
import { framesOfCallingPackage, packageFolderOf, quotedAt } from './packages.ts';

/** Where a promise, a tick or another resource was created. Stacks are only formatted when somebody asks. */
interface Cause {
  readonly trace: Error;
  readonly before: Cause | Trail | undefined;
  /** The length of the chain of causes before this one. */
  readonly depth: number;
}

/** The way from the user's own code to some point. */
interface Trail {
  /** The stacks on that way, the latest first. A stack that adds no package is left out. */
  readonly inPackages: readonly (readonly SourceLocation[])[];
  /** The user's frames on the last stack that had any. */
  readonly ofUser: readonly SourceLocation[];
  /** The folder of the package that the innermost of them has called. */
  readonly called?: string | undefined;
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
export const lastLinesOf = (task: Task): CallingLine[] => unguarded(() => callersOf(lastPromises.get(task)));

/** The errors that the language throws when code is wrong, unlike those with which a library reports a failure to its caller. */
const mistakes = ['TypeError', 'ReferenceError', 'RangeError'];

/** The lines to blame for an error: the user's own on its stack, or else the last ones of the task, or else those of a package. */
export function linesOfError(error: unknown, task: Task): SourceLocation[] {
  return unguarded(() => {
    const { name, stack = '' } = propertiesOf(error);
    const { ofUser, inPackages } = trailIn(String(stack));
    const last = trailOf(lastPromises.get(task));
    const ofPackage = framesOfCallingPackage(inPackages);
    const isMistake = mistakes.includes(String(name));
    const choices = [ofUser, isMistake ? ofPackage : [], last.ofUser, ofPackage, inPackages.flat()];
    return linesIn(choices.find(({ length }) => length > 0) ?? []);
  });
}

/** Returns a function that gives the lines on the stack now, or else the last that have led here. See `CallingLine`. */
export function callersHere(): () => CallingLine[] {
  const cause = causeHere(framesMax.access);
  return () => unguarded(() => callersOf(cause));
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
    : { trace, before: unguarded(() => trailOf(before)), depth: 0 };
}

function trailOf(cause: Cause['before']): Trail {
  if (cause === undefined) return { inPackages: [], ofUser: [] };
  if (!('trace' in cause)) return cause;
  const trail = trailIn(cause.trace.stack ?? '');
  if (trail.ofUser.length > 0) return trail;
  const before = trailOf(cause.before);
  const known = new Set(trail.inPackages.flat().map(({ file }) => packageFolderOf(file)));
  const earlier = before.inPackages.filter((frames) =>
    frames.some(({ file }) => !known.has(packageFolderOf(file))),
  );
  return { ...before, inPackages: [...trail.inPackages, ...earlier] };
}

function trailIn(stack: string): Trail {
  const frames = framesOf(stack).filter((frame) => !isOwnFrame(frame) && !isNodeFrame(frame));
  const first = frames.findIndex(({ file }) => !isInPackage(file));
  const inner = first < 0 ? frames : frames.slice(0, first);
  return {
    inPackages: [inner],
    ofUser: frames.filter(({ file }) => !isInPackage(file)),
    called: inner.length > 0 ? packageFolderOf(inner.at(-1)!.file) : undefined,
  };
}

/** Each line once, without its column, and relative to the working directory. */
function linesIn(frames: readonly SourceLocation[]): SourceLocation[] {
  const lines = frames.map(({ file, line }) => whereIn([{ file, line }])!);
  return [...new Map(lines.map((where) => [locationText(where), where])).values()];
}

function callersOf(cause: Cause | undefined): CallingLine[] {
  const { inPackages, ofUser, called } = trailOf(cause);
  return [
    ...linesIn(framesOfCallingPackage(inPackages)).map((line) => ({ ...line, quoted: quotedAt(line) })),
    ...linesIn(ofUser).map((line, at) => (at === 0 && called !== undefined ? { ...line, called } : line)),
  ];
}
