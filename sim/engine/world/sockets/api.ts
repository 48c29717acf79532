/**
 * The sockets of a machine, as its program uses them. They behave like those of Linux: `tcp.ts` describes what happens to a
 * connection under faults.
 */
import type { NotedSocket } from '../programs/accesses.ts';

/** A numeric IPv4 or IPv6 address, and a port. */
export interface Endpoint {
  readonly address: string;
  readonly port: number;
}

/** The name of a Unix socket. It is only a key: no file is involved. */
export interface UnixEndpoint {
  readonly path: string;
}

export type SocketErrorCode =
  | 'EACCES'
  | 'EADDRINUSE'
  | 'EADDRNOTAVAIL'
  | 'ECONNREFUSED'
  | 'ECONNRESET'
  | 'EINVAL'
  | 'EMSGSIZE'
  | 'ENETUNREACH'
  | 'EPIPE'
  | 'ETIMEDOUT';

/** A system call has failed with the `errno` of Linux that `code` names. */
export class SocketError extends Error {
  override readonly name = 'SocketError';
  readonly code: SocketErrorCode;

  constructor(code: SocketErrorCode) {
    super(code);
    this.code = code;
  }
}

export interface BindOptions {
  /** A socket at `::` takes no IPv4 traffic. */
  readonly ipv6Only?: boolean;
  /** Whether the socket shares its port with other sockets that allow this. */
  readonly reusePort?: boolean;
}

export interface ListenOptions extends BindOptions {
  /** While more connections than this wait for the program, further attempts get no answer. Default: 511. */
  readonly backlog?: number;
  /** Takes the place of `backlog`, for a program that has a queue of its own. It gets the number of connections that it has yet to see. */
  readonly isFull?: (waiting: number) => boolean;
  /**
   * Whether other machines reach the socket at 127.0.0.1, too, like the published port of a container, unless that is
   * ambiguous.
   */
  readonly isPublished?: boolean;
}

/**
 * The sockets of one incarnation of a program. When it ends, they are closed as by `close`; when its machine loses power, they vanish
 * without a word.
 *
 * Each call of a handler is a turn of the machine: it waits while the machine is paused, and never happens inside one of these methods.
 */
export interface Sockets {
  /** The IPv4 address of this machine, in the network 10.0.0.0/16. */
  readonly address: string;
  /** The addresses of `localhost`, of a machine, or of all machines with this name before their number. Empty if there are none. */
  addressesOf(name: string): string[];
  /** The name of the machine with an address. */
  nameOf(address: string): string | undefined;
  /**
   * Lets other machines reach the ports of this one at localhost, unless several machines use the same port.
   * @param settings what the machine runs. Machines with the same settings will use the same ports, so they never reach each other this way.
   */
  ownPorts(settings: string): void;
  /** The machine that connections to a port of localhost lead to, if a program owns that port. */
  ownerOf(port: number): string | undefined;
  /** Whether a fault makes the lookup of a name fail at this moment. */
  lookupFails(): boolean;
  /** Whether a lookup leaves this address out, because its machine is down. See `vanishingNames` in `linux-choices.ts`. */
  hasVanished(address: string): boolean;
  /** The other machines that /etc/hosts may list without hiding a fault, each with the address that a lookup of its name would give. */
  otherHosts(): { readonly name: string; readonly address: string }[];
  /**
   * Where a socket would be if it were bound to this endpoint. Port 0 stands for a free port.
   * @throws SocketError EADDRNOTAVAIL: the address belongs to another machine
   */
  localEndpoint(at: Endpoint): Endpoint;
  /**
   * Accepts TCP connections. The addresses `::` and `0.0.0.0` stand for all of this machine; others only reach 127.0.0.1 through `ownPorts`.
   * @throws SocketError EADDRINUSE, EADDRNOTAVAIL
   */
  listen(
    at: Endpoint | UnixEndpoint,
    accept: (socket: StreamSocket) => void,
    options?: ListenOptions,
  ): ListeningSocket;
  /**
   * Starts to open a connection. The handler of the socket learns the outcome.
   * @throws SocketError ENETUNREACH: no machine has the address; EADDRINUSE, EADDRNOTAVAIL or EINVAL: `from` cannot be used
   */
  connect(to: Endpoint | UnixEndpoint, from?: Partial<Endpoint>): StreamSocket;
  /**
   * Opens a UDP socket.
   * @throws SocketError EADDRINUSE, EADDRNOTAVAIL
   */
  bindDatagrams(at: Endpoint, options?: BindOptions): DatagramSocket;
}

