/** The handle of an HTTP/2 stream. Node's JavaScript reads and writes it like that of a socket. */

import { nodeInternals } from '../../../../sandbox/modules/node-internals.ts';
import { frameType } from '../../../http2/frames.ts';
import { type HeaderField, valueIn } from '../../../http2/hpack.ts';
import type { EventLoop } from '../../loop/event-loop.ts';
import { streamBinding, writeMethods } from '../../net/stream-base.ts';
import type { Answered } from '../observed.ts';
import { emitRead, type TransportStatus, uv } from '../transport.ts';
import { type PackedFields, unpack } from './fields.ts';
import { encodeFrame, words } from './frames.ts';
import { ReceiveWindow, realBinding, type Settings, setting } from './settings.ts';

/** The options of a request or response. */
const option = { emptyPayload: 1, trailers: 2 } as const;

export interface WriteRequest {
  oncomplete(status: TransportStatus): void;
}

interface Write {
  rest: Buffer;
  readonly done: (status: TransportStatus) => void;
}

/** What a stream needs of its connection. */
interface Connection {
  readonly loop: EventLoop;
  readonly local: Settings;
  readonly remote: Settings;
  readonly sender: {
    frame(frame: Buffer): void;
    headers(stream: Http2Stream, fields: readonly HeaderField[], next: Http2Stream['sending']): void;
    windowUpdate(id: number, increment: number): void;
    reset(stream: Http2Stream, code: number): void;
    schedule(): void;
    flush(): void;
  };
  isOpen(stream: Http2Stream): boolean;
  push(parent: Http2Stream, fields: readonly HeaderField[], options: number): Http2Stream | number;
}

export class Http2Stream {
  readonly isStreamBase = true;
  readonly fd = -1;
  bytesRead = 0;
  bytesWritten = 0;
  readonly writes: Write[] = [];
  readonly receiveWindow: ReceiveWindow;
  sendWindowBytes: number;
  /** Whether the program may still write. */
  isWritable = true;
  /** Whether the program wants to be asked for trailers after the data. */
  wantsTrailers = false;
  /** `waiting` before the headers are sent, `trailers` while the program is asked for them. */
  sending: 'waiting' | 'data' | 'trailers' | 'ended' = 'waiting';
  receiving: 'headers' | 'data' | 'ended' = 'headers';
  /** Set when RST_STREAM is about to be sent. Nothing is received or sent after that. */
  isResetting = false;
  isDestroyed = false;
  /** Whether the request is a HEAD request, whose response has no content whatever its headers say. */
  isHead = false;
  /** What `content-length` has announced. */
  expectedBytes: number | undefined;
  weight = 16;
  /** For the log of a server. */
  summary: Answered | undefined;

  readonly #id: number;
  readonly #connection: Connection;
  readonly #asyncId: number = nodeInternals().require('internal/async_hooks').newAsyncId();
  #isReading = false;
  /** The bytes that were received while the program was not reading. */
  #heldBytes = 0;

  constructor(connection: Connection, id: number) {
    this.#connection = connection;
    this.#id = id;
    this.receiveWindow = new ReceiveWindow(connection.local.get(setting.initialWindowSize));
    this.sendWindowBytes = connection.remote.get(setting.initialWindowSize);
  }

  id(): number {
    return this.#id;
  }

  getAsyncId(): number {
    return this.#asyncId;
  }

  /** Applies the options of its request or response. */
  configure(options: number): void {
    if (options & option.emptyPayload) this.isWritable = false;
    if (options & option.trailers) this.wantsTrailers = true;
  }

  respond(packed: PackedFields, options: number): number {
    const fields = unpack(packed);
    this.configure(options);
    this.summary &&= { ...this.summary, status: Number(valueIn(fields, ':status')) };
    this.#connection.sender.headers(this, fields, this.isWritable ? 'data' : 'ended');
    return 0;
  }

  info(fields: PackedFields): number {
    this.#connection.sender.headers(this, unpack(fields), 'waiting');
    return 0;
  }

