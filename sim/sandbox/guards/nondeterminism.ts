/** Errors for programs that use real time, real randomness or the outside world, and the line that did it. */

import { fileURLToPath } from 'node:url';
import { locationText, parseStack, type SourceLocation } from '../../engine/source-location.ts';
import { packageRoot, runsFromSource } from '../../platform/installation.ts';
import { relativePath } from '../../platform/paths.ts';

export interface NondeterminismReport {
  /** What was used: `Date.now`, `Math.random`, `fs.readFileSync` … */
  readonly what: string;
  /** What to use instead: `use host.clock.now()`. */
  readonly instead: string;
  /** The place in the program, if known. */
  readonly where?: SourceLocation;
}

/** Thrown in a program that uses real time, real randomness or the outside world. */
export class NondeterminismError extends Error implements NondeterminismReport {
  override readonly name = 'NondeterminismError';
  readonly what: string;
  readonly instead: string;
  readonly where?: SourceLocation;
  constructor({ what, instead, where }: NondeterminismReport) {
    super(`${what} is not allowed in a simulated program: ${instead}`);
    this.what = what;
    this.instead = instead;
    if (where !== undefined) this.where = where;
  }
}

/** The frames of a stack, innermost first, with paths in place of file URLs. */
export const framesOf = (stack: string): SourceLocation[] =>
  parseStack(stack).map((frame) => ({ ...frame, file: pathOf(frame.file) }));

function pathOf(file: string): string {
  try {
    return file.startsWith('file://') ? fileURLToPath(file) : file;
  } catch {
    return file;
  }
}

/** The folder of the simulator's own code. A bundle contains the built-in protocols, too. */
const simulator = fileURLToPath(new URL(runsFromSource ? 'sim/' : 'dist/', packageRoot));

export const isOwnFrame = ({ file }: SourceLocation): boolean => file.startsWith(simulator);
export const isNodeFrame = ({ file }: SourceLocation): boolean => file.startsWith('node:');

/** The innermost frame that is neither the simulator's nor Node's; relative to the working directory if inside it. */
export function whereIn(frames: readonly SourceLocation[]): SourceLocation | undefined {
  const frame = frames.find((frame) => !isOwnFrame(frame) && !isNodeFrame(frame));
  if (frame === undefined) return undefined;
  const near = relativePath(process.cwd(), frame.file);
  return near.startsWith('..') || near === '' ? frame : { ...frame, file: near };
}

/** Removes the simulator from the stack of an error, so that it starts in the program or in Node, like that of a real one. Paths become relative. */
export function tidyStack(error: unknown): void {
  if (!(error instanceof Error) || error.stack === undefined) return;
  if (Object.getOwnPropertyDescriptor(error, 'stack')?.writable === false) return;
  error.stack = error.stack
    .split('\n')
    .filter((line) => !framesOf(line).some(isOwnFrame))
    .map((line) => {
      const [[frame], where] = [parseStack(line), whereIn(framesOf(line))];
      return frame && where ? line.replace(frame.file, () => where.file) : line;
    })
    .join('\n');
}

/** Where an error was thrown, if its stack says so. */
export function whereOf(error: unknown): SourceLocation | undefined {
  const stack = error instanceof Error ? error.stack : undefined;
  return stack === undefined ? undefined : whereIn(framesOf(stack));
}

/** The most frames that are reported. Further ones add nothing. */
const framesMax = 8;

/**
 * The frames of a stack that are neither the simulator's nor Node's, innermost first, as `at name (file:line:column)`;
 * files are relative to the working directory if inside it.
 */
export function processFrames(stack: string): string[] {
  const found: string[] = [];
  for (const line of stack.split('\n')) {
    const where = whereIn(framesOf(line));
    if (where === undefined) continue;
    const name = /^\s+at (?:async )?(\S.*) \(/.exec(line)?.[1];
    const place = locationText(where);
    found.push(name === undefined ? `at ${place}` : `at ${name} (${place})`);
  }
  return found.slice(0, framesMax);
}

/** The current stack, with more frames than errors usually have. */
export function stackHere(): string {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = 50;
  try {
    return new Error('here').stack ?? '';
  } finally {
    Error.stackTraceLimit = limit;
  }
}
