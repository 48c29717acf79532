/**
 * The network stack of a simulated process. Each socket exchanges messages with its peer over an ordered connection
 * (`NetworkSpec.transport`), and is lost with it. A short partition only delays them.
 *
 * Invariants
 * 1. What a socket has received is a prefix of what its peer has sent.
 * 2. A socket whose peer is lost learns of it, even if it only waits.
 */
import { type Host, type HostId, isRefused, Refused } from '../../../protocols/host.ts';
import type { SocketHost } from '../../world/process-host.ts';
import type { ActiveHandles } from '../active-handles.ts';
import { systemError } from '../files/errors.ts';
import { Names } from './names.ts';

/** `from` is a port of the sender, `to` one of the receiver. */
interface Ports {
  readonly from: number;
  readonly to: number;
}

type SocketWire = {
  /** Opens a connection. It may be repeated, with the same `nonce`. */
  open(request: Ports & { readonly nonce: number }): null;
  /** `at`: how many bytes were sent before these. */
  data(request: Ports & { readonly at: number; readonly bytes: Uint8Array }): null;
  /** The sender sends nothing more. */
  end(request: Ports & { readonly at: number }): null;
  /** The receiver has read this many bytes. */
  read(request: Ports & { readonly bytes: number }): null;
  reset(request: Ports): null;
  /** Answered when the receiver has closed its socket. It fails if the connection is lost before. */
  watch(request: Ports): null;
};

/** One end of a connection, as the network sees it. */
export interface End {
  received(bytes: Uint8Array): void;
  ended(): void;
  /** The peer has read some of what was sent. */
  hasRead(bytes: number): void;
  lost(error: Error): void;
}

/** Accepts a connection, or throws if it cannot. */
export type Acceptor = (link: Link) => End;

const waitMsFirst = 1000;
/** Linux sends its first packet for this long (`tcp_syn_retries` is 6). */
const connectMsMax = 127_000;
const foreverMs = 1e11;
const portsMin = 32_768;
const portsMax = 60_999;

/** A connection to a port of another host. */
export class Link {
  end: End | undefined;
  /** Both sides know of it. */
  isOpen = false;
  sent = 0;
  received = 0;
  hasEnded = false;
  hasFinished = false;
  readonly peer: HostId;
  readonly localPort: number;
  readonly remotePort: number;
  readonly nonce: number;
  /** Sends messages over the connection of this socket. */
  readonly host: SocketHost<SocketWire>;
  /** Answers the peer that watches this end. */
  closed: () => void = () => {};
  readonly #network: Network;

  /** @param channel differs between all sockets of this process */
  constructor(
    network: Network,
    peer: HostId,
    [localPort, remotePort]: readonly [number, number],
    nonce: number,
    channel: number,
  ) {
    this.#network = network;
    this.host = network.host.channel(channel);
    this.peer = peer;
    this.localPort = localPort;
    this.remotePort = remotePort;
    this.nonce = nonce;
  }

  get ports(): Ports {
    return { from: this.localPort, to: this.remotePort };
  }

  write(bytes: Uint8Array): void {
    this.host.send(this.peer, 'data', { ...this.ports, at: this.sent, bytes });
    this.sent += bytes.length;
  }

  finish(): void {
    this.hasFinished = true;
    this.host.send(this.peer, 'end', { ...this.ports, at: this.sent });
  }

  /** Reports that the program has read bytes, so that the peer sends more. */
  consumed(bytes: number): void {
    this.host.send(this.peer, 'read', { ...this.ports, bytes });
  }

  reset(): void {
    this.host.send(this.peer, 'reset', this.ports);
    this.forget();
  }

  forget(): void {
    this.#network.forget(this);
  }
}

export class Network {
  readonly host: SocketHost<SocketWire>;
  readonly names: Names;
  readonly activeHandles: ActiveHandles;
  readonly #acceptors = new Map<number, Acceptor>();
  readonly #links = new Map<string, Link>();
  #nextPort: number;
  #channels = 0;

