/** The sockets of a Go program, as sockets of a simulated Node process. `overlay/sockets.go` is the other half. */
import type Dgram from 'node:dgram';
import type Dns from 'node:dns';
import type Net from 'node:net';
import { refuse } from '../../../sandbox/guards/unsupported.ts';
import { isPlaceholder } from '../../process/web/tls-records.ts';

/** An address and a port, or the path of a Unix socket and a negative number. An empty address stands for all of the machine. */
type Place = readonly [address: string, port: number];

/** No call blocks. It returns a number of bytes, the id of a socket, or one of these. */
const [mustWait, hasFailed] = [-1, -2];
/** How much a connection takes from its machine before the program has read it, and how much it gives to it at once. */
const chunkBytesMax = 65_536;
const datagramBytesMax = 65_507;
/** Go asks for the most that Linux allows, which is `net.core.somaxconn`. */
const backlog = 4096;
/** The default of Go. */
const keepAliveMs = 15_000;

/** What a goroutine can wait for. */
abstract class Waitable {
  isOpen = false;
  /** The code of the error that the next call returns. */
  error: string | undefined;
  /** Is set while a goroutine waits. */
  onChange: (() => void) | undefined;

  readonly changed = (): void => {
    const listener = this.onChange;
    this.onChange = undefined;
    listener?.();
  };

  readonly opened = (): void => {
    this.isOpen = true;
    this.changed();
  };

  readonly failed = ({ code = 'EIO' }: NodeJS.ErrnoException): void => {
    this.error ??= code;
    this.changed();
  };

  abstract close(): void;
}

class Lookup extends Waitable {
  addresses: string[] = [];

  constructor(dns: typeof Dns, name: string) {
    super();
    dns.lookup(name, { all: true, family: 4 }, (error, found) => {
      if (error !== null)
        return this.failed({ ...error, code: error.code === 'ENOTFOUND' ? 'ENOENT' : 'ETIMEDOUT' });
      this.addresses = found.map(({ address }) => address);
      this.opened();
    });
  }

  close(): void {}
}

class Listener extends Waitable {
  readonly waiting: Net.Socket[] = [];
  readonly #server: Net.Server;
  readonly path: string | undefined;

  constructor(net: typeof Net, [host, port]: Place) {
    super();
    this.path = port < 0 ? host : undefined;
    this.#server = net
      .createServer({ allowHalfOpen: true, pauseOnConnect: true }, (socket) => {
        this.waiting.push(socket.on('error', () => {}));
        this.changed();
      })
      .on('error', this.failed)
      .listen(port < 0 ? { path: host } : { port, backlog, ...(host && { host }) }, this.opened);
  }

  place(): Place {
    const { address, port } = this.#server.address() as Net.AddressInfo;
    return this.path === undefined ? [address, port] : [this.path, -1];
  }

  close(): void {
    for (const socket of this.waiting) socket.destroy();
    this.#server.close();
  }
}

/** A simulated Node sends placeholders instead of TLS records, which Go would take for a broken handshake. */
function refuseTlsOfNode(opening: Buffer): void {
  if (isPlaceholder(opening))
    refuse({
      capability: 'TLS between Go and JavaScript',
      instead: 'turn TLS off for this connection, or write both of its ends in Go',
    });
}

class Connection extends Waitable {
  readonly socket: Net.Socket;
  resetsOnClose = false;
  hasEnded = false;
  readonly #path: string | undefined;
  readonly #unread: Uint8Array[] = [];

