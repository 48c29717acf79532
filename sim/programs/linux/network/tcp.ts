/** TCP sockets, on the connections of the simulated network. */

import type { ProcessHost } from '../../../engine/world/programs/process-host.ts';
import { type BoundSocket, collide, unmapped } from '../../../engine/world/sockets/addresses.ts';
import type { Endpoint, ListeningSocket, StreamSocket } from '../../../engine/world/sockets/api.ts';
import { type ErrorName, fail } from '../abi/errors.ts';
import { POLLERR, POLLHUP, POLLIN, POLLOUT, POLLRDHUP } from '../abi/flags.ts';
import { ints, noBytes, struct } from '../abi/structs.ts';
import type { SocketParcel } from '../descriptors/inbox.ts';
import type { LinuxThread } from '../processes/process.ts';
import type { Scheduler } from '../scheduling/scheduler.ts';
import type { CallWait } from '../scheduling/wait.ts';
import type { ConnectionWatcher } from '../tasks/connections.ts';
import type { StepFollower } from '../tasks/follower.ts';
import { AF_UNSPEC, decodeEndpoint, encodeEndpoint, familyOf, wildcardOf } from './addresses.ts';
import type { SocketOptionName } from './options.ts';
import { LinuxSocket, SHUT_RD, SHUT_WR, type SocketKind } from './socket.ts';
import { isHeldByTimeWait, noteClosed, type PortClaim } from './time-wait.ts';

/** What the IP sockets of one kernel share. */
export interface IpStack {
  readonly host: ProcessHost;
  readonly scheduler: Scheduler;
  readonly follower: StepFollower | undefined;
  /** The TCP sockets that `bind` has given a port. */
  readonly bound: Map<LinuxSocket, BoundSocket>;
  nextInode(): number;
}

/** The network holds back further data while this much is unread. */
const unreadBytesMax = 65_536;
const [backlogMax, TCP_ESTABLISHED, TCP_CLOSE, TCP_CLOSE_WAIT, tcpInfoBytes] = [4096, 1, 7, 8, 232];

export class LinuxTcpSocket extends LinuxSocket {
  readonly #stack: IpStack;
  /** `connected` is an attempt that has succeeded, of which `connect` has not told the program yet. */
  #state: 'new' | 'connecting' | 'connected' | 'open' | 'closed' = 'new';
  #stream: StreamSocket | undefined;
  #watcher: ConnectionWatcher | undefined;
  #listener: ListeningSocket | undefined;
  readonly #accepted: LinuxTcpSocket[] = [];
  #backlog = 0;
  #wasAccepted = false;
  #isFull = false;
  #hasPeerEnded = false;
  /** Whether it has stopped receiving, and sending. */
  readonly #isShut = { read: false, write: false };

  constructor(stack: IpStack, kind: SocketKind) {
    super(kind);
    this.#stack = stack;
  }

  override get isListening(): boolean {
    return this.#listener !== undefined;
  }

