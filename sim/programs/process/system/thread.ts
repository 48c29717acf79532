/** What the main thread of a process and its workers have in common. */

import type { Untyped } from '../../../sandbox/modules/node-internals.ts';
import type { EventLoop } from '../loop/event-loop.ts';

/** What takes the bytes of the file descriptors 1 and 2. */
export type Outputs = Readonly<Record<1 | 2, { write(chunk: string | Uint8Array): void }>>;

export interface Thread {
  readonly process: Untyped;
  readonly loop: EventLoop;
  readonly outputs: Outputs;
  /** Tasks that are called right before the thread ends, unless its machine is killed. */
  readonly cleanUps: (() => void)[];
}
