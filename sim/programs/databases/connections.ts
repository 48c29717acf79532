/** Joins the connections of a server to the sockets of its machine. */
import type { DatabaseSpec } from '../../engine/scenario/machines/spec.ts';
import type { ProcessHost } from '../../engine/world/programs/process-host.ts';
import type { Endpoint, StreamSocket } from '../../engine/world/sockets/api.ts';
import type { Dialect } from './dialect.ts';
import { DatabaseError, DatabaseLimit, type Peer, type Server, type ServerConnection } from './engine.ts';
import { ConnectionObserver, type ObservedServer } from './observer.ts';

export interface Wiring extends ObservedServer {
  readonly server: Server;
  readonly spec: DatabaseSpec;
  /** Those of all connections of the run so far. */
  readonly observers: ConnectionObserver[];
  /**
   * Runs a task that calls the server; every call must happen in one. Afterwards the server's next deadline is
   * scheduled. A `DatabaseError` ends the run.
   */
  drive(task: () => void): void;
  /** Called whenever the server may have done something for a client. */
  served(): void;
}

/** One processing time in so many is long, by up to this factor. That widens the windows for races. */
const slow = { oneIn: 20, factor: 25 };

/** Draws how long a server takes to get to a request, or to carry out a part of it. */
export function processingTimeUs({ random }: ProcessHost, { processingUs }: Dialect, label: string): number {
  const isSlow = random.below(slow.oneIn, label) === slow.oneIn - 1;
  return processingUs / 2 + random.below(processingUs * (isSlow ? slow.factor : 1), label);
}

/**
 * Most commits are visible before anything that replication sends can arrive. One in so many loses its processor first, for a few scheduling
 * delays of a busy machine. They stay rare, because a slow commit also gives a lagging standby time to catch up.
 */
const preempted = { oneIn: 8, usMin: 1000, doublingsMax: 5 };

/** Draws how long a commit stays invisible after it has woken replication: usually not at all, or else from 1 to 64 ms. */
export function commitDelayUs({ random }: ProcessHost): number {
  const label = 'commit delay';
  if (random.below(preempted.oneIn, label) < preempted.oneIn - 1) return 0;
  const leastUs = preempted.usMin << random.below(preempted.doublingsMax + 1, label);
  return leastUs + random.below(leastUs, label);
}

/** @param number of the connection, for the trace */
export function acceptClient(wiring: Wiring, socket: StreamSocket, number: number): void {
  const { host, server, world, dialect, spec } = wiring;
  const client = host.sockets.nameOf(socket.remote.address) ?? socket.remote.address;
  const isObserved = world.observers.isTraced || world.programs.accesses.isFollowing;
  const observer = isObserved ? new ConnectionObserver(wiring, socket, client, number) : undefined;
  if (observer !== undefined) wiring.observers.push(observer);
  const peer = peerOf(socket);
  let connection: ServerConnection | undefined;
  let isBusy = false;
  const settled = () => {
    if (!isBusy && world.machine(host.id).up) observer?.settled();
  };
  wiring.drive(() => {
    connection = server.accept(socket.remote, {
      closed() {
        wiring.served();
        peer.closed();
      },
      received(bytes) {
        wiring.served();
        observer?.fromServer(bytes);
        settled();
        peer.received(bytes);
      },
      busy(now) {
        wiring.served();
        isBusy = now;
        settled();
      },
    });
    if (connection === undefined) socket.reset();
  });
  const inOrder = createQueue(wiring, client);
  socket.setKeepAlive(...dialect.keepAlive(spec));
  socket.handler = {
    received: (bytes) =>
      inOrder(() => {
        wiring.served();
        if (observer?.admits(bytes) === false) return;
        namingRequest(bytes, client, () => connection?.write(bytes));
        settled();
      }),
    ended: () => inOrder(() => connection?.end()),
    failed: () => inOrder(() => connection?.reset()),
  };
}

/** A connection that the server opens, such as that of a replica to its primary. */
export function dial({ host, drive }: Wiring, to: Endpoint, connection: ServerConnection): Peer {
  let socket: StreamSocket;
  try {
    socket = host.sockets.connect(to);
  } catch {
    // There is no route to that address.
    connection.reset();
    return { received() {}, closed() {} };
  }
  socket.handler = {
    received: (bytes) => drive(() => connection.write(bytes)),
    ended: () => drive(() => connection.end()),
    failed: () => drive(() => connection.reset()),
  };
  return peerOf(socket);
}

const peerOf = (socket: StreamSocket): Peer => ({
  received(bytes) {
    if (!socket.isBroken) socket.write(bytes);
  },
  closed: () => socket.close(),
});

/** Each input waits for a processing time before the server gets it. */
function createQueue({ host, dialect, drive }: Wiring, client: string): (task: () => void) => void {
  const tasks: (() => void)[] = [];
  const serveLater = () => {
    host.clock.after(processingTimeUs(host, dialect, `service time for ${client}`) / 1000, () => {
      for (const task of tasks.splice(0)) drive(task);
    });
  };
  return (task) => {
    if (tasks.push(task) === 1) serveLater();
  };
}

/** The lengths in a command of Redis, and the start of a simple query of Postgres. */
const framing = /^(?:[*$]\d+\r|Q[\s\S]{4})/gm;

/** Adds to an error what the server was asked. The bytes are not decoded, because the run may not be recorded. */
function namingRequest(bytes: Uint8Array, client: string, task: () => void): void {
  try {
    task();
  } catch (error) {
    if (!(error instanceof DatabaseError) || error instanceof DatabaseLimit) throw error;
    const words =
      Buffer.from(bytes)
        .toString('latin1')
        .replace(framing, '')
        .match(/[ -~]{3,}/g) ?? [];
    const request = words.join(' ').replace(/\s+/g, ' ').slice(0, 200);
    throw new DatabaseError(`after ${client} sent "${request}", ${error.message}`, error.hint);
  }
}
