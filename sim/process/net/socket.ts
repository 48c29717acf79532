/** `net.Socket` on the simulated network. */
import { Duplex, type DuplexOptions } from 'node:stream';
import { Handle } from '../active-handles.ts';
import { systemError } from '../files/errors.ts';
import type { End, Link, Network } from './network.ts';

type Callback = (error?: Error | null) => void;
type Listener = (...args: unknown[]) => void;

interface Timeout {
  close(): unknown;
  unref(): Timeout;
}

/** What sockets need of their process. */
export interface SocketEnvironment {
  readonly network: Network;
  readonly setTimeout: (task: () => void, ms: number) => Timeout;
}

interface ConnectOptions {
  readonly port?: number | string;
  readonly host?: string;
  readonly timeout?: number;
  readonly path?: string | null;
}

/** How much may be sent before the receiver has read it, as with a small send buffer. */
const windowBytes = 65_536;

export class Socket extends Duplex implements End {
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
  #link: Link | undefined;
  readonly #handle: Handle;
  #idle: Timeout | undefined;
  /** Bytes that the peer has not read yet. */
  #underWay = 0;
  /** Continues writing when the peer has read enough. */
  #resume: Callback | undefined;
  /** Bytes that were passed to the program, and not reported yet. */
  #unreported = 0;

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
    this.#handle = new Handle(environment.network.activeHandles);
  }

  /** Takes over a connection that a server has accepted. */
  accepted(link: Link): this {
    this.#handle.setActive(true);
    this.#attach(link);
    return this;
  }

  /** Takes over the connection of another socket, as TLS does. If one of them closes, so does the other. */
  takeOver(other: Socket): void {
    this.once('close', () => other.destroy());
    other.once('close', () => this.destroy());
    this.#handle.setActive(true);
    this.connecting = other.connecting;
    const attach = () => {
      const link = other.#link;
      other.#link = undefined;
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
    const peer = await lookUp(network, host);
    if (this.destroyed) return;
    this.emit('lookup', null, network.names.addressOf(peer), 4, host);
    const link = network.link(peer, port);
    this.#attach(link);
    await network.connected(link);
    this.#isConnected();
  }

  #attach(link: Link): void {
    const { names, host } = this.#environment.network;
    this.#link = link;
    link.end = this;
    this.remoteAddress = names.addressOf(link.peer);
    this.remotePort = link.remotePort;
    this.remoteFamily = 'IPv4';
    this.localAddress = names.addressOf(host.id);
    this.localPort = link.localPort;
  }

  #isConnected(): void {
    if (!this.connecting || this.destroyed) return;
    this.connecting = false;
    this.emit('connect');
    this.emit('ready');
  }

  received(bytes: Uint8Array): void {
    // Its first data may overtake the reply to the request for the connection.
    this.#isConnected();
    this.#touch();
    this.bytesRead += bytes.length;
    this.#unreported += bytes.length;
    if (this.push(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length))) this._read();
  }

  ended(): void {
    this.#isConnected();
    this.push(null);
    // Otherwise a program that reads nothing would never learn of it.
    if (this.readableLength === 0) this.read(0);
  }

  hasRead(bytes: number): void {
    this.#underWay -= bytes;
    if (this.#underWay >= windowBytes) return;
    const resume = this.#resume;
    this.#resume = undefined;
    resume?.();
  }

  lost(error: Error): void {
    this.#link = undefined;
    this.destroy(error);
  }

  /** Sends bytes that are no data of the program. */
  protected transmit(bytes: Uint8Array): void {
    this.#link?.write(bytes);
  }

  override _read(): void {
    if (this.#unreported < windowBytes / 2) return;
    this.#link?.consumed(this.#unreported);
    this.#unreported = 0;
  }

  override _write(chunk: Buffer, _: BufferEncoding, done: Callback): void {
    if (this.connecting) {
      this.once('connect', () => this._write(chunk, _, done));
      return;
    }
    if (this.#link === undefined) {
      done(Object.assign(systemError('EPIPE', { syscall: 'write' }), { message: 'write EPIPE' }));
      return;
    }
    this.#touch();
    this.#link.write(chunk);
    this.bytesWritten += chunk.length;
    this.#underWay += chunk.length;
    if (this.#underWay < windowBytes) done();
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
    this.#link?.finish();
    done();
  }

  override _destroy(error: Error | null, done: Callback): void {
    this.connecting = false;
    this.#handle.setActive(false);
    this.#idle?.close();
    const link = this.#link;
    this.#link = undefined;
    if (link !== undefined) {
      if (link.isOpen && !this.writableFinished) link.finish();
      link.forget();
    }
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

  // Nothing to do: data is sent at once, and lost peers are always noticed.
  setNoDelay(): this {
    return this;
  }

  setKeepAlive(): this {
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

/**
 * Resolves a name as `dns.lookup` does, to a random one of the machines that it stands for.
 * @throws an error with the code ENOTFOUND or EAI_AGAIN
 */
export async function lookUp(network: Network, name: string): Promise<string> {
  const { host, names } = network;
  const failed = (code: string) =>
    Object.assign(new Error(`getaddrinfo ${code} ${name}`), { code, syscall: 'getaddrinfo', hostname: name });
  await host.clock.sleep(0);
  if ((!names.isLocal(name) && host.lookupFails()) || host.buggify('DNS lookup fails'))
    throw failed('EAI_AGAIN');
  const machines = names.resolve(name);
  if (machines.length === 0) throw failed('ENOTFOUND');
  return machines[machines.length === 1 ? 0 : host.random.below(machines.length, 'address')]!;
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
