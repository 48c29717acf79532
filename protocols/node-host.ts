/**
 * `skerry/node` runs protocols on real sockets, timers and files. A protocol that runs in the simulator runs here unmodified.
 *
 * By default, connections are neither authenticated nor encrypted, and a host trusts whatever name a peer claims. On an untrusted
 * network, use the `secret` and `tls` options.
 *
 * @module skerry/node
 */

import { copyMessage, invalidReply, MessageFreezer } from './building-blocks/message.ts';
import {
  type CallOptions,
  type Clock,
  type Host,
  type HostId,
  isCallError,
  isDiskError,
  type Program,
  Refused,
  type ReplyOf,
  type RequestOf,
  type Shape,
  type Wire,
} from './host.ts';
import { Calls, Unhandled } from './node/calls.ts';
import { CarriedTransport, type HostTransport } from './node/carried.ts';
import { NodeClock } from './node/clock.ts';
import type { Channel } from './node/connection.ts';
import { diskUnder, NodeDisk } from './node/files.ts';
import { encodeFrame, type Frame } from './node/frames.ts';
import { secretLengthMin } from './node/handshake.ts';
import {
  clockErrorMsDefault,
  type NodeHostCounters,
  type NodeHostLimits,
  type NodeHostOptions,
  nodeHostLimits,
  type UncaughtDuring,
} from './node/options.ts';
import { systemRandom } from './node/random.ts';
import { Transport, type TransportEvents } from './node/transport.ts';

export type { Carrier } from './node/carried.ts';
export type {
  NodeHostCounters,
  NodeHostLimits,
  NodeHostOptions,
  UncaughtDuring,
} from './node/options.ts';
export type { TlsOptions } from './node/transport.ts';
export { defaultsOf } from './options.ts';
export type { NodeHost };

/**
 * Creates a host, opens its folder and, if you set `listen`, starts listening. The host refuses all calls until you start a
 * program with `run`.
 *
 * @example
 * import { defaultsOf, nodeHost } from 'skerry/node';
 * import { raft } from 'skerry/protocols/raft';
 *
 * const peers = { n1: '10.0.0.1:7000', n2: '10.0.0.2:7000', n3: '10.0.0.3:7000' };
 * const node = await nodeHost({ id: 'n1', listen: { port: 7000 }, peers, folder: './data' });
 * process.on('SIGTERM', () => node.stop());
 * await node.run(raft.roles.node.program(defaultsOf(raft.options)));
 *
 * @throws TypeError if an address in `peers` is invalid, the secret is too short, or the TLS certificate is missing.
 * @throws Error if the system reports that the port is in use or the folder cannot be created.
 */
export async function nodeHost(options: NodeHostOptions): Promise<NodeHost> {
  if (options.secret !== undefined && options.secret.length < secretLengthMin) {
    throw new TypeError(`a secret needs at least ${secretLengthMin} characters`);
  }
  const disk = await NodeDisk.open(options.folder);
  const node = new NodeHost(options, disk);
  if (options.listen !== undefined) {
    try {
      await node.listen(options.listen);
    } catch (error) {
      await node.kill();
      throw error;
    }
  }
  return node;
}

type Handler = (request: unknown, from: HostId) => unknown;
type Reply =
  | { readonly type: 'answer'; readonly value: unknown }
  | { readonly type: 'refused' | 'unhandled'; readonly reason: string }
  | { readonly type: 'failed' };
interface Handled {
  readonly reply: Reply;
  readonly holdsBytes: boolean;
}

/** Sorts names with a number at the end by that number: n2 before n10. */
function byName(left: HostId, right: HostId): number {
  const [, leftText = left, leftNumber = ''] = /^(.*?)(\d*)$/.exec(left) ?? [];
  const [, rightText = right, rightNumber = ''] = /^(.*?)(\d*)$/.exec(right) ?? [];
  if (leftText !== rightText) return leftText < rightText ? -1 : 1;
  return Number(leftNumber) - Number(rightNumber);
}

