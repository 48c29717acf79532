/** The sockets under `http` and `tls`. */
import { Duplex, type DuplexOptions } from 'node:stream';
import { originalOf } from '../../guards/guards.ts';
import type { SocketError, StreamSocket } from '../../world/sockets/api.ts';
import type { Handle } from '../active-handles.ts';
import { systemError } from '../files/errors.ts';
import type { System } from './system.ts';

type Callback = (error?: Error | null) => void;
type Listener = (...args: unknown[]) => void;

interface Timeout {
  close(): unknown;
  unref(): Timeout;
}

/** What sockets need of their process. */
export interface SocketEnvironment {
  readonly network: System;
  readonly setTimeout: (task: () => void, ms: number) => Timeout;
}

interface ConnectOptions {
  readonly port?: number | string;
  readonly host?: string;
  readonly timeout?: number;
  readonly path?: string | null;
}

/** The members of a built-in module, without the wrappers of guards. */
export function originals<T extends object>(module: T): T {
  return Object.fromEntries(Object.entries(module).map(([name, value]) => [name, originalOf(value)])) as T;
}

export const failure = (code: string, syscall: string, where = ''): Error =>
  Object.assign(systemError(code, { syscall }), { message: `${syscall} ${code} ${where}`.trim() });

export class Socket extends Duplex {
  connecting = false;
  timeout = 0;
  bytesRead = 0;
  bytesWritten = 0;
  remoteAddress: string | undefined;
  remotePort: number | undefined;
  remoteFamily: string | undefined;
  localAddress: string | undefined;
  localPort: number | undefined;
  readonly #environment: SocketEnvironment;
  #link: StreamSocket | undefined;
  readonly #handle: Handle;
  #idle: Timeout | undefined;
  /** Continues writing when the peer has read enough. */
  #resume: Callback | undefined;

  constructor(environment: SocketEnvironment, options: DuplexOptions = {}) {
    const { allowHalfOpen = false, readableHighWaterMark, writableHighWaterMark, signal } = options;
    super({
      allowHalfOpen,
      emitClose: false,
      autoDestroy: true,
      decodeStrings: true,
      ...(readableHighWaterMark !== undefined && { readableHighWaterMark }),
      ...(writableHighWaterMark !== undefined && { writableHighWaterMark }),
      ...(signal && { signal }),
    });
    this.#environment = environment;
    this.#handle = environment.network.loop.handle('TCPSocketWrap');
  }

  /** Takes over a connection that a server has accepted. */
  accepted(link: StreamSocket): this {
    this.#handle.setActive(true);
    this.#attach(link);
    return this;
  }

  /** Takes over the connection of another socket, as TLS does. If one of them closes, so does the other. */
  takeOver(other: import('node:net').Socket | Socket): void {
    this.once('close', () => other.destroy());
    other.once('close', () => this.destroy());
    this.#handle.setActive(true);
    this.connecting = other.connecting;
    const attach = () => {
      const handle = Reflect.get(other, '_handle');
      const link = other instanceof Socket ? other.#link : handle?.socket;
      if (other instanceof Socket) other.#link = undefined;
      else if (handle) Object.assign(handle, { socket: undefined, readStart: () => 0 });
      if (link !== undefined) this.#attach(link);
      this.#isConnected();
    };
    if (other.connecting) other.once('connect', attach);
    else attach();
  }

  connect(...args: unknown[]): this {
    const { options, listener } = connectArguments(args);
    const { host = 'localhost', port, timeout, path } = options;
    if (typeof path === 'string') {
      throw new Error(`sockets at a path are not simulated (${path}): use a port`);
    }
    if (timeout !== undefined) this.setTimeout(timeout);
    if (listener !== undefined) this.once('connect', listener);
    const number = Number(port);
    if (!(Number.isInteger(number) && number >= 0 && number < 65_536)) {
      const error = new RangeError(`Port should be >= 0 and < 65536. Received ${String(port)}.`);
      throw Object.assign(error, { code: 'ERR_SOCKET_BAD_PORT' });
    }
    this.connecting = true;
    this.#handle.setActive(true);
    this.#open(host, number).catch((error) => this.destroy(error));
    return this;
  }

