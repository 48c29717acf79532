/** Finds the test that has called skerry. */

import { isInPackage } from '../platform/paths.ts';
import { framesOf, stackHere, whereIn } from '../sandbox/guards/nondeterminism.ts';
import type { Plugins } from '../sweep/load/plugins.ts';

/** The location of a test. */
/** A call from a test, with the plug-ins that its entry point has handed down. */
export interface TestCall extends TestLocation {
  readonly plugins: Plugins;
}

export interface TestLocation {
  /** The file of the test, relative to the working directory if it is inside. */
  readonly file?: string;
  /** Stack lines for an error that points there. */
  readonly frames?: readonly string[];
}

/** The caller of skerry, usually a test. */
export function callingLocation(): TestLocation {
  const frames = foreignFrames(stackHere());
  const where = whereIn(framesOf(frames[0] ?? ''));
  return where === undefined ? { frames } : { file: where.file, frames };
}

/** The lines of a stack that belong neither to Node nor to a package. */
export const foreignFrames = (stack: string): string[] =>
  stack
    .split('\n')
    .filter((line) => /^\s+at /.test(line) && !isInPackage(line))
    .filter((line) => whereIn(framesOf(line)) !== undefined);