/** A host on this machine. Create it with `nodeHost`. */
class NodeHost {
  readonly id: HostId;
  readonly peers: readonly HostId[];
  readonly counters: NodeHostCounters;
  /** The port that the host is listening on, if any. */
  port: number | undefined;
  readonly #options: NodeHostOptions;
  readonly #limits: NodeHostLimits;
  readonly #count: { -readonly [K in keyof NodeHostCounters]: number };
  readonly #disk: NodeDisk;
  readonly #clock: NodeClock;
  readonly #calls: Calls;
  readonly #transport: HostTransport;
  readonly #freezer = new MessageFreezer();
  readonly #handlers = new Map<string, Handler>();
  /** What the program has declared about requests, by kind. */
  readonly #shapes = new Map<string, Shape<unknown>>();
  readonly #views = new Map<string, () => object>();
  readonly #stopTasks: (() => void | Promise<void>)[] = [];
  /** Messages to itself that are not delivered yet. They count towards the same limits as those to others. */
  readonly #loopback = { frames: 0, bytes: 0 };
  #alive = true;
  #running = false;
  #stopped: Promise<void> | undefined;
  #onKill: () => void = () => {};
  readonly #killed = new Promise<void>((resolve) => {
    this.#onKill = resolve;
  });

  /** Use `nodeHost`. */
  constructor(options: NodeHostOptions, disk: NodeDisk) {
    this.id = options.id;
    this.peers = Object.freeze([...(options.peerIds ?? Object.keys(options.peers).sort(byName))]);
    this.#options = options;
    this.#limits = { ...nodeHostLimits, ...options.limits };
    this.#count = { sent: 0, delivered: 0, dropped: 0, unknown: 0, rejected: 0, malformed: 0 };
    this.counters = this.#count;
    this.#disk = disk;
    const errorMs = options.clockErrorMs ?? clockErrorMsDefault;
    this.#clock = new NodeClock((error) => this.#uncaught(error, 'timer'), errorMs);
    this.#calls = new Calls(this.#clock);
    const events: TransportEvents = {
      received: (frame, connection) => this.#receive(frame, connection),
      sent: (call, connection) => this.#calls.sent(call, connection),
      unsent: (call, reason) => {
        this.#count.dropped += 1;
        if (call !== undefined) this.#calls.refuse(call, new Refused(reason));
      },
      closed: (connection, malformed) => {
        if (malformed) this.#count.malformed += 1;
        this.#calls.lost(connection);
      },
      failed: (peer, reason) => options.onPeerFailed?.(peer, reason),
    };
    this.#transport =
      options.carrier === undefined
        ? new Transport(options.id, options.peers, this.#limits, options, events)
        : new CarriedTransport(options.carrier, this.#limits, events);
    disk.onExhausted = () => this.#transport.shed();
  }

  async listen(address: { readonly host?: string; readonly port: number }): Promise<void> {
    this.port = await this.#transport.listen(address);
  }

  /**
   * Starts the program. The promise resolves when the program returns or throws, and any error is passed to `onUncaught`. If the
   * host is killed first, the promise never settles.
   *
   * @throws Error if a program has already been started on this host.
   */
  run<W extends Wire>(program: Program<W>): Promise<void> {
    if (this.#running)
      throw new Error(`${this.id} already runs a program; create another host for a second one`);
    this.#running = true;
    return this.#whileAlive(async () => {
      try {
        await program(this.#hostAt<W>(''));
      } catch (error) {
        this.#uncaught(error, 'program');
      }
    });
  }

  /**
   * Shuts the host down gracefully. It runs the tasks registered with `host.onStop`, sends queued messages, and closes its
   * sockets and files.
   */
  stop(): Promise<void> {
    this.#stopped ??= this.#stop();
    return this.#stopped;
  }

  /**
   * Stops the host as if it had crashed. The program has no further effect, and its pending promises never settle. Resolves when
   * the port and folder can be reused.
   */
  async kill(): Promise<void> {
    this.#disconnectProgram();
    this.#onKill();
    await Promise.all([this.#transport.destroy(), this.#disk.close()]);
  }

  /** Returns the program's exposed state. The state of each mounted protocol appears under its name. */
  view(): Record<string, unknown> {
    const view: Record<string, unknown> = {};
    for (const [prefix, expose] of this.#views) {
      if (prefix === '') Object.assign(view, expose());
      else view[prefix.slice(0, -1)] = expose();
    }
    return view;
  }

  async #stop(): Promise<void> {
    for (let task = this.#stopTasks.pop(); task !== undefined && this.#alive; task = this.#stopTasks.pop()) {
      try {
        await Promise.race([task(), this.#killed]);
      } catch (error) {
        this.#uncaught(error, 'stop');
      }
    }
    if (this.#alive) {
      this.#disconnectProgram();
      await this.#transport.flush(this.#limits.flushMsMax);
    }
    await this.kill();
  }

  #disconnectProgram(): void {
    this.#alive = false;
    this.#clock.stop();
    this.#calls.abandonAll();
  }

  #uncaught(error: unknown, during: UncaughtDuring): void {
    if (!this.#alive) return;
    const { onUncaught } = this.#options;
    const isFatal = isDiskError(error) && error.code !== 'missing';
    if (onUncaught === undefined) {
      console.error(`${this.id}: uncaught error (${during}):`, error);
      // The program may have acknowledged data that is not on disk, so it must not continue.
      if (isFatal) process.exit(1);
      if (during === 'program') process.exitCode = 1;
    } else onUncaught(error, during);
    if (isFatal) void this.kill();
  }

  /** Starts nothing on a dead host, and settles nothing once the host is dead. */
  #whileAlive<T>(work: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      if (!this.#alive) return;
      work().then(
        (value) => this.#alive && resolve(value),
        (error) => this.#alive && reject(error),
      );
    });
  }

  #send(to: HostId, kind: string, request: unknown): void {
    if (!this.#alive) return;
    this.#freezer.freeze(request);
    const { holdsBytes } = this.#freezer;
    const isQueued =
      to === this.id
        ? this.#sendToSelf('send', kind, request)
        : this.#transport.offer(to, encodeFrame({ type: 'send', kind, value: request }, holdsBytes));
    this.#tally(isQueued);
  }

  async #call(to: HostId, kind: string, request: unknown, options: CallOptions): Promise<unknown> {
    const { timeoutMs, signal } = options;
    if (!(timeoutMs > 0)) throw new RangeError(`timeoutMs is ${timeoutMs}; expected a positive number`);
    this.#freezer.freeze(request);
    const { holdsBytes } = this.#freezer;
    const { call, answer } = this.#calls.open(timeoutMs, signal, (given) =>
      this.#transport.withdraw(to, given),
    );
    if (signal?.aborted) return await answer;
    const isQueued =
      to === this.id
        ? this.#sendToSelf('call', kind, request, (reply) => this.#settle(call, reply))
        : this.#transport.offer(
            to,
            encodeFrame({ type: 'call', call, kind, value: request }, holdsBytes),
            call,
          );
    this.#tally(isQueued);
    if (!isQueued) {
      this.#calls.refuse(call, new Refused(`the outbox for ${to} is full, or there is no such host`));
    }
    return await answer;
  }

  #tally(isQueued: boolean): void {
    if (isQueued) this.#count.sent += 1;
    else this.#count.dropped += 1;
  }

  /** Delivers a message to this host itself, with the guarantees of the network. The freezer describes `request`. */
  #sendToSelf(role: 'send' | 'call', kind: string, request: unknown, done?: (reply: Reply) => void): boolean {
    const { bytes, holdsBytes } = this.#freezer;
    const { outboxFramesMax, outboxBytesMax } = this.#limits;
    const waiting = this.#loopback;
    if (waiting.frames >= outboxFramesMax || waiting.bytes + bytes > outboxBytesMax) return false;
    waiting.frames += 1;
    waiting.bytes += bytes;
    const delivered = holdsBytes ? copyMessage(request) : request;
    setImmediate(async () => {
      waiting.frames -= 1;
      waiting.bytes -= bytes;
      if (!this.#alive) return;
      const { reply, holdsBytes } = await this.#handle(role, kind, delivered, this.id);
      if (this.#alive) done?.(holdsBytes ? copyMessage(reply) : reply);
    });
    return true;
  }

  #receive(frame: Frame, connection: Channel): void {
    if (!this.#alive) return;
    switch (frame.type) {
      case 'send':
      case 'call':
        void this.#serve(frame, connection);
        return;
      case 'answer':
      case 'refused':
      case 'unhandled':
      case 'failed':
        this.#settle(frame.call, frame, connection);
        return;
      default:
        return; // part of the handshake
    }
  }

  /** Limits how many requests of one connection wait for their handlers. */
  async #serve(frame: Frame & { type: 'send' | 'call' }, connection: Channel): Promise<void> {
    if (connection.unanswered >= this.#limits.outboxFramesMax) {
      this.#count.dropped += 1;
      const reason = `${this.id} has too many unanswered requests from ${connection.peer}`;
      if (frame.type === 'call') {
        this.#transport.reply(connection, encodeFrame({ type: 'refused', call: frame.call, reason }));
      }
      return;
    }
    connection.unanswered += 1;
    if (frame.type === 'send') await this.#handle('send', frame.kind, frame.value, connection.peer);
    else await this.#answer(frame.call, frame.kind, frame.value, connection);
    connection.unanswered -= 1;
  }

  #settle(call: number, reply: Reply, connection?: Channel): void {
    if (reply.type === 'answer') this.#calls.resolve(call, reply.value, connection);
    else if (reply.type === 'refused') this.#calls.refuse(call, new Refused(reply.reason), connection);
    else if (reply.type === 'unhandled') this.#calls.refuse(call, new Unhandled(reply.reason), connection);
    else this.#calls.timeOut(call, 'the handler failed', connection);
  }

  async #handle(role: 'send' | 'call', kind: string, request: unknown, from: HostId): Promise<Handled> {
    const handler = this.#handlers.get(kind);
    if (handler === undefined) {
      this.#count.unknown += 1;
      const reason = `${this.id} has no handler for '${kind}'`;
      return { reply: { type: 'unhandled', reason }, holdsBytes: false };
    }
    const wrong = this.#shapes.get(kind)?.(request);
    if (wrong !== undefined) {
      this.#count.rejected += 1;
      return { reply: { type: 'refused', reason: `'${kind}': the request${wrong}` }, holdsBytes: false };
    }
    this.#count.delivered += 1;
    try {
      const value = (await handler(request, from)) ?? null;
      try {
        this.#freezer.freeze(value, 'reply');
      } catch (error) {
        throw invalidReply(kind, error);
      }
      return { reply: { type: 'answer', value }, holdsBytes: this.#freezer.holdsBytes };
    } catch (error) {
      if (role === 'call' && this.#calls.isOwnRefusal(error)) {
        return { reply: { type: 'refused', reason: error.message }, holdsBytes: false };
      }
      if (role === 'send' || !isCallError(error)) this.#uncaught(error, 'handler');
      return { reply: { type: 'failed' }, holdsBytes: false };
    }
  }

  async #answer(call: number, kind: string, request: unknown, connection: Channel): Promise<void> {
    const { reply, holdsBytes } = await this.#handle('call', kind, request, connection.peer);
    if (!this.#alive) return;
    const isQueued = this.#transport.reply(connection, encodeFrame({ ...reply, call }, holdsBytes));
    this.#tally(isQueued);
    // The reply is too long. Say so, or the caller would wait for its timeout.
    if (!isQueued) this.#transport.reply(connection, encodeFrame({ type: 'failed', call }));
  }

  #on(kind: string, handler: Handler): void {
    if (!this.#alive) return;
    if (this.#handlers.has(kind)) throw new Error(`${this.id} already has a handler for '${kind}'`);
    this.#handlers.set(kind, handler);
  }

  /** The `Host` of the program, or of a protocol that is mounted under `prefix`. */
  #hostAt<W extends Wire>(prefix: string): Host<W> {
    return {
      id: this.id,
      peers: this.peers,
      clock: this.#clock as Clock,
      disk: diskUnder(prefix, this.#disk, (work) => this.#whileAlive(work)),
      random: systemRandom,
      send: (to, kind, request) => this.#send(to, prefix + kind, request),
      call: <K extends keyof W & string>(
        to: HostId,
        kind: K,
        request: RequestOf<W, K>,
        options: CallOptions,
      ) => this.#whileAlive(() => this.#call(to, prefix + kind, request, options)) as Promise<ReplyOf<W, K>>,
      on: (kind, handler) => this.#on(prefix + kind, handler as Handler),
      accept: (shapes) => {
        for (const [kind, shape] of Object.entries<Shape<unknown> | undefined>(shapes)) {
          if (shape !== undefined) this.#shapes.set(prefix + kind, shape);
        }
      },
      onStop: (task) => {
        if (this.#alive) this.#stopTasks.push(task);
      },
      mount: <V extends Wire>(name: string) => {
        if (!/^[\w.-]+$/.test(name) || /^\.\.?$/.test(name)) {
          throw new TypeError(`mount('${name}'): expected a name of letters, digits and . _ -`);
        }
        return this.#hostAt<V>(`${prefix}${name}/`);
      },
      expose: (view) => {
        if (this.#alive) this.#views.set(prefix, view);
      },
      report() {},
      buggify: () => false,
      log: (event, detail) => {
        if (this.#alive) this.#options.onLog?.(prefix + event, detail);
      },
    };
  }
}