  async #open(host: string, port: number): Promise<void> {
    const { network } = this.#environment;
    const { address } = await network.library.require('dns').promises.lookup(host);
    if (this.destroyed) return;
    this.emit('lookup', null, address, 4, host);
    this.#attach(network.host.sockets.connect({ address, port }));
    this.setKeepAlive(true, 60_000);
  }

  #attach(link: StreamSocket): void {
    const poll = this.#environment.network.loop.bind(
      'TCPWRAP',
      (task: () => void) => this.destroyed || task(),
    );
    const { local, remote } = link;
    this.#link = link;
    link.handler = {
      connected: () => poll(() => this.#isConnected()),
      received: (bytes) => poll(() => this.received(bytes)),
      ended: () => poll(() => this.ended()),
      drained: () => poll(() => this.#resume?.()),
      failed: (code) =>
        poll(() =>
          this.destroy(
            this.connecting
              ? failure(code, 'connect', `${remote.address}:${remote.port}`)
              : failure(code, 'read'),
          ),
        ),
    };
    link.resume();
    this.remoteAddress = remote.address;
    this.remotePort = remote.port;
    this.remoteFamily = remote.address.includes(':') ? 'IPv6' : 'IPv4';
    this.localAddress = local.address;
    this.localPort = local.port;
  }

  #isConnected(): void {
    if (!this.connecting || this.destroyed) return;
    this.connecting = false;
    this.emit('connect');
    this.emit('ready');
  }

  received(bytes: Uint8Array): void {
    this.#touch();
    this.bytesRead += bytes.length;
    if (!this.push(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length))) this.#link?.pause();
  }

  ended(): void {
    this.#handle.setActive(false);
    this.push(null);
    // Otherwise a program that reads nothing would never learn of it.
    if (this.readableLength === 0) this.read(0);
  }

  /** Sends bytes that are no data of the program. */
  protected transmit(bytes: Uint8Array): void {
    if (this.#link?.isBroken === false) this.#link.write(bytes);
  }

  override _read(): void {
    this.#link?.resume();
  }

  override _write(chunk: Buffer, _: BufferEncoding, done: Callback): void {
    if (this.connecting) {
      this.once('connect', () => this._write(chunk, _, done));
      return;
    }
    this.#touch();
    this.bytesWritten += chunk.length;
    let hasRoom: boolean;
    try {
      hasRoom = this.#link!.write(chunk);
    } catch (error) {
      done(failure((error as SocketError).code ?? 'EPIPE', 'write'));
      return;
    }
    if (hasRoom) done();
    else this.#resume = done;
  }

  override _writev(chunks: { chunk: Buffer }[], done: Callback): void {
    this._write(Buffer.concat(chunks.map(({ chunk }) => chunk)), 'utf8', done);
  }

  override _final(done: Callback): void {
    if (this.connecting) {
      this.once('connect', () => this._final(done));
      return;
    }
    this.#link?.end();
    done();
  }

  override _destroy(error: Error | null, done: Callback): void {
    this.connecting = false;
    this.#handle.setActive(false);
    this.#idle?.close();
    this.#link?.close();
    this.#link = undefined;
    done(error);
    process.nextTick(() => this.emit('close', error !== null && error !== undefined));
  }

  destroySoon(): void {
    if (this.writable) this.end();
    if (this.writableFinished) this.destroy();
    else this.once('finish', () => this.destroy());
  }

  resetAndDestroy(): this {
    this.#link?.reset();
    this.#link = undefined;
    return this.destroy();
  }

  setTimeout(ms: number, listener?: Listener): this {
    this.timeout = ms;
    if (listener !== undefined) {
      if (ms === 0) this.removeListener('timeout', listener);
      else this.once('timeout', listener);
    }
    this.#touch();
    return this;
  }

  /** Starts the time of inactivity again. */
  #touch(): void {
    this.#idle?.close();
    this.#idle =
      this.timeout > 0 && !this.destroyed
        ? this.#environment.setTimeout(() => this.emit('timeout'), this.timeout).unref()
        : undefined;
  }

  get pending(): boolean {
    return this.#link === undefined || this.connecting;
  }

  get readyState(): string {
    if (this.connecting) return 'opening';
    if (this.readable) return this.writable ? 'open' : 'readOnly';
    return this.writable ? 'writeOnly' : 'closed';
  }

  get bufferSize(): number {
    return this.writableLength;
  }

  address(): object {
    return this.localPort === undefined
      ? {}
      : { address: this.localAddress, family: 'IPv4', port: this.localPort };
  }

  // Nothing to do: data is sent at once.
  setNoDelay(): this {
    return this;
  }

  setKeepAlive(isOn = false, idleMs = 0): this {
    this.#link?.setKeepAlive(isOn && idleMs > 0 ? idleMs : undefined);
    return this;
  }

  ref(): this {
    this.#handle.ref();
    return this;
  }

  unref(): this {
    this.#handle.unref();
    return this;
  }
}

/** `(port, host?, listener?)`, `(options, listener?)`, or the list of these that Node itself passes on. */
export function connectArguments(args: readonly unknown[]): {
  readonly options: ConnectOptions;
  readonly listener: Listener | undefined;
} {
  const given = Array.isArray(args[0]) ? args[0] : args;
  const listener = given.find((one): one is Listener => typeof one === 'function');
  const [first, second] = given;
  if (typeof first === 'object' && first !== null) return { options: first as ConnectOptions, listener };
  const host = typeof second === 'string' ? { host: second } : {};
  return { options: { port: first as number, ...host }, listener };
}
