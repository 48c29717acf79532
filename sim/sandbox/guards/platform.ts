/** How the code of a test gets more of Node than a protocol does. `sim/programs/objects/platform` has the replacements. */
import { createRequire } from 'node:module';

/** A call of a wrapped function or constructor, or a read of a wrapped property, whose argument is its object. */
export interface WrappedCall {
  // biome-ignore lint/suspicious/noExplicitAny: each replacement knows the parameters of its function
  readonly args: any[];
  /** Calls what is wrapped. */
  real(...args: unknown[]): unknown;
}

export interface Platform {
  /**
   * What takes the place of a function for the code that is running. Undefined leaves it to the rules for protocols.
   * @param what its name in `forbidden.ts` or in `platformPlaces`, with `new ` in front for a constructor
   */
  replacementFor(what: string): ((call: WrappedCall) => unknown) | undefined;
}

/** The functions that protocols may use, or cannot reach, but that a platform replaces: each with its owner, its key and its name. */
export function platformPlaces(): [owner: object, key: string, what: string][] {
  const require = createRequire(import.meta.url);
  // The promise forms of `exec` and `execFile` do not go through their wrappers.
  return [[require('node:child_process').ChildProcess.prototype, 'spawn', 'child_process.spawn']];
}