  constructor(host: Host<never>, activeHandles: ActiveHandles) {
    this.activeHandles = activeHandles;
    this.host = host.mount<SocketWire>('tcp') as SocketHost<SocketWire>;
    this.names = new Names(host.id, host.peers);
    this.#nextPort = portsMin + this.host.random.below(portsMax - portsMin, 'first port');
    this.host.on('open', ({ from, to, nonce }, peer) => {
      this.#open(peer, to, from, nonce);
      return null;
    });
    this.host.on('watch', (ports, peer) => {
      const link = this.#find(peer, ports);
      if (link === undefined) return null;
      return new Promise<null>((resolve) => {
        link.closed = () => resolve(null);
      });
    });
    this.host.on('data', ({ at, bytes, ...ports }, peer) => {
      this.#inOrder(peer, ports, at, (link) => {
        link.received += bytes.length;
        link.end!.received(bytes);
      });
      return null;
    });
    this.host.on('end', ({ at, ...ports }, peer) => {
      this.#inOrder(peer, ports, at, (link) => {
        link.hasEnded = true;
        link.end!.ended();
      });
      return null;
    });
    this.host.on('read', ({ bytes, ...ports }, peer) => {
      this.#find(peer, ports)?.end?.hasRead(bytes);
      return null;
    });
    this.host.on('reset', (ports, peer) => {
      const link = this.#find(peer, ports);
      if (link !== undefined) this.#lose(link);
      return null;
    });
  }

  /** @throws an error with the code EADDRINUSE */
  listen(port: number, accept: Acceptor): number {
    const own = port === 0 ? this.#freePort() : port;
    if (this.#acceptors.has(own)) {
      const error = systemError('EADDRINUSE', { syscall: 'listen' });
      error.message = `listen EADDRINUSE: address already in use :::${own}`;
      throw Object.assign(error, { address: '::', port: own });
    }
    this.#acceptors.set(own, accept);
    return own;
  }

  unlisten(port: number): void {
    this.#acceptors.delete(port);
  }

  /** Registers a connection, which exists once `connected` resolves. */
  link(peer: HostId, port: number): Link {
    return this.#register(peer, this.#freePort(), port, this.host.random.below(2 ** 32, 'nonce'));
  }

  /**
   * Resolves when the other host has accepted the connection.
   * @throws an error with the code ECONNREFUSED or ETIMEDOUT
   */
  async connected(link: Link): Promise<void> {
    const { peer, remotePort: port, ports, nonce } = link;
    const failed = (code: string) => {
      const address = this.names.addressOf(peer);
      const error = systemError(code, { syscall: 'connect' });
      error.message = `connect ${code} ${address}:${port}`;
      return Object.assign(error, { address, port });
    };
    const { clock } = this.host;
    const startMs = clock.elapsed();
    for (let waitMs = waitMsFirst; clock.elapsed() - startMs < connectMsMax; waitMs *= 2) {
      const nextMs = clock.elapsed() + waitMs;
      try {
        await link.host.call(peer, 'open', { ...ports, nonce }, { timeoutMs: waitMs });
        link.isOpen = true;
        this.#watch(link);
        return;
      } catch (error) {
        if (isRefused(error)) throw failed('ECONNREFUSED');
      }
      // The caller has given up.
      if (!this.#links.has(keyOf(peer, link))) return;
      await clock.sleep(Math.max(0, nextMs - clock.elapsed()));
    }
    throw failed('ETIMEDOUT');
  }

  /** The process ends in an orderly way: its peers read to the end of what it has sent. */
  close(): void {
    for (const link of this.#links.values()) if (link.isOpen && !link.hasFinished) link.finish();
  }

  forget(link: Link): void {
    if (!this.#links.delete(keyOf(link.peer, link))) return;
    link.closed();
    link.host.release();
  }

  #open(peer: HostId, localPort: number, remotePort: number, nonce: number): void {
    const before = this.#links.get(keyOf(peer, { localPort, remotePort }));
    if (before?.nonce === nonce) return;
    if (before !== undefined) this.#lose(before);
    const accept = this.#acceptors.get(localPort);
    if (accept === undefined) throw new Refused(`nothing listens on port ${localPort} of ${this.host.id}`);
    const link = this.#register(peer, localPort, remotePort, nonce);
    link.isOpen = true;
    link.end = accept(link);
    this.#watch(link);
  }

  #register(peer: HostId, localPort: number, remotePort: number, nonce: number): Link {
    this.#channels += 1;
    const link = new Link(this, peer, [localPort, remotePort], nonce, this.#channels);
    this.#links.set(keyOf(peer, link), link);
    return link;
  }

  #find(peer: HostId, { from, to }: Ports): Link | undefined {
    const link = this.#links.get(keyOf(peer, { localPort: to, remotePort: from }));
    return link?.end === undefined ? undefined : link;
  }

  /** Finds the connection of a message. Resets it if something is missing before the message. */
  #inOrder(peer: HostId, { from, to }: Ports, at: number, receive: (link: Link) => void): void {
    const link = this.#find(peer, { from, to });
    if (link !== undefined && link.received === at && !link.hasEnded) receive(link);
    else {
      this.host.send(peer, 'reset', { from: to, to: from });
      if (link !== undefined) this.#lose(link);
    }
  }

  #lose(link: Link, hasTimedOut = false): void {
    this.forget(link);
    // Who writes to a socket that the other side has closed learns that the pipe is broken.
    const lost = hasTimedOut ? 'ETIMEDOUT' : 'ECONNRESET';
    const [code, syscall] = link.hasEnded ? ['EPIPE', 'write'] : [lost, 'read'];
    const error = systemError(code!, { syscall: syscall! });
    error.message = `${syscall} ${code}`;
    link.end?.lost(error);
  }

  #watch(link: Link): void {
    const { peer, ports, host } = link;
    host.call(peer, 'watch', ports, { timeoutMs: foreverMs }).catch((error: Error) => {
      if (!this.#links.has(keyOf(peer, link))) return;
      host.send(peer, 'reset', ports);
      this.#lose(link, error.cause === 'timeout');
    });
  }

  #freePort(): number {
    const port = this.#nextPort;
    this.#nextPort = port === portsMax ? portsMin : port + 1;
    return port;
  }
}

const keyOf = (peer: HostId, { localPort, remotePort }: Pick<Link, 'localPort' | 'remotePort'>): string =>
  `${localPort} ${peer}:${remotePort}`;
