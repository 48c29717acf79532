/**
 * What programs are about to ask of other machines. The log of accesses only learns of that afterwards, which is too late for a driver that
 * wants to prevent it.
 */
import type { HostId } from '../../../../protocols/host.ts';
import type { NotedSocket, PendingResult } from './accesses.ts';

/** A statement or a call that its server has not carried out yet. */
export interface OutgoingAttempt {
  readonly host: HostId;
  readonly server: HostId;
  /** As in `RemoteAccess`. */
  readonly summary: string;
}

/** A connection that a program has begun to open. */
export interface OpenedConnection {
  readonly host: HostId;
  readonly socket: NotedSocket;
}

export interface AttemptListener {
  /** @param request holds back the request, or resets its connection before the server sees it */
  attempted(attempt: OutgoingAttempt, request: PendingResult): void;
  connecting(connection: OpenedConnection): void;
}

export class Attempts {
  listener: AttemptListener | undefined;
  #connections: OpenedConnection[] = [];

  /** Those that are still open, the oldest first. They are only known in runs that follow requests. */
  get connections(): readonly OpenedConnection[] {
    return this.#connections.filter(({ socket }) => !socket.isBroken);
  }

  noteConnection(connection: OpenedConnection): void {
    this.#connections = [...this.connections, connection];
    this.listener?.connecting(connection);
  }
}
