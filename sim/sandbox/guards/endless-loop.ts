/** What is known about code that was stopped because it did not end. */

import type { Heartbeat } from '../../engine/kernel/heartbeat.ts';
import type { SourceLocation } from '../../engine/source-location.ts';
import { isInPackage } from '../../platform/paths.ts';
import { framesOf, whereIn } from './nondeterminism.ts';

/** How often a stack is read to find a line of the loop. A loop of promises spends most of its time outside of any function. */
export const looksMax = 400;

/** Whether a stack, or a part of one, has frames of WebAssembly. Those have names, but no lines. */
export const isInWebAssembly = (stack = ''): boolean => stack.includes('wasm://');

/** The innermost line of the project in the stack of a loop, or else that of a package. */
export function whereItLoops(stack = ''): SourceLocation | undefined {
  const frames = framesOf(stack).filter(({ file }) => !isInWebAssembly(file));
  return whereIn(frames.filter(({ file }) => !isInPackage(file))) ?? whereIn(frames);
}

/** An event that was stopped while it was still getting somewhere, so that it need not be endless. */
export interface Overrun {
  /** The processor time that it was allowed. */
  readonly limitMs: number;
  /** The request that it served. Empty if that is not known. */
  readonly request: string;
}

/** Code in this thread was stopped. The stack is that of the loop. */
export class LoopError extends Error {
  override readonly name = 'LoopError';
  readonly event: number;
  readonly machine: number;
  readonly isInProgram: boolean;
  readonly overrun: Overrun | undefined;
  constructor(stack: string, { event, machine, isInQuantum }: Heartbeat, overrun?: Overrun) {
    super('it did not end');
    this.stack = stack;
    this.event = event;
    this.machine = machine;
    this.isInProgram = isInQuantum;
    this.overrun = overrun;
  }
}
