/** One of Node's stream handles, as a protocol on top of it sees it: a socket, a TLS connection, or a wrapped `Duplex`. */

import { nodeInternals, type Untyped } from '../../../sandbox/modules/node-internals.ts';
import { streamBinding } from '../net/stream-base.ts';
import type { NodeLibrary } from '../node-library.ts';

/** The result of a function of libuv: 0, or the negative number of an error. */
export type TransportStatus = number;

export const uv = (): Readonly<Record<`UV_${'EOF' | 'EPIPE' | 'ECANCELED'}`, TransportStatus>> =>
  nodeInternals().binding('uv');

/** Tells the JavaScript that owns a handle of data, or of the status that ends the data. */
export function emitRead(
  handle: Untyped,
  result: Uint8Array | TransportStatus,
  onread = handle.onread,
): void {
  const { streamBaseState, kReadBytesOrError, kArrayBufferOffset } = streamBinding();
  const isStatus = typeof result === 'number';
  streamBaseState[kReadBytesOrError] = isStatus ? result : result.length;
  streamBaseState[kArrayBufferOffset] = isStatus ? 0 : result.byteOffset;
  onread?.call(handle, isStatus ? undefined : result.buffer);
}

export interface TransportReader {
  received(bytes: Buffer): void;
  /** The end of the data, or an error. */
  ended(status: TransportStatus): void;
}

export class Transport {
  readonly #handle: Untyped;
  readonly #streams: Untyped;
  readonly #ownersOnread: unknown;

  /** From now on, what the handle reads goes to `reader`. */
  constructor(handle: Untyped, library: NodeLibrary, reader: TransportReader) {
    const { streamBaseState, kReadBytesOrError, kArrayBufferOffset } = streamBinding();
    this.#handle = handle;
    this.#streams = library.require('internal/stream_base_commons');
    this.#ownersOnread = handle.onread;
    handle.onread = (data: ArrayBuffer) => {
      const count = streamBaseState[kReadBytesOrError];
      if (count > 0) reader.received(Buffer.from(data, streamBaseState[kArrayBufferOffset], count));
      else if (count < 0) reader.ended(count);
    };
  }

  /** @param done may be called at once */
  write(bytes: Uint8Array, done: (status: TransportStatus) => void): void {
    const { writeGeneric, kHandle } = this.#streams;
    writeGeneric({ [kHandle]: this.#handle }, bytes, 'buffer', (error?: NodeJS.ErrnoException | null) =>
      done(error?.errno ?? 0),
    );
  }

  /** Sends FIN. `done` is called later, unless the result is an error. */
  shutDown(done: (status: TransportStatus) => void): TransportStatus {
    const request = new (streamBinding().ShutdownWrap)();
    Object.assign(request, { handle: this.#handle, oncomplete: done });
    const status = this.#handle.shutdown(request);
    // Status 1 means that the shutdown has finished at once, as it does for a stream of HTTP/2.
    if (status === 1) process.nextTick(done, 0);
    return Math.min(status, 0);
  }

  /** Passes the end of the data on to the socket that the handle belongs to. */
  passOn(status: TransportStatus): void {
    emitRead(this.#handle, status, this.#ownersOnread);
  }
}
