/** Flags in shared memory, with which another thread says that it has answered. */

/**
 * Blocks until a flag is no longer 0, or for `timeoutMs` of real time. Being woken proves nothing: a thread sets the flag and then
 * notifies, so its notification for one answer may arrive while the caller already waits for the next.
 */
export function waitForFlag(flags: Int32Array, index: number, timeoutMs = Number.POSITIVE_INFINITY): void {
  while (Atomics.wait(flags, index, 0, timeoutMs) === 'ok');
}
