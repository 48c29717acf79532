/** What the handles of TCP and Unix sockets have in common: a stream of libuv on a socket of the world. */

import type { AccessOrigin, Claim, Dialled } from '../../../engine/world/programs/accesses.ts';
import type { ListeningSocket, SocketErrorCode, StreamSocket } from '../../../engine/world/sockets/api.ts';
import { noteRefusedConnection } from '../missing.ts';
import { streamBinding, writeMethods } from './stream-base.ts';
import { attempt, LoopHandle, statusOf, UvRequest, type UvStatus } from './system.ts';

/** A write that has not fitted into the send buffer. */
interface PendingWrite {
  rest: Uint8Array;
  readonly complete: (status: UvStatus) => void;
}

/** Later releases of Node 26 pass no request, and expect one back if the write has to wait. */
type WriteResult = UvStatus | UvRequest;

export abstract class StreamHandle extends LoopHandle {
  readonly isStreamBase = true;
  bytesRead = 0;
  bytesWritten = 0;
  /** Set by Node's JavaScript. `onread` returns the next buffer if the program provides them. */
  onread: ((this: StreamHandle, data?: ArrayBufferLike) => Uint8Array | undefined) | undefined;
  onconnection: ((status: UvStatus, handle: StreamHandle) => void) | undefined;
  socket: StreamSocket | undefined;
  protected listener: ListeningSocket | undefined;
  #isReading = false;
  /** What has been read from the socket but not passed on: data, and at last the status for its end or failure. */
  readonly #inbox: (Uint8Array | UvStatus)[] = [];
  #userBuffer: Uint8Array | undefined;
  readonly #writes: PendingWrite[] = [];
  #connected: ((status: UvStatus) => void) | undefined;
  /** Set from `shutdown` until FIN is sent. */
  #shutDown: ((status: UvStatus) => void) | undefined;
  /** Who has last written to a connection that this end has opened. What arrives is taken to be the answer. */
  #asker: AccessOrigin | undefined;
  #dialled: Dialled | undefined;

  /** The open handles of the socket, once it has been sent to another process. */
  #holders: Set<StreamHandle> | undefined;

  /** A handle for a connection that this one has accepted. */
  protected abstract newHandle(): StreamHandle;

  get writeQueueSize(): number {
    return this.#writes.reduce((sum, { rest }) => sum + rest.length, 0);
  }

  protected get isShuttingDown(): boolean {
    return this.#shutDown !== undefined;
  }

  setBlocking(): UvStatus {
    return 0;
  }

  /** An HTTP agent asks this before it uses a connection again. */
  hasPendingRead(): boolean {
    return this.#inbox.length > 0;
  }

  useUserBuffer(buffer: Uint8Array): void {
    this.#userBuffer = buffer;
  }