export interface ListeningSocket {
  readonly local: Endpoint;
  /** Resets the connections that have not been accepted yet. */
  close(): void;
}

/** One end of a connection. What it receives is a prefix of what the other end has written, in pieces that the seed chooses. */
export interface StreamSocket extends NotedSocket {
  /** To be set in the turn that connects or accepts the socket. */
  handler: StreamHandler;
  /** For Unix sockets, the address is the path and the port is 0. */
  readonly local: Endpoint;
  readonly remote: Endpoint;
  /** How many bytes fit into the send buffer. */
  readonly roomBytes: number;
  /** Whether this end has sent its FIN first, or will, and its machine still remembers that. It is then in FIN-WAIT or TIME-WAIT. */
  readonly isLingering: boolean;
  /**
   * Copies all the bytes into the send buffer, also before the connection is open. Returns false if the buffer is now full; `drained`
   * follows when it has room again.
   * @param afterMs how long the program has been computing in this turn; the bytes do not arrive before then
   * @throws SocketError EPIPE, ECONNRESET, ETIMEDOUT
   */
  write(bytes: Uint8Array, afterMs?: number): boolean;
  /** Sends FIN after the data. The socket can still receive. */
  end(): void;
  /** Like `end`, but resets the connection if data is unread or arrives later. The handler is no longer called. */
  close(): void;
  /** Closes the socket with RST. Data that has not been sent is lost. */
  reset(): void;
  /** Stops reading. When the receive buffer is full, the other end has to wait. */
  pause(): void;
  resume(): void;
  /**
   * After `idleMs` of silence, probes the other end every `intervalMs` (default: 1000), and fails with ETIMEDOUT when `probes`
   * (default: 10) in a row got no answer. Undefined turns that off.
   */
  setKeepAlive(idleMs: number | undefined, intervalMs?: number, probes?: number): void;
}

export interface StreamHandler {
  /** Called when the connection is established, but only for the end that has opened it. */
  connected?(): void;
  /** Called with at most 64 KiB of data, in a buffer of its own. */
  received(bytes: Uint8Array): void;
  /** The other end sends nothing more. */
  ended(): void;
  drained?(): void;
  /** Called when the connection fails. No other method is called afterwards. */
  failed(code: SocketErrorCode): void;
}

/** A UDP socket. Datagrams may be lost, duplicated and reordered; those that find its receive buffer full are dropped. */
export interface DatagramSocket {
  /** While there is no handler, datagrams wait in the receive buffer. */
  handler: DatagramHandler | undefined;
  readonly local: Endpoint;
  /** The endpoint that `connect` has set. Setting it to undefined disconnects the socket. */
  peer: Endpoint | undefined;
  /** Whether the socket may send to 255.255.255.255 and 10.0.255.255. Default: false. */
  broadcasts: boolean;
  /** Whether the socket's own machine receives what it sends to a multicast group. Default: true. */
  loopsBack: boolean;
  /** The addresses of the multicast groups that the socket has joined. */
  readonly groups: Set<string>;
  receiveBufferBytes: number;
  /**
   * From now on the socket receives only from there, and learns when nothing listens there.
   * @throws SocketError ENETUNREACH, EINVAL
   */
  connect(to: Endpoint): void;
  /** @throws SocketError EMSGSIZE, EACCES (a broadcast), ENETUNREACH, EINVAL */
  send(bytes: Uint8Array, to: Endpoint): void;
  close(): void;
}

export interface DatagramHandler {
  received(bytes: Uint8Array, from: Endpoint): void;
  /** A datagram to `peer` found no socket. */
  refused(): void;
}
