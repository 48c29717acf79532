/** How a build that takes a while, as that of a Go program does, tells a terminal about itself. */

/** The name of the channel of `node:diagnostics_channel` on which a `BuildProgress` is published. */
export const buildChannel = 'skerry:build';

export interface BuildProgress {
  /** The name of the program. */
  readonly name: string;
  /** The number of packages so far. */
  readonly compiled: number;
  readonly isOver: boolean;
  /** What the user must know about the result. */
  readonly note?: string;
}
