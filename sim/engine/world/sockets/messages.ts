/**
 * The messages of a `Host` over TCP: the transport `stream` of `NetworkSpec.transport`. Each message is one segment.
 *
 * Invariant: a call ends with the connection that carries it. Its reply cannot arrive over another one.
 */
import type { CallConnection, NetworkCall, Packet } from '../network/packet.ts';
import { packetOf, type SegmentPath } from './segment-path.ts';
import type { Segment } from './segments.ts';
import { type ConnectAnswer, Tcp } from './tcp.ts';

/** Like `protocols/node`, a host waits only a few seconds for a connection. */
const connectRetries = 1;

export class MessageConnection extends Tcp implements CallConnection {
  readonly calls = new Set<NetworkCall>();
  protected readonly windowEnd = Number.POSITIVE_INFINITY;
  /** The messages that wait to be sent, each with the event in which the program sent it. */
  readonly #unsent: { readonly packet: Packet; readonly cause: number }[] = [];
  readonly #unread: Packet[] = [];
  /** Whether the connection has failed, or the other end has closed it. */
  #isOver = false;

  /** Whether the connection takes further messages. */
  get isUsable(): boolean {
    return !this.#isOver && !this.isOrphan && !this.isGone;
  }

  transmit(packet: Packet): void {
    const cause = this.path.context.loop.event;
    if (this.maySend && this.#unsent.length === 0) this.send(packet, 0, cause);
    else {
      this.path.context.observers.identities?.identify(packet, cause);
      this.path.wire.enterOutbox(packet);
      this.#unsent.push({ packet, cause });
    }
  }

  reply(packet: Packet): void {
    if (this.peer?.isUsable) this.peer.transmit(packet);
    else this.path.wire.sever(packet);
  }

  close(): void {
    if (!this.stack.open.delete(this)) return;
    const unread = this.#unread.splice(0);
    for (const packet of unread) this.path.wire.sever(packet);
    if (this.isGone || unread.length > 0) {
      this.abort(true);
      this.#dropUnsent();
      return;
    }
    this.transmit(packetOf(this.path.kinds.end, this.from, this.to, undefined));
    this.orphan();
  }

  describe(): undefined {
    return undefined;
  }

  protected get isWaiting(): boolean {
    return this.#unsent.length > 0;
  }

  protected knock(): ConnectAnswer {
    if (!this.path.stacks[this.to]!.hasProgram) return 'refuse';
    const other = new MessageConnection(this.path, this.to, this.from);
    other.stack.open.add(other);
    return other;
  }

  protected opened(): void {}

  protected sendWaiting(): void {
    for (const { packet, cause } of this.#unsent.splice(0)) {
      this.path.wire.leaveOutbox(packet);
      if (this.maySend) this.send(packet, 0, cause);
      else this.path.wire.sever(packet);
    }
  }

  protected override isTraced({ kind }: Packet): boolean {
    return kind === this.path.kinds.end;
  }

  protected receive(packet: Packet): void {
    if (this.isTraced(packet)) this.#isOver = true;
    else this.#unread.push(packet);
    this.#wakeForNext();
  }

  protected failed(): void {
    this.#isOver = true;
    this.#dropUnsent();
    this.#wakeForNext();
  }

  protected notify(): boolean {
    if (!this.stack.open.has(this)) return false;
    const packet = this.#unread.shift();
    if (packet === undefined) return this.#isOver && this.ended();
    if (this.#unread.length > 0 || this.#isOver) this.#wakeForNext();
    return this.deliver(packet);
  }

  protected get hasUnread(): boolean {
    return this.#unread.length > 0;
  }

  protected takeUnread(): Packet[] {
    return this.#unread.splice(0);
  }

  /** Gives the program a message. Returns false if none of its code ran. */
  protected deliver(packet: Packet): boolean {
    return this.path.context.dispatcher.receive(packet);
  }

  #wakeForNext(): void {
    this.wake((this.#unread[0]?.carrier as Segment | undefined)?.cause);
  }

  /** Closes the connection and fails its calls. Returns true if any call was still waiting. */
  protected ended(): boolean {
    this.close();
    return [...this.calls].filter((call) => call.loseConnection(this.peer !== undefined)).length > 0;
  }

  #dropUnsent(): void {
    for (const { packet } of this.#unsent.splice(0)) this.path.wire.lose(packet, 'reset');
  }
}

export class MessageTransport {
  readonly #path: SegmentPath;
  /** By direction: the end that has opened the last connection. */
  readonly #connections = new Map<number, MessageConnection>();

  constructor(path: SegmentPath) {
    this.#path = path;
  }

  transmit(packet: Packet): void {
    const { from, to, call, role } = packet;
    if (role !== 'send' && role !== 'call') {
      call!.connection!.reply(packet);
      return;
    }
    const connection = this.#connectionFor(from, to);
    if (call !== undefined) {
      call.connection = connection;
      connection.calls.add(call);
    }
    connection.transmit(packet);
  }

  #connectionFor(from: number, to: number): MessageConnection {
    const path = this.#path;
    const direction = path.wire.path.links.direction(from, to);
    const known = this.#connections.get(direction);
    if (known?.isUsable) return known;
    const connection = new MessageConnection(path, from, to);
    this.#connections.set(direction, connection);
    path.stacks[from]!.open.add(connection);
    connection.connect(connectRetries);
    return connection;
  }
}
