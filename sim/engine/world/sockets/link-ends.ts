/** TCP connections that carry whole messages in both directions, as a WebSocket does. Faults and traces see each message by its kind. */
import type { Packet } from '../network/packet.ts';
import { KeepAlive } from './keep-alive.ts';
import { MessageConnection } from './messages.ts';
import type { SegmentPath } from './segment-path.ts';
import type { SocketOwner } from './stack.ts';
import type { ConnectAnswer } from './tcp.ts';

/** Each of these is called in a turn of the machine. */
export interface LinkEndHandler {
  opened(): void;
  received(packet: Packet): void;
  /** The connection has ended, or could not be opened. */
  closed(): void;
}

interface Listener {
  readonly owner: SocketOwner;
  handlerFor(end: LinkEnd): LinkEndHandler;
}

/** An idle connection ends about three seconds after the other machine has become unreachable. */
const keepAlive = { idleUs: 2_000_000, intervalUs: 250_000, probes: 3 };
const connectRetries = 1;
const burstOdds = [1, 2] as const;

export class LinkEnd extends MessageConnection {
  readonly #listeners: ReadonlyMap<number, Listener>;
  readonly #owner: SocketOwner;
  readonly #handler: LinkEndHandler;
  #keepAlive: KeepAlive | undefined;
  #isNew = false;

  constructor(
    path: SegmentPath,
    from: number,
    to: number,
    listener: Listener,
    others: ReadonlyMap<number, Listener>,
  ) {
    super(path, from, to);
    this.#listeners = others;
    this.#owner = listener.owner;
    this.#handler = listener.handlerFor(this);
    this.stack.open.add(this);
  }

  /** Sends a message, unless the connection has ended. */
  post(packet: Packet): void {
    if (!this.isUsable) return;
    this.path.context.observers.departs(packet);
    this.transmit(packet);
  }

  override close(): void {
    this.#keepAlive?.stop();
    super.close();
  }

  protected override knock(): ConnectAnswer {
    const listener = this.#listeners.get(this.to);
    if (!listener?.owner.alive) return 'refuse';
    return new LinkEnd(this.path, this.to, this.from, listener, this.#listeners);
  }

  protected override opened(): void {
    this.#keepAlive = new KeepAlive(this, this.path.context, this.stack, keepAlive);
    this.#isNew = true;
    this.wake();
  }

  protected override notify(): boolean {
    if (!this.#isNew || !this.stack.open.has(this)) return super.notify();
    this.#isNew = false;
    // A message may have completed the handshake.
    this.wake();
    return this.#tell(() => this.#handler.opened());
  }

  protected override deliver(packet: Packet): boolean {
    this.path.context.dispatcher.arrived(packet);
    // Like a library that reads one chunk of bytes, a link may hand over all the messages that wait, with no microtask in between.
    const isBurst = this.hasUnread && this.path.context.choices.chance(burstOdds, 'link burst');
    const others = isBurst ? this.takeUnread() : [];
    for (const other of others) this.path.context.dispatcher.arrived(other);
    return this.#tell(() => {
      for (const each of [packet, ...others]) this.#handler.received(each);
    });
  }

  protected override ended(): boolean {
    this.close();
    return this.#tell(() => this.#handler.closed());
  }

  #tell(handler: () => void): true {
    this.#owner.run(handler);
    return true;
  }
}

/** Where the machines of a world accept and open such connections. Machines are given by index. */
export class LinkEnds {
  readonly #path: SegmentPath;
  readonly #listeners = new Map<number, Listener>();

  constructor(path: SegmentPath) {
    this.#path = path;
  }

  /** Accepts connections for as long as the owner is alive. */
  listen(machine: number, listener: Listener): void {
    this.#listeners.set(machine, listener);
  }

  connect(from: number, to: number, listener: Listener): void {
    new LinkEnd(this.#path, from, to, listener, this.#listeners).connect(connectRetries);
  }
}
