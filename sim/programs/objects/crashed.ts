/**
 * A call rejects with this error if its machine crashes before it has returned. The call may have had an effect. Reading a property of a
 * machine that is down throws it, too. If the test does not catch it, the test fails.
 *
 * @example
 * import { Crashed } from 'skerry/sim';
 *
 * const unlessCrashed = (error: unknown) => {
 *   if (!(error instanceof Crashed)) throw error;
 * };
 */
export class Crashed extends Error {
  override readonly name = 'Crashed';
}

/** Is thrown by a property, rather than by a call. */
export class CrashedBeforeRead extends Crashed {}
