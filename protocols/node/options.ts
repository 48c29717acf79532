/** The options of a host on a real machine. */
import type { HostId } from '../host.ts';
import type { Carrier } from './carried.ts';
import type { TlsOptions, TransportLimits } from './transport.ts';

/** Bounds on the memory, connections and time that a host on a real machine spends on its peers. */
export interface NodeHostLimits extends TransportLimits {
  /** How long a graceful shutdown waits for queued messages to be sent. */
  readonly flushMsMax: number;
}

export const nodeHostLimits: NodeHostLimits = {
  frameBytesMax: 64 * 1024 * 1024,
  outboxFramesMax: 16_384,
  outboxBytesMax: 64 * 1024 * 1024,
  connectMsMax: 2000,
  backoffMsMin: 20,
  backoffMsMax: 1000,
  connectionsMax: 1024,
  connectionsPerPeerMax: 16,
  silenceMsMax: 300_000,
  heldBytesMax: 256 * 1024 * 1024,
  flushMsMax: 2000,
};

/** Where an uncaught error comes from. */
export type UncaughtDuring = 'program' | 'handler' | 'timer' | 'stop';

export const clockErrorMsDefault = 500;

/** What `nodeHost` needs: the name of this host, the addresses of the servers, and a folder for its files. */
export interface NodeHostOptions {
  readonly id: HostId;
  /**
   * Where to listen; port 0 lets the system choose. A client does not need to listen: replies arrive over the
   * connections that it opens.
   */
  readonly listen?: { readonly host?: string; readonly port: number };
  /** The addresses (`host:port`) of all servers. */
  readonly peers: Readonly<Record<HostId, string>>;
  /**
   * The value of `host.peers`, which must be the same on all hosts. Default: the keys of `peers`, with n2 before n10.
   */
  readonly peerIds?: readonly HostId[];
  /** Holds the files of this host; created if it does not exist. */
  readonly folder: string;
  readonly limits?: Partial<NodeHostLimits>;
  /**
   * How far the wall clock of this machine may be wrong, in milliseconds: half the width of `clock.interval()`.
   * Default: 500, which a machine with NTP easily keeps. Use less if you monitor the clock (`chronyc tracking`).
   */
  readonly clockErrorMs?: number;
  /**
   * Receives every uncaught error, except a `Refused` or `TimedOut` in the handler of a call, which goes to the caller.
   *
   * The host keeps running, unless the error is a `DiskError` other than `missing`: then it stops as in a crash, and
   * you should boot a new one.
   *
   * Default: prints the error. If it ended the program, the exit code of the process becomes 1; after a `DiskError` the
   * process exits.
   */
  readonly onUncaught?: (error: unknown, during: UncaughtDuring) => void;
  /**
   * A secret that all machines share, of at least 16 characters. They prove to each other that they know it before they
   * exchange anything else, and it is never sent.
   */
  readonly secret?: string;
  /** Encrypts all connections. */
  readonly tls?: TlsOptions;
  /** Replaces sockets. The addresses in `peers` are then ignored, as are `listen`, `secret` and `tls`. */
  readonly carrier?: Carrier;
  /** Called when a server cannot be reached for a reason that will last, such as another secret or an invalid certificate. */
  readonly onPeerFailed?: (peer: HostId, reason: string) => void;
  /** Receives what the program passes to `host.log`. */
  readonly onLog?: (event: string, detail: object | undefined) => void;
}

/** What a host on a real machine has sent, received and rejected since it was created. */
export interface NodeHostCounters {
  /** Messages and replies handed to the network. */
  readonly sent: number;
  /** Messages passed to a handler. */
  readonly delivered: number;
  /** Messages and replies that were never sent: the outbox was full, or the host could not be reached. */
  readonly dropped: number;
  /** Messages without a handler. */
  readonly unknown: number;
  /** Requests that did not have the shape that the program has declared. */
  readonly rejected: number;
  /** Connections closed because the other end violated the protocol or was looking for a different host. */
  readonly malformed: number;
}
