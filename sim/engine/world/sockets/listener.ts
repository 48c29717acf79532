/** A socket that accepts connections. The network stack completes their handshakes, even while the program is paused. */
import type { Waiter } from '../network/packet.ts';
import type { BoundSocket } from './addresses.ts';
import type { Endpoint, ListeningSocket, ListenOptions, StreamSocket } from './api.ts';
import type { SegmentPath } from './segment-path.ts';
import type { NetworkStack, SocketOwner } from './stack.ts';
import { TcpSocket } from './stream-socket.ts';
import { type ConnectAnswer, localUs } from './tcp.ts';

const backlogDefault = 511;

export class TcpListener implements ListeningSocket, BoundSocket, Waiter {
  readonly local: Endpoint;
  readonly options: ListenOptions;
  readonly #path: SegmentPath;
  readonly #stack: NetworkStack;
  readonly #owner: SocketOwner;
  /** Undefined once it is closed, so that its connections do not keep the program in memory. */
  #accept: ((socket: StreamSocket) => void) | undefined;
  /** Connections that wait for the program. */
  readonly #queue: TcpSocket[] = [];

  constructor(
    path: SegmentPath,
    stack: NetworkStack,
    owner: SocketOwner,
    { local, options }: BoundSocket,
    accept: (socket: StreamSocket) => void,
  ) {
    this.#path = path;
    this.#stack = stack;
    this.#owner = owner;
    this.local = local;
    this.options = options;
    this.#accept = accept;
    stack.open.add(this);
  }

  get isOpen(): boolean {
    return this.#stack.open.has(this);
  }

  /** Answers a SYN from the machine with the index `from`. */
  answer(from: number, local: Endpoint, remote: Endpoint): ConnectAnswer {
    const { backlog = backlogDefault, isFull } = this.options;
    if (isFull?.(this.#queue.length) ?? this.#queue.length > backlog) return 'ignore';
    const machines = [this.#stack.index, from] as const;
    const opened = (socket: TcpSocket) => this.#enqueue(socket);
    return new TcpSocket(this.#path, { owner: this.#owner, machines, local, remote, opened });
  }

  close(): void {
    this.#stack.open.delete(this);
    this.#accept = undefined;
    for (const socket of this.#queue.splice(0)) socket.reset();
  }

  run(): boolean {
    const socket = this.#queue.shift();
    if (socket === undefined) return false;
    socket.accept();
    this.#owner.run(() => this.#accept!(socket));
    return true;
  }

  #enqueue(socket: TcpSocket): void {
    if (!this.isOpen) {
      socket.reset();
      return;
    }
    this.#queue.push(socket);
    this.#path.context.dispatcher.wake(socket.isLocal ? localUs : 0, this.#stack.index, this);
  }
}
