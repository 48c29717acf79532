/**
 * How a script interrupts an operation after one of its accesses: an SQL statement, a Redis command, a file operation or an outgoing call.
 */
import type { Reply } from './catalogue/session.ts';

/** What a mock can do wrong with a call. */
export const callFaults = ['error', 'timeout', 'late', 'twice'] as const;
const programFaults = ['kill', 'power-loss', 'disconnect', 'delay'] as const;
export const interruptionKinds = ['others', ...programFaults, ...callFaults] as const;

/** What is done to an operation after one of its accesses, before the program learns the result. */
export interface Interruption {
  /**
   * - `others`: the result is held back while other operations go ahead.
   * - `kill`, `power-loss`: the program is killed, and starts again. A power loss also discards what it has not synced.
   * - `disconnect`: the connection on which the result would arrive is reset.
   * - `delay`: the result is several seconds late.
   * - `error`, `timeout`, `late`, `twice`: the mock that `on` names treats a call in this way.
   */
  readonly by: 'others' | (typeof programFaults)[number] | (typeof callFaults)[number];
  /** The number of the access, from 1; for a fault, only writes and commits count. Default: each of them. */
  readonly after?: number | undefined;
  /** For `others`: the numbers of later accesses after which it is held again. */
  readonly again?: readonly number[] | undefined;
  /**
   * For `others`: whether the operation stays held for a moment after the other operations have ended, so that their background jobs can
   * finish, too.
   */
  readonly awaitsJobs?: boolean | undefined;
  /**
   * Counts only the accesses to this table or mock, so that a cold cache does not shift the number. `background` counts those of
   * workers instead, and `response` hits when the operation has ended.
   */
  readonly on?: string | undefined;
}

/** Lets a driver interrupt the operation that has this id in the log of accesses. */
export type Gate = (id: string, perform: () => Promise<Reply | undefined>) => Promise<Reply | undefined>;

/** Whether an interruption ends the program, so that it has no chance to clean up. */
export const isCrash = (interruption: Interruption | undefined): boolean =>
  interruption?.by === 'kill' || interruption?.by === 'power-loss';
