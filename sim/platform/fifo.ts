/** Blocking calls on FIFOs and pipes, through which skerry controls real processes. */
import { closeSync, constants, openSync } from 'node:fs';

/** Opening one end of a FIFO blocks until the other is open, unless this process holds both for that moment. */
export function openAtOnce(path: string, flags: number): number {
  const both = openSync(path, constants.O_RDWR);
  try {
    return openSync(path, flags);
  } finally {
    closeSync(both);
  }
}

/** Repeats a call that a signal has interrupted. */
export function retrying(call: () => number): number {
  for (;;) {
    try {
      return call();
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EINTR') throw error;
    }
  }
}