  readStart(): UvStatus {
    if (this.isClosed) return statusOf('EINVAL');
    if (this.socket === undefined) return statusOf('ENOTCONN');
    this.#setReading(true);
    if (this.#inbox.length > 0) this.poll(() => this.#passOn());
    return 0;
  }

  readStop(): UvStatus {
    this.#setReading(false);
    return 0;
  }

  writeBuffer(request: UvRequest | null, bytes: Uint8Array): WriteResult {
    if (!ArrayBuffer.isView(bytes)) {
      throw Object.assign(new TypeError('Second argument must be a buffer'), {
        code: 'ERR_INVALID_ARG_TYPE',
      });
    }
    const { streamBaseState, kBytesWritten, kLastWriteWasAsync, kLastWriteErr } = streamBinding();
    let rest = bytes;
    if (this.#asker !== undefined) this.#noteWrite(bytes);
    const status =
      this.socket === undefined || this.isClosed
        ? statusOf('EBADF')
        : attempt(() => {
            if (this.#writes.length === 0) rest = this.#fillSendBuffer(bytes);
          });
    const waits = status === 0 && (rest.length > 0 || this.#writes.length > 0);
    this.bytesWritten += bytes.length;
    streamBaseState[kBytesWritten] = bytes.length;
    if (kLastWriteWasAsync !== undefined) streamBaseState[kLastWriteWasAsync] = Number(waits);
    if (kLastWriteErr !== undefined) streamBaseState[kLastWriteErr] = 0;
    if (!waits) return status;
    const writeRequest = request ?? Object.assign(new UvRequest(), { writeStatus: null });
    const complete = this.system.loop.request('WRITEWRAP', (result: UvStatus) =>
      writeRequest.oncomplete(result),
    );
    this.#writes.push({ rest, complete });
    return request === null ? writeRequest : 0;
  }

  shutdown(request: UvRequest): UvStatus {
    if (this.socket === undefined || this.isClosed || this.isShuttingDown) return statusOf('ENOTCONN');
    this.#shutDown = this.system.loop.request('SHUTDOWNWRAP', (status: UvStatus) =>
      request.oncomplete(status),
    );
    this.#writeOn();
    return 0;
  }

  /** Passes connections on to `onconnection`. */
  protected startListening(listen: (accept: (socket: StreamSocket) => void) => ListeningSocket): UvStatus {
    return attempt(() => {
      this.listener ??= listen((socket) => {
        const handle = this.newHandle();
        handle.attach(socket);
        this.poll(() => this.onconnection!(0, handle));
      });
      this.setActive(true);
    });
  }

  protected startConnecting(type: string, request: UvRequest, connect: () => StreamSocket): UvStatus {
    if (this.socket !== undefined) return statusOf(this.#connected === undefined ? 'EISCONN' : 'EALREADY');
    const status = attempt(() => this.attach(connect()));
    if (status === 0) this.#connected = this.whenConnected(type, request);
    const { tasks } = this.system.loop;
    if (status !== 0 || !tasks.areFollowed) return status;
    this.#asker = tasks.current;
    const { id, run } = this.system.host;
    run.attempts.noteConnection({ host: id, socket: this.socket! });
    return status;
  }

  /** Node removes `oncomplete` when it gives up one address for the next. */
  protected whenConnected(type: string, request: UvRequest): (status: UvStatus) => void {
    return this.system.loop.request(type, (status: UvStatus) => {
      if (status === statusOf('ECONNREFUSED') && this.socket)
        noteRefusedConnection(this.system, this.socket.remote);
      request.oncomplete?.(status, this, request, status === 0, status === 0);
    });
  }

  /** Lets a handle of another process take over the reading. The socket stays open until both are closed. Returns that handle. */
  shareWith(other: StreamHandle): StreamHandle {
    this.#holders ??= new Set(this.isClosed ? [] : [this]);
    other.#holders = this.#holders.add(other);
    other.#inbox.push(...this.#inbox.splice(0));
    other.attach(this.socket!);
    return other;
  }

  attach(socket: StreamSocket): void {
    this.socket = socket;
    socket.pause();
    socket.handler = {
      connected: () => this.#endConnecting(0),
      received: (bytes) => this.#receive(bytes),
      ended: () => this.#receive(statusOf('EOF')),
      drained: () => this.poll(() => this.#writeOn()),
      failed: (code) => this.#fail(code),
    };
  }

  protected override release(): void {
    this.listener?.close();
    this.#holders?.delete(this);
    if (this.#holders?.size) this.socket = undefined;
    // Data that has not been passed on to the program counts as unread.
    if (this.#inbox.some((item) => typeof item !== 'number')) this.socket?.reset();
    else this.socket?.close();
    this.#endConnecting(statusOf('ECANCELED'));
    this.#endWrites(statusOf('ECANCELED'));
  }

  #noteWrite(written: Uint8Array): void {
    const { host, loop } = this.system;
    const { run } = host;
    const origin = loop.tasks.here();
    const { task, batch } = origin;
    const socket = this.socket!;
    // The receiver of an HTTP request needs no more than its call.
    const isNeeded = socket.notes.call === undefined;
    const { writes } = socket.notes;
    if (isNeeded && (writes.at(-1)?.origin !== origin || batch !== undefined)) {
      const bytes = run.isTraced ? new Uint8Array(written) : undefined;
      writes.push({ offset: this.bytesWritten, origin, claims: batch?.splice(0).map(detached), bytes });
    }
    this.#asker =
      task === run.accesses.background && batch === undefined ? loop.tasks.background : { task, batch };
    if (!isNeeded && task.operation === undefined) return;
    if (this.#dialled === undefined) {
      this.#dialled = { host: host.id, socket };
      run.accesses.dialled.push(this.#dialled);
    }
    this.#dialled.lastWrite = { origin, atUs: run.nowUs, isAnswered: false };
  }

  #endConnecting(status: UvStatus): void {
    this.#connected?.(status);
    this.#connected = undefined;
  }

  #endWrites(status: UvStatus): void {
    for (const { complete } of this.#writes.splice(0)) complete(status);
    this.#shutDown?.(status);
    this.#shutDown = undefined;
  }

  #fail(code: SocketErrorCode): void {
    if (this.#connected !== undefined) {
      this.#endConnecting(statusOf(code));
      return;
    }
    // After the end of the data, only a write can fail.
    if (code !== 'EPIPE') this.#receive(statusOf(code));
    if (this.#writes.length > 0) this.poll(() => this.#endWrites(statusOf(code)));
  }

  #setReading(isReading: boolean): void {
    this.#isReading = isReading;
    this.setActive(isReading && !this.isClosed);
    if (isReading) this.socket?.resume();
    else this.socket?.pause();
  }

  #receive(item: Uint8Array | UvStatus): void {
    if (this.#dialled?.lastWrite !== undefined) this.#dialled.lastWrite.isAnswered = true;
    this.#inbox.push(item);
    this.poll(() => this.#passOn());
  }

  #passOn(): void {
    if (this.#asker !== undefined) this.system.loop.tasks.enter(this.#asker);
    while (this.#isReading && !this.isClosed && this.#inbox.length > 0) {
      const item = this.#inbox.shift()!;
      if (typeof item === 'number') {
        this.#setReading(false);
        this.#read(item);
      } else if (this.#userBuffer === undefined) this.#read(item.length, item);
      else this.#readInto(this.#userBuffer, item);
    }
  }

  #readInto(buffer: Uint8Array, bytes: Uint8Array): void {
    const count = Math.min(bytes.length, buffer.length);
    if (count < bytes.length) this.#inbox.unshift(bytes.subarray(count));
    buffer.set(bytes.subarray(0, count));
    this.#userBuffer = this.#read(count) ?? buffer;
  }

  /** @param result a number of bytes, or a status */
  #read(result: number, bytes?: Uint8Array): Uint8Array | undefined {
    const { streamBaseState, kReadBytesOrError, kArrayBufferOffset } = streamBinding();
    this.bytesRead += Math.max(0, result);
    streamBaseState[kReadBytesOrError] = result;
    streamBaseState[kArrayBufferOffset] = bytes?.byteOffset ?? 0;
    return this.onread?.(bytes?.buffer);
  }

  /** Writes as much as fits into the send buffer, and returns the rest. */
  #fillSendBuffer(bytes: Uint8Array): Uint8Array {
    const socket = this.socket!;
    for (let rest = bytes; ;) {
      const fitting = rest.subarray(0, socket.roomBytes);
      rest = rest.subarray(fitting.length);
      if (!socket.write(fitting, this.system.loop.aheadMs) || rest.length === 0) return rest;
    }
  }

  /** Goes on with the writes that wait, and sends FIN after them if that was asked for. */
  #writeOn(): void {
    const status = attempt(() => {
      for (let write = this.#writes[0]; write !== undefined; write = this.#writes[0]) {
        write.rest = this.#fillSendBuffer(write.rest);
        if (write.rest.length > 0) return;
        this.#writes.shift()!.complete(0);
      }
    });
    if (status === 0 && this.#writes.length > 0) return;
    if (this.isShuttingDown) this.socket!.end();
    this.#endWrites(status);
  }
}

/** A copy that does not keep the objects of the client library, and with them the process, in memory. */
function detached({ key, origin }: Claim): Claim {
  const text = key();
  return { key: () => text, origin };
}

Object.assign(StreamHandle.prototype, writeMethods);
