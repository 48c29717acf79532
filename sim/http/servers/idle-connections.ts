/** The idle connections that a load balancer keeps to one replica. */
import type net from 'node:net';
import type { Clock, Timer } from '../../../protocols/host.ts';

/** The default of `keepalive_timeout` in nginx's `ngx_http_upstream_module`. Like nginx, the balancer ignores what a replica announces. */
const idleMsMax = 60_000;
/** Subtracted from the replica's keep-alive timeout, because the replica starts its timer before the balancer gets the response. */
const marginMs = 1000;

export interface Connection {
  readonly socket: net.Socket;
  /** Whether it has been idle for as long as the replica had promised to keep it. */
  readonly isOverdue?: boolean;
}

export class IdleConnections {
  readonly #clock: Clock;
  readonly #isStopping: () => boolean;
  /** The most recent last. */
  readonly #idle = new Map<net.Socket, { readonly dueMs: number; readonly timer: Timer; onClose(): void }>();

  /** @param isStopping whether the replica has got SIGTERM */
  constructor(clock: Clock, isStopping: () => boolean) {
    this.#clock = clock;
    this.#isStopping = isStopping;
  }

  /**
   * Under real load, a request is usually on its way when a replica closes its idle connections. A simulation has too few requests
   * for that, so a connection that is closed because of SIGTERM stays here until the next request meets it.
   * @param keepAlive the header `Keep-Alive` of the last response
   */
  keep(socket: net.Socket, keepAlive: string): void {
    const seconds = Number(/timeout=(\d+)/.exec(keepAlive)?.[1] ?? Number.POSITIVE_INFINITY);
    const dueMs = this.#clock.elapsed() + seconds * 1000 - marginMs;
    const timer = this.#clock.after(idleMsMax, () => this.#remove(socket).destroy());
    const onClose = () => {
      if (!this.#isStopping() || this.#clock.elapsed() >= dueMs) this.#remove(socket);
    };
    this.#idle.set(socket.once('close', onClose), { dueMs, timer, onClose });
  }

  /** Removes and returns the most recently used connection. The replica may already have closed it. */
  take(): Connection | undefined {
    const [socket, idle] = [...this.#idle].at(-1) ?? [];
    return socket && { socket: this.#remove(socket), isOverdue: this.#clock.elapsed() >= idle!.dueMs };
  }

  closeAll(): void {
    for (const socket of [...this.#idle.keys()]) this.#remove(socket).destroy();
  }

  #remove(socket: net.Socket): net.Socket {
    const { timer, onClose } = this.#idle.get(socket)!;
    timer.cancel();
    this.#idle.delete(socket);
    return socket.off('close', onClose);
  }
}
