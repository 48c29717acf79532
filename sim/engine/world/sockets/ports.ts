/** The sockets of one incarnation, and the ports that they occupy. */
import {
  addressesOf,
  addressOf,
  type BoundSocket,
  boundTo,
  collide,
  isForMany,
  isLoopback,
  isOwn,
  machineAt,
  seenFrom,
  unmapped,
} from './addresses.ts';
import {
  type BindOptions,
  type DatagramSocket,
  type Endpoint,
  type ListeningSocket,
  type ListenOptions,
  SocketError,
  type Sockets,
  type StreamSocket,
  type UnixEndpoint,
} from './api.ts';
import { TcpListener } from './listener.ts';
import { routeFrom } from './localhost.ts';
import type { ConnectionResult, Refusals } from './refusals.ts';
import type { NetworkStack, SocketOwner } from './stack.ts';
import { TcpSocket } from './stream-socket.ts';
import type { ConnectAnswer } from './tcp.ts';
import { type DatagramRoutes, UdpSocket } from './udp.ts';

/** `net.ipv4.ip_local_port_range`. */
const portsMin = 32_768;
const portsCount = 28_232;
/** `tcp_syn_retries`: an attempt to connect fails after 127 s. */
const connectRetries = 6;

/** What the ports of one machine know of the others. */
export interface PortsContext extends DatagramRoutes {
  /** Names that resolve to another machine than their own, as after a failover. This is `Network.aliases`. */
  readonly aliases: ReadonlyMap<string, string>;
  readonly refusals: Refusals;
  /** Undefined if no program on the machine has ever used a socket. */
  portsOn(machine: number): Ports | undefined;
}

/** What can keep a machine from resolving the name of another. */
export interface LookupConditions {
  /** The DNS faults in force. Each decides whether a lookup fails. */
  readonly faults: readonly (() => boolean)[];
  /** Whether the names of machines vanish while those are down. Only ask when that makes a difference; see `LinuxChoices.applies`. */
  namesVanish(): boolean;
}

export class Ports implements Sockets {
  readonly address: string;
  readonly #lookups: LookupConditions;
  readonly #context: PortsContext;
  readonly #stack: NetworkStack;
  readonly #owner: SocketOwner;
  #listeners: TcpListener[] = [];
  #datagramSockets: UdpSocket[] = [];
  /** The last ephemeral port that was handed out, counted from `portsMin`. */
  #lastPort: number | undefined;

  constructor(context: PortsContext, stack: NetworkStack, owner: SocketOwner, lookups: LookupConditions) {
    this.#context = context;
    this.#stack = stack;
    this.#owner = owner;
    this.address = addressOf(stack.index);
    this.#lookups = lookups;
  }

  get datagramSockets(): readonly UdpSocket[] {
    this.#datagramSockets = this.#datagramSockets.filter(({ isOpen }) => isOpen);
    return this.#datagramSockets;
  }

