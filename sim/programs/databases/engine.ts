/** What runs a database. The rest of this folder knows servers only through these interfaces. */
import type { DatabaseSpec } from '../../engine/scenario/machines/spec.ts';
import type { Endpoint } from '../../engine/world/sockets/api.ts';

export interface DatabaseEngine {
  /** The server and its version: `Postgres 15.14`. */
  readonly title: string;
  /** The path of the server's program, if it is an installed one. */
  readonly command?: string;
  /** The files of a server that has never run. */
  emptyImage(spec: DatabaseSpec): Image;
  /** Gives a database its own copy of an image. */
  instantiate(image: Image, spec: DatabaseSpec): Instance;
}

/** Files by relative path; null is a folder, and comes before what it contains. */
export type Image = ReadonlyMap<string, Uint8Array | null>;

/** The data of one database in one run. It outlives the servers that use it, one at a time. */
export interface Instance {
  /** The server does nothing until `advance` is called. */
  start(environment: ServerEnvironment): Server;
  /**
   * Drops writes that were not synced. No server may be running.
   * @param below draws an integer from 0 up to the limit, exclusive
   * @returns how many writes were lost
   */
  losePower(below: (limit: number) => number, monotonicUs: number): number;
  /** Goes back to the image. No server may be running. */
  wipe(): void;
  /** The files as they are now. No server may be running. */
  snapshot(): Image;
  /** Kills the server, if one is running. The instance cannot be used afterwards. */
  release(): void;
}

/**
 * What takes a server time: a part of a client's statement, a sync of its disk, and the rest of a commit that replication can already
 * send. Only that last one is called `committing`.
 */
export type Activity = 'executing' | 'syncing' | 'committing';

/** Where skerry's own queries come from. They take no time. */
export const directAddress = '127.0.0.1';

/**
 * What a server does beyond what its replies show. The words are a key or a command, as Latin-1; those of a command may be cut short.
 * `scriptWrites` belongs to the last `scriptBegins`, which is a client's command that may run scripts.
 */
export interface ServerNote {
  readonly kind: 'expired' | 'evicted' | 'scriptBegins' | 'scriptWrites';
  readonly words: readonly string[];
}

/** All that a server knows of the world. */
export interface ServerEnvironment {
  /** Determines the server's random bytes. */
  readonly seed: number;
  /** IPv4 addresses, by name. */
  readonly addresses: Readonly<Record<string, string>>;
  /** How much real time the server may compute without a break. */
  readonly turnMsMax: number;
  monotonicUs(): number;
  wallUs(): number;
  /** Picks one of several processes that can run. */
  choose(count: number): number;
  /** How long a process is busy with an activity, while others may run. */
  durationUs(activity: Activity): number;
  /** The server opens a connection. */
  dial(to: Endpoint, connection: ServerConnection): Peer;
  /** The server has ended after `shutDown`. */
  stopped(): void;
  /** Is called before the replies that follow a note, and must not call the server. The server behaves the same if this is absent. */
  readonly noted?: ((note: ServerNote) => void) | undefined;
}

/**
 * A server as a synchronous function of bytes and time. Each method, including those of its connections, lets it run until it can only
 * wait, then calls the peers, and may throw a `DatabaseError`. Peers may call the server again.
 */
export interface Server {
  /** When the server wants `advance` to be called, by the monotonic clock; Infinity for never. */
  readonly deadlineUs: number;
  /** Does what is due by now. */
  advance(): void;
  /** Undefined if the server does not listen. */
  accept(from: Endpoint, peer: Peer): ServerConnection | undefined;
  /** Begins a graceful shutdown. */
  shutDown(): void;
  /** Like `kill -9` of all its processes. No peer is called afterwards. */
  kill(): void;
}

/** The server's side of a connection. Its methods do nothing once the server has closed it. */
export interface ServerConnection {
  write(bytes: Uint8Array): void;
  /** The peer sends nothing more. */
  end(): void;
  /** The peer is gone. */
  reset(): void;
}

/** The other side of a connection. */
export interface Peer {
  received(bytes: Buffer): void;
  closed(): void;
  /** The server has begun, or ceased, to spend time on a request of this peer. A wait for a lock does not count. */
  busy?(isBusy: boolean): void;
}

/** A database cannot be simulated any further. The message is meant for the user. */
export class DatabaseError extends Error {
  override readonly name = 'DatabaseError';
  /** What the user can do about the error. */
  readonly hint: string | undefined;
  constructor(message: string, hint?: string) {
    super(message);
    this.hint = hint;
  }
}

/** A server is asked for something that is not simulated. The run ends as unsupported. */
export class DatabaseLimit extends DatabaseError {
  /** What is not supported, worded to follow "needs": `pg_sleep with engine: embedded`. */
  readonly capability: string;
  constructor(capability: string, instead: string, message = `${capability} is not supported`) {
    super(message, instead);
    this.capability = capability;
  }
}

/** An embedded engine is asked for something that it is known to get wrong. */
export class EmbeddedLimit extends DatabaseLimit {
  /** @param what the unsupported feature, worded to follow "needs" */
  constructor(
    what: string,
    instead = "use the real server, in skerry's container or with SKERRY_ENGINE=installed",
  ) {
    super(`${what} with engine: embedded`, instead, `${what} is not supported with engine: embedded`);
  }
}