  get #isOpen(): boolean {
    return this.#state === 'open' || this.#state === 'connected';
  }

  get #local(): Endpoint | undefined {
    return this.#stack.bound.get(this)?.local;
  }

  bind(address: Buffer): void {
    const { host, bound } = this.#stack;
    if (this.#local !== undefined || this.#state !== 'new') fail('EINVAL');
    const at = decodeEndpoint(address, this.family);
    const wanted = this.#claimTo(host.sockets.localEndpoint(at));
    const reuses = (socket: LinuxSocket) =>
      socket.getOption('SO_REUSEADDR').equals(ints(1)) && !socket.isListening;
    for (const [socket, other] of bound)
      if (collide(wanted, other) && !(reuses(this) && reuses(socket))) fail('EADDRINUSE');
    if (at.port !== 0 && isHeldByTimeWait(host, wanted)) fail('EADDRINUSE');
    bound.set(this, wanted);
  }

  #claimTo(local: Endpoint): PortClaim {
    const isOn = (name: SocketOptionName) => this.optionValue(name) !== 0;
    const options = { ipv6Only: isOn('IPV6_V6ONLY'), reusePort: isOn('SO_REUSEPORT') };
    return { local, options, reusesAddress: isOn('SO_REUSEADDR') };
  }

  /** Lets a connection that was accepted go on holding its port. To be called when it is closed, or its process ends. */
  linger(): void {
    if (!this.#wasAccepted || this.#stream === undefined || this.#resetsOnClose) return;
    noteClosed(this.#stack.host, { stream: this.#stream, ...this.#claimTo(this.#stream.local) });
  }

  get #resetsOnClose(): boolean {
    return this.inbox.length > 0 || this.options.get('SO_LINGER')?.equals(ints(1, 0)) === true;
  }

  override listen(backlog: number, { process }: LinuxThread): void {
    const { host, scheduler, bound } = this.#stack;
    if (this.#state !== 'new') fail('EINVAL');
    this.#backlog = backlog < 0 ? backlogMax : Math.min(backlog, backlogMax);
    if (this.isListening) return;
    if (this.#local === undefined) this.bind(this.localAddress());
    const { local, options } = bound.get(this)!;
    const at =
      host.exposeLocalhost && unmapped(local.address) === '127.0.0.1'
        ? { ...wildcardOf(this.family), port: local.port }
        : local;
    const accept = (stream: StreamSocket) => {
      const socket = new LinuxTcpSocket(this.#stack, {
        family: this.family,
        type: this.type,
        inode: this.#stack.nextInode(),
      });
      socket.options = new Map(this.options);
      Object.assign(socket.timeoutsNs, this.timeoutsNs);
      socket.#attach(stream, 'open');
      this.#accepted.push(socket);
      scheduler.enter(() => this.changes.notify(POLLIN));
    };
    this.#listener = host.sockets.listen(at, accept, {
      ...options,
      isFull: (waiting) =>
        waiting > this.#backlog ||
        (waiting + this.#accepted.length > this.#backlog && host.run.linux.applies('acceptQueueLimit')),
    });
    process.hasListened = true;
  }

  override accept(): LinuxSocket | undefined {
    const socket = this.isListening ? this.#accepted.shift() : fail('EINVAL');
    if (socket !== undefined) socket.#wasAccepted = true;
    return socket;
  }

  connect(address: Buffer): number | CallWait {
    if (familyOf(address) === AF_UNSPEC) {
      this.#stream?.reset();
      this.#forgetConnection();
      return 0;
    }
    if (this.isListening || this.#state === 'open') fail('EISCONN');
    const isRepeated = this.#state !== 'new';
    if (!isRepeated) {
      const to = decodeEndpoint(address, this.family);
      const from = this.#local && { address: unmapped(this.#local.address), port: this.#local.port };
      this.#attach(
        this.#stack.host.sockets.connect({ address: unmapped(to.address), port: to.port }, from),
        'connecting',
      );
    }
    return {
      attempt: () => this.#outcomeOfConnect(),
      on: [this.changes],
      untilNs: this.blocks ? this.#stack.scheduler.clock.nowNs + this.timeoutsNs.write : 0,
      onTimeout: () => fail(isRepeated ? 'EALREADY' : 'EINPROGRESS'),
      onSignal: 'restart',
    };
  }

  localAddress(): Buffer {
    return encodeEndpoint(this.#stream?.local ?? this.#local ?? wildcardOf(this.family), this.family);
  }

  peerAddress(): Buffer {
    return this.#isOpen ? this.acceptedFrom() : fail('ENOTCONN');
  }

  override acceptedFrom(): Buffer {
    return encodeEndpoint(this.#stream!.remote, this.family);
  }

  override readiness(): number {
    const { read, write } = this.#isShut;
    if (this.isListening) return this.#accepted.length > 0 ? POLLIN : 0;
    if (this.#state === 'closed') return POLLIN | POLLOUT | POLLHUP | POLLRDHUP | (this.error ? POLLERR : 0);
    if (!this.#isOpen) return this.#state === 'new' ? POLLOUT | POLLHUP : 0;
    const input = (this.inbox.length > 0 ? POLLIN : 0) | (read ? POLLIN | POLLRDHUP : 0);
    return input | (this.#isFull && !write ? 0 : POLLOUT) | (read && write ? POLLHUP : 0);
  }

  send({ bytes }: SocketParcel): number | undefined {
    this.reportError();
    if (this.#state === 'connecting') return undefined;
    if (!this.#isOpen || this.#isShut.write) fail('EPIPE');
    if (this.#isFull) return undefined;
    const part = bytes.subarray(0, Math.max(1, this.#stream!.roomBytes));
    if (part.length === 0) return 0;
    const wasBroken = this.#stream!.isBroken;
    this.#watcher?.sending(part);
    // A fault at this step loses the bytes on their way. If the call failed instead, the program would know that they never left.
    if (this.#stream!.isBroken && !wasBroken) return part.length;
    this.#isFull = !this.#stream!.write(part);
    return part.length;
  }

  receive(length: number, peeks: boolean): SocketParcel | undefined {
    const wasHeldBack = this.inbox.length > unreadBytesMax;
    const parcel = this.inbox.takeBytes(length, peeks);
    if (wasHeldBack && this.inbox.length <= unreadBytesMax) this.#stream!.resume();
    if (parcel !== undefined && !peeks) this.#watcher?.received(parcel.bytes);
    if (parcel !== undefined) return parcel;
    if (this.error !== 'EPIPE') this.reportError();
    if (this.#state === 'new') fail('ENOTCONN');
    return this.#isShut.read || this.#state === 'closed' ? { bytes: noBytes } : undefined;
  }

  shutdown(how: number): void {
    if (this.isListening && how !== SHUT_WR) this.#stopListening();
    else if (this.#state === 'connecting') {
      this.#stream!.reset();
      this.#broke('ECONNRESET');
    } else if (this.#isOpen && !(this.#hasPeerEnded && this.#isShut.write)) {
      if (how !== SHUT_RD && !this.#isShut.write) this.#stream!.end();
      this.#isShut.read ||= how !== SHUT_WR;
      this.#isShut.write ||= how !== SHUT_RD;
    } else if (!this.isListening) fail('ENOTCONN');
    this.changes.notify();
  }

  override getOption(name: SocketOptionName): Buffer {
    if (name !== 'TCP_INFO') return super.getOption(name);
    return struct(
      tcpInfoBytes,
      Buffer.from([this.#isOpen ? (this.#isShut.read ? TCP_CLOSE_WAIT : TCP_ESTABLISHED) : TCP_CLOSE]),
    );
  }

  override setOption(name: SocketOptionName, value: Buffer): void {
    super.setOption(name, value);
    if (name.includes('KEEP')) this.#setKeepAlive();
  }

  protected override close(): void {
    this.#stack.bound.delete(this);
    this.#watcher?.closed();
    this.#stopListening();
    if (this.#resetsOnClose) this.#stream?.reset();
    else this.#stream?.close();
    this.linger();
  }

  #attach(stream: StreamSocket, state: 'connecting' | 'open'): void {
    const on =
      <Args extends unknown[]>(events: number, change: (...args: Args) => void) =>
      (...args: Args) =>
        this.#stack.scheduler.enter(() => {
          change(...args);
          this.changes.notify(events);
        });
    stream.handler = {
      connected: on(POLLOUT, () => {
        this.#state = 'connected';
      }),
      received: on(POLLIN, (bytes: Uint8Array) => {
        this.inbox.add({ bytes });
        if (this.inbox.length > unreadBytesMax) stream.pause();
      }),
      ended: on(-1, () => {
        this.#isShut.read = this.#hasPeerEnded = true;
      }),
      drained: on(POLLOUT, () => {
        this.#isFull = false;
      }),
      failed: on(-1, (code: ErrorName) => this.#broke(code)),
    };
    this.#stream = stream;
    this.#state = state;
    this.#setKeepAlive();
    this.#watcher = this.#stack.follower?.watch(stream, state === 'open' ? 'incoming' : 'outgoing');
  }

  #broke(code: ErrorName): void {
    this.#state = 'closed';
    this.error = code;
  }

  #outcomeOfConnect(): number | undefined {
    if (this.#state === 'connecting') return undefined;
    if (this.#isOpen) {
      this.#state = 'open';
      return 0;
    }
    const { error = 'ECONNABORTED' } = this;
    this.#forgetConnection();
    return fail(error);
  }

  #forgetConnection(): void {
    this.#state = 'new';
    this.#stream = this.error = undefined;
    this.#isFull = this.#hasPeerEnded = this.#isShut.read = this.#isShut.write = false;
    this.inbox.clear();
  }

  #stopListening(): void {
    this.#listener?.close();
    this.#listener = undefined;
    for (const socket of this.#accepted.splice(0)) socket.#stream!.reset();
  }

  #setKeepAlive(): void {
    const idleMs =
      this.optionValue('SO_KEEPALIVE') === 0 ? undefined : 1000 * this.optionValue('TCP_KEEPIDLE');
    this.#stream?.setKeepAlive(
      idleMs,
      1000 * this.optionValue('TCP_KEEPINTVL'),
      this.optionValue('TCP_KEEPCNT'),
    );
  }
}