  get #openListeners(): readonly TcpListener[] {
    this.#listeners = this.#listeners.filter(({ isOpen }) => isOpen);
    return this.#listeners;
  }

  addressesOf(name: string): string[] {
    const { aliases, path } = this.#context;
    const addresses = addressesOf(aliases.get(name.toLowerCase()) ?? name, path.context.machines);
    if (addresses.length === 0) this.#context.refusals.note(this.#name, name, 'unknown');
    return addresses;
  }

  lookupFails(): boolean {
    return this.#lookups.faults.some((fails) => fails());
  }

  hasVanished(address: string): boolean {
    const { stacks } = this.#context.path;
    return stacks[machineAt(address, stacks.length) ?? -1]?.isDown === true && this.#lookups.namesVanish();
  }

  otherHosts(): { name: string; address: string }[] {
    if (this.#lookups.faults.length > 0) return [];
    const others = this.#context.path.context.names.filter((name) => name !== this.#name);
    // Some resolvers, such as Go's, cache /etc/hosts, and would still know a name after it has vanished.
    if (others.length === 0 || this.#lookups.namesVanish()) return [];
    return others.flatMap((name) => this.addressesOf(name).map((address) => ({ name, address })));
  }

  ownPorts(settings: string): void {
    this.#context.localhost.settings.set(this.#stack.index, settings);
  }

  ownerOf(port: number): string | undefined {
    const { localhost, path } = this.#context;
    return path.context.names[localhost.ownerOf('tcp', { address: '127.0.0.1', port }) ?? -1];
  }

  get #name(): string {
    return this.#context.path.context.names[this.#stack.index]!;
  }

  nameOf(address: string): string | undefined {
    const { names } = this.#context.path.context;
    const plain = unmapped(address);
    return isLoopback(plain) ? 'localhost' : names[machineAt(plain, names.length) ?? -1];
  }

  localEndpoint({ address, port }: Endpoint): Endpoint {
    if (!isOwn(this.#stack.index, address)) throw new SocketError('EADDRNOTAVAIL');
    return { address, port: port === 0 ? this.#freePort() : port };
  }

  listen(
    at: Endpoint | UnixEndpoint,
    accept: (socket: StreamSocket) => void,
    options: ListenOptions = {},
  ): ListeningSocket {
    const bound = { local: 'path' in at ? endpointOf(at) : this.localEndpoint(at), options };
    checkFree(bound, this.#openListeners);
    const listener = new TcpListener(this.#context.path, this.#stack, this.#owner, bound, accept);
    this.#listeners.push(listener);
    if (options.isPublished) this.#context.localhost.publish(bound.local.port, this.#stack.index);
    this.#context.localhost.bind('tcp', this.#stack.index, bound);
    if (!('path' in at)) this.#owner.listens?.(bound.local.address, bound.local.port);
    return this.#unlessDead(listener);
  }

  connect(to: Endpoint | UnixEndpoint, from: Partial<Endpoint> = {}): StreamSocket {
    const { path } = this.#context;
    const { index } = this.#stack;
    const { machine, local, remote } =
      'path' in to ? this.#unixRoute(to) : this.#route(this.#published(to), from);
    const localAddress = 'path' in to ? '' : to.address;
    const socket = new TcpSocket(path, {
      owner: this.#owner,
      machines: [index, machine],
      local: seenFrom(localAddress, local),
      remote: seenFrom(localAddress, remote),
      knock: () => {
        const ports = this.#context.portsOn(machine);
        const answer = ports === undefined ? 'refuse' : ports.#answer(index, remote, local);
        if (!('path' in to)) this.#noteAttempt(remote, answer === 'refuse' ? 'refused' : 'accepted');
        return answer;
      },
    });
    if (this.#owner.effect(path.kinds.connect)) socket.connect(connectRetries);
    return this.#unlessDead(socket);
  }

  bindDatagrams(at: Endpoint, options: BindOptions = {}): DatagramSocket {
    const { port } = this.localEndpoint(isForMany(at.address) ? { ...at, address: '::' } : at);
    const bound = { local: { address: at.address, port }, options };
    checkFree(bound, this.datagramSockets);
    const socket = new UdpSocket(this.#context, this.#stack, this.#owner, bound);
    this.#datagramSockets.push(socket);
    this.#context.localhost.bind('udp', this.#stack.index, bound);
    this.#owner.binds?.();
    return this.#unlessDead(socket);
  }

  /** Closes a new socket at once if the incarnation is dead, since its code may run on for a moment. */
  #unlessDead<T extends { close(): void }>(socket: T): T {
    if (!this.#owner.alive) socket.close();
    return socket;
  }

  #noteAttempt({ address, port }: Endpoint, result: ConnectionResult): void {
    this.#context.refusals.note(this.#name, `${this.nameOf(address) ?? address}:${port}`, result);
  }

  /** The endpoint at which a database or a mock really listens, if it has published this one. */
  #published(to: Endpoint): Endpoint {
    const machine = this.#context.localhost.publisherOf(to);
    if (machine === undefined || boundTo(this.#openListeners, to).length > 0) return to;
    return { address: addressOf(machine), port: to.port };
  }

  #unixRoute(to: UnixEndpoint) {
    return { machine: this.#stack.index, local: endpointOf({ path: '' }), remote: endpointOf(to) };
  }

  #route(to: Endpoint, { address = '::', port = 0 }: Partial<Endpoint>) {
    const { index, open } = this.#stack;
    if (isForMany(to.address)) throw new SocketError('ENETUNREACH');
    if (this.nameOf(to.address) === undefined && !isOwn(index, to.address)) this.#noteAttempt(to, 'unknown');
    const { machine, source, destination } = routeFrom(this.#context, 'tcp', index, address, to);
    const isForwarded = machine !== index && isLoopback(source);
    const local = this.localEndpoint({
      address: source,
      port: isForwarded && port === 0 ? this.#distinctPort() : port,
    });
    const remote = { address: destination, port: to.port };
    if (port !== 0) {
      checkFree({ local, options: {} }, this.#openListeners);
      const isTwin = (other: object) =>
        other instanceof TcpSocket && isSame(other.local, local) && isSame(other.remote, remote);
      if ([...open].some(isTwin)) throw new SocketError('EADDRNOTAVAIL');
    }
    return { machine, local, remote };
  }

  #answer(from: number, local: Endpoint, remote: Endpoint): ConnectAnswer {
    const listeners = boundTo(this.#openListeners, local);
    const listener = listeners[remote.port % listeners.length];
    if (listener === undefined) return 'refuse';
    const localAddress = local.port === 0 ? '' : listener.local.address;
    return listener.answer(from, seenFrom(localAddress, local), seenFrom(localAddress, remote));
  }

  /** A free port that no other machine would choose. On one computer, two connections to a server could not have the same either. */
  #distinctPort(): number {
    const port = this.#freePort();
    return port % this.#context.path.stacks.length === this.#stack.index ? port : this.#distinctPort();
  }

  #freePort(): number {
    const { choices } = this.#context.path.context;
    const bound: readonly BoundSocket[] = [...this.#openListeners, ...this.datagramSockets];
    this.#lastPort ??= choices.below(portsCount, `${this.#name} first port`);
    for (let tried = 0; tried < portsCount; tried += 1) {
      this.#lastPort = (this.#lastPort + 1) % portsCount;
      const port = portsMin + this.#lastPort;
      if (bound.every(({ local }) => local.port !== port)) return port;
    }
    throw new SocketError('EADDRINUSE');
  }
}

const endpointOf = ({ path }: UnixEndpoint): Endpoint => ({ address: path, port: 0 });

const isSame = (left: Endpoint, right: Endpoint): boolean =>
  left.address === right.address && left.port === right.port;

function checkFree(wanted: BoundSocket, others: readonly BoundSocket[]): void {
  if (others.some((other) => collide(wanted, other))) throw new SocketError('EADDRINUSE');
}