  constructor(socket: Net.Socket, path: string | undefined) {
    super();
    this.socket = socket;
    this.#path = path;
    this.isOpen = !socket.connecting;
    if (socket.destroyed) this.error = 'ECONNRESET';
    socket.on('connect', this.opened).on('error', this.failed);
    socket.once('data', refuseTlsOfNode);
    socket.on('data', (bytes: Uint8Array) => {
      this.#unread.push(bytes);
      this.changed();
      if (this.#unread.reduce((sum, { length }) => sum + length, 0) > chunkBytesMax) socket.pause();
    });
    socket.on('end', () => {
      this.hasEnded = true;
      this.changed();
    });
  }

  place(which: string): Place {
    const { localAddress, localPort, remoteAddress, remotePort } = this.socket;
    if (this.#path !== undefined) return [this.#path, -1];
    const [address = '0.0.0.0', port = 0] =
      which === 'local' ? [localAddress, localPort] : [remoteAddress, remotePort];
    return [address, port];
  }

  read(into: Uint8Array): number {
    let count = 0;
    while (count < into.length && this.#unread.length > 0) {
      const bytes = this.#unread.shift()!;
      const taken = bytes.subarray(0, into.length - count);
      into.set(taken, count);
      count += taken.length;
      if (taken.length < bytes.length) this.#unread.unshift(bytes.subarray(taken.length));
    }
    if (count > 0) return count;
    if (this.error !== undefined) return hasFailed;
    if (this.hasEnded || this.socket.destroyed) return 0;
    this.socket.resume();
    return mustWait;
  }

  /** Without bytes, it succeeds once the machine has taken all earlier ones. */
  write(bytes: Uint8Array): number {
    const { socket } = this;
    if (!socket.writable) this.error ??= (socket.errored as NodeJS.ErrnoException | null)?.code ?? 'EPIPE';
    if (!socket.writable) return hasFailed;
    if (socket.writableLength > 0) return mustWait;
    const chunk = bytes.slice(0, chunkBytesMax);
    if (chunk.length === 0) return 0;
    socket.write(chunk, () => isPending && this.changed());
    const isPending = socket.writableLength > 0;
    return chunk.length;
  }

  close(): void {
    const isReset =
      this.isOpen && this.#path === undefined && (this.resetsOnClose || this.#unread.length > 0);
    if (isReset && !this.socket.destroyed) this.socket.resetAndDestroy();
    else this.socket.destroy();
  }
}

class DatagramSocket extends Waitable {
  /** Where the next datagram goes, unless the socket is connected. */
  receiver: Place | undefined;
  #sender: Place = ['0.0.0.0', 0];
  readonly #socket: Dgram.Socket;
  readonly #unread: { readonly bytes: Uint8Array; readonly sender: Place }[] = [];
  /** The address from which a connected socket sends. Programs connect one to learn their own. */
  readonly #source: string | undefined;
  readonly #isConnected: boolean;

  constructor(dgram: typeof Dgram, [address, port]: Place, remote: Place | null, ownAddress: string) {
    super();
    this.#isConnected = remote !== null;
    this.#source =
      address || (remote === null ? undefined : /^(127\.|$)/.test(remote[0]) ? '127.0.0.1' : ownAddress);
    const socket = dgram.createSocket('udp4', (bytes, from) => {
      this.#unread.push({ bytes, sender: [from.address, from.port] });
      this.changed();
    });
    this.#socket = socket.on('error', this.failed).bind(port, address || undefined, () => {
      socket.setBroadcast(true);
      if (remote === null) this.opened();
      else socket.once('connect', this.opened).connect(remote[1], remote[0] || '127.0.0.1');
    });
  }

