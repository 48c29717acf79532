/** What Node's JavaScript wants to hear from sessions and streams. `this` is the handle. */

import type { Answered } from '../observed.ts';

/** The handle of the session, as far as Node's JavaScript has a part in it. */
export interface SessionHandle {
  /** Flags and counters that both sides read and write. */
  readonly fields: Uint8Array;
  /** Is called when something has ended that the end of the session may wait for. */
  progressed(): void;
}

export interface Callbacks {
  /** @param code an error of nghttp2, which is negative */
  error(code: number): void;
  priority(stream: number, parent: number, weight: number, isExclusive: boolean): void;
  settings(): void;
  ping(payload: Buffer): void;
  headers(
    handle: object,
    stream: number,
    category: number,
    flags: number,
    fields: string[],
    sensitive: string[],
  ): void;
  frameError(stream: number, type: number, code: number): void;
  goAway(code: number, lastStream: number, data: Buffer | undefined): void;
  altSvc(stream: number, origin: string, value: string): void;
  origin(origins: string[]): void;
  trailers(): void;
  /** Called when a server has sent its whole response. Node has no such callback. */
  answered(request: Answered): void;
  /** Returns false if the program does not know the stream. */
  streamClosed(code: number, isResetByPeer: boolean): boolean;
}

/** In the order of the arguments of `setCallbackFunctions`. */
export const callbackNames: readonly (keyof Callbacks)[] = [
  ...(['error', 'priority', 'settings', 'ping', 'headers', 'frameError'] as const),
  ...(['goAway', 'altSvc', 'origin', 'trailers', 'streamClosed'] as const),
];

/** The errors of nghttp2 that Node's JavaScript tells apart, or turns into messages. */
export const libraryError = {
  protocol: -505,
  noStreamId: -509,
  streamClosed: -510,
  tooManySettings: -537,
  badPreface: -903,
} as const;