  trailers(fields: PackedFields): number {
    this.#connection.sender.headers(this, unpack(fields), 'ended');
    return 0;
  }

  pushPromise(fields: PackedFields, options: number): Http2Stream | number {
    return this.#connection.push(this, unpack(fields), options);
  }

  priority(parent: number, weight: number, isExclusive: boolean, isSilent: boolean): void {
    this.weight = Math.min(256, Math.max(1, weight));
    if (isSilent) return;
    const payload = Buffer.concat([words(parent | (isExclusive ? 1 << 31 : 0)), Buffer.of(this.weight - 1)]);
    this.#connection.sender.frame(encodeFrame(frameType.priority, this.#id, payload));
  }

  rstStream(code: number): void {
    // What the program has written before goes first.
    this.#connection.sender.flush();
    this.#connection.sender.reset(this, code);
  }

  destroy(): void {
    this.isDestroyed = true;
    const writes = this.writes.splice(0);
    if (writes.length === 0) return;
    this.#connection.loop.timers.setImmediate(() => {
      for (const { done } of writes) done(uv().UV_ECANCELED);
    });
  }

  refreshState(): void {
    const [isLocalClosed, isRemoteClosed] = [this.sending === 'ended', this.receiving === 'ended'];
    const [idle, open, halfClosedLocal, halfClosedRemote] = [1, 2, 5, 6];
    const state = isLocalClosed ? halfClosedLocal : isRemoteClosed ? halfClosedRemote : open;
    const { size, receivedBytes } = this.receiveWindow;
    realBinding().streamState.set(
      this.#connection.isOpen(this)
        ? [state, this.weight, 0, Number(isLocalClosed), Number(isRemoteClosed), size - receivedBytes]
        : [idle, 0, 0, 0, 0, 0],
    );
  }

  /** Passes data to the program. The peer may send more only when the program reads. */
  deliver(bytes: Buffer, frameBytes: number): void {
    this.bytesRead += bytes.length;
    this.receiveWindow.receivedBytes += frameBytes;
    this.#heldBytes += frameBytes;
    if (bytes.length > 0 && !this.isDestroyed) emitRead(this, bytes);
    if (this.#isReading) this.readStart();
  }

  readStart(): TransportStatus {
    this.#isReading = true;
    const increment = this.receiveWindow.consume(this.#heldBytes);
    this.#heldBytes = 0;
    if (this.receiving !== 'ended') this.#connection.sender.windowUpdate(this.#id, increment);
    return 0;
  }

  readStop(): TransportStatus {
    this.#isReading = false;
    return 0;
  }

  /** Later releases of Node 26 count unread data towards `maxSessionMemory`, which is not simulated. */
  consumeInbound(): void {}

  /** Returns 1, which tells Node that the shutdown has finished at once. */
  shutdown(): TransportStatus {
    if (this.isDestroyed) return uv().UV_EPIPE;
    this.isWritable = false;
    this.#connection.sender.schedule();
    return 1;
  }

  /** Later releases of Node 26 pass no request, and expect one back. */
  writeBuffer(request: WriteRequest | null, bytes: Uint8Array): TransportStatus | WriteRequest {
    const { streamBaseState, kBytesWritten, kLastWriteWasAsync, kLastWriteErr } = streamBinding();
    const isAccepted = this.isWritable && !this.isDestroyed;
    streamBaseState[kBytesWritten] = bytes.length;
    streamBaseState[kLastWriteWasAsync ?? kLastWriteErr] = Number(
      isAccepted && kLastWriteWasAsync !== undefined,
    );
    if (!isAccepted) return uv().UV_EOF;
    const writeRequest = request ?? ({ writeStatus: null } as unknown as WriteRequest);
    this.bytesWritten += bytes.length;
    const rest = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    this.writes.push({ rest, done: (status) => writeRequest.oncomplete(status) });
    this.#connection.sender.schedule();
    return request === null ? writeRequest : 0;
  }
}

Object.assign(Http2Stream.prototype, writeMethods);