  place(which: string): Place {
    if (which === 'sender') return this.#sender;
    const { address, port } = which === 'local' ? this.#socket.address() : this.#socket.remoteAddress();
    return [(which === 'local' && this.#source) || address, port];
  }

  read(into: Uint8Array): number {
    const { bytes, sender } = this.#unread.shift() ?? {};
    if (bytes === undefined) return this.error === undefined ? mustWait : hasFailed;
    this.#sender = sender!;
    into.set(bytes.subarray(0, into.length));
    return Math.min(bytes.length, into.length);
  }

  write(bytes: Uint8Array): number {
    const [address, port] = this.receiver ?? [];
    if (bytes.length > datagramBytesMax) this.error = 'EMSGSIZE';
    this.receiver = undefined;
    if (port === 0) this.error = 'EINVAL';
    if (port === undefined && !this.#isConnected) this.error = 'EDESTADDRREQ';
    if (this.error !== undefined) return hasFailed;
    if (port === undefined) this.#socket.send(bytes.slice(), () => {});
    else this.#socket.send(bytes.slice(), port, address === '0.0.0.0' ? '127.0.0.1' : address, () => {});
    return bytes.length;
  }

  close(): void {
    this.#socket.close();
  }
}

export interface NodeSockets {
  net(): typeof Net;
  dgram(): typeof Dgram;
  dns(): typeof Dns;
}

/** Go calls the public members by their names. */
export class GoSockets {
  /** Is set by Go. It lets the goroutines that wait for a socket try again. */
  wake: (id: number) => void = () => {};
  readonly ownAddress: string;
  readonly #node: NodeSockets;
  readonly #open = new Map<number, Waitable>();
  #lastId = 0;

  constructor(node: NodeSockets, ownAddress: string) {
    this.#node = node;
    this.ownAddress = ownAddress;
  }

  /** @param remote null for a socket that listens, or for datagrams to anybody */
  open(isDatagram: boolean, local: Place, remote: Place | null): number {
    if (isDatagram) return this.#add(new DatagramSocket(this.#node.dgram(), local, remote, this.ownAddress));
    const net = this.#node.net();
    if (remote === null) return this.#add(new Listener(net, local));
    const [host, port] = remote;
    const from = {
      ...(local[0] && { localAddress: local[0] }),
      ...(local[1] > 0 && { localPort: local[1] }),
    };
    const to = port < 0 ? { path: host } : { host: host || '127.0.0.1', port, ...from };
    return this.#add(
      new Connection(net.connect({ ...to, allowHalfOpen: true }), port < 0 ? host : undefined),
    );
  }

  lookUp(name: string): number {
    return this.#add(new Lookup(this.#node.dns(), name));
  }

  addresses(id: number): string[] {
    return this.#get<Lookup>(id).addresses;
  }

  /** Zero once it is open. */
  state(id: number): number {
    const { isOpen, error } = this.#get(id);
    return this.#result(id, isOpen ? 0 : error === undefined ? mustWait : hasFailed);
  }

  /** As on Linux, an error is reported once. */
  takeError(id: number): string | undefined {
    const socket = this.#get(id);
    const { error } = socket;
    socket.error = undefined;
    return error;
  }

  address(id: number, which: 'local' | 'remote' | 'sender'): Place {
    return this.#get<Connection | Listener | DatagramSocket>(id).place(which);
  }

  accept(id: number): number {
    const { waiting, path } = this.#get<Listener>(id);
    const socket = waiting.shift();
    return this.#result(id, socket === undefined ? mustWait : this.#add(new Connection(socket, path)));
  }

  read(id: number, into: Uint8Array): number {
    return this.#result(id, this.#get<Connection | DatagramSocket>(id).read(into));
  }

  write(id: number, bytes: Uint8Array): number {
    return this.#result(id, this.#get<Connection | DatagramSocket>(id).write(bytes));
  }

  aim(id: number, address: string, port: number): void {
    this.#get<DatagramSocket>(id).receiver = [address, port];
  }

  setNoDelay(id: number, isOn: boolean): void {
    this.#get<Connection>(id).socket.setNoDelay(isOn);
  }

  setKeepAlive(id: number, isOn: boolean, idleMs = keepAliveMs): void {
    this.#get<Connection>(id).socket.setKeepAlive(isOn, idleMs);
  }

  resetOnClose(id: number, isOn: boolean): void {
    this.#get<Connection>(id).resetsOnClose = isOn;
  }

  closeRead(id: number): void {
    this.#get<Connection>(id).hasEnded = true;
  }

  closeWrite(id: number): void {
    this.#get<Connection>(id).socket.end();
  }

  close(id: number): void {
    const socket = this.#get(id);
    this.#open.delete(id);
    socket.onChange = undefined;
    socket.close();
  }

  #add(socket: Waitable): number {
    this.#lastId += 1;
    this.#open.set(this.#lastId, socket);
    return this.#lastId;
  }

  #get<Kind extends Waitable>(id: number): Kind {
    return this.#open.get(id) as Kind;
  }

  #result(id: number, result: number): number {
    if (result === mustWait) this.#get(id).onChange ??= () => this.wake(id);
    return result;
  }
}
