/**
 * `skerry/host` defines the interface that you write protocols against. The simulator and `skerry/node` both implement it and are
 * tested with the same suite, so a protocol runs unmodified on either.
 *
 * A protocol must get files and messages only from its `Host`. It must not keep state in module-level variables, because many
 * machines and many runs share one process.
 *
 * In a simulation, the global timers, `Date`, `performance.now` and `Math.random` belong to the machine that calls them, so a
 * library that uses them runs unedited.
 *
 * @module skerry/host
 */
import type { Fact, FactTable, Reportable } from './building-blocks/fact.ts';
import type { Shape } from './building-blocks/shape.ts';

export type { Message } from './building-blocks/message.ts';
/** Builds the request validators, called shapes, that you pass to `Host.accept`. */
export * as shape from './building-blocks/shape.ts';
export type { Shape };

/** The name of a machine, unique within a run: `n1`, `n2` … for servers, `c1`, `c2` … for clients. */
export type HostId = string;

/**
 * Describes a protocol's messages. Each key is a kind of message, and its value is a function type from the request to the reply.
 * Use `void` as the reply type for one-way messages.
 *
 * @example
 * type PingWire = {
 *   ping(request: { round: number }): { round: number };
 *   goodbye(request: null): void;
 * };
 */
export type Wire = Record<string, (request: never) => unknown>;
/** The request type for messages of kind `K`. */
export type RequestOf<W extends Wire, K extends keyof W> = Parameters<W[K]>[0];
/** The reply type for calls of kind `K`. */
export type ReplyOf<W extends Wire, K extends keyof W> = Awaited<ReturnType<W[K]>>;

/** Maps each kind of message to the shape that its requests must match. */
export type Shapes<W extends Wire> = { readonly [K in keyof W & string]?: Shape<RequestOf<W, K>> };

/**
 * The code that a machine runs. It is called on every boot, with empty memory and the disk as it was left.
 *
 * A program can return immediately or keep running for as long as the machine is up. Either way, its handlers and timers stay
 * active.
 */
export type Program<W extends Wire = Wire> = (host: Host<W>) => void | Promise<void>;

/** A program with any `Wire` type. Use it in code that boots programs but does not send them messages. */
// biome-ignore lint/suspicious/noExplicitAny: a Program<W> takes its own Host<W>, and callers cannot name W.
export type AnyProgram = Program<any>;

/**
 * Gives a protocol access to the outside world: messages, time, randomness and files.
 *
 * After a crash, the old program's code may keep running briefly, but it has no effect. Its messages never leave the machine, its
 * timers do not fire, and its pending promises never settle.
 *
 * @example
 * type StoreWire = {
 *   get(request: { key: string }): { value: string | null };
 *   put(request: { key: string; value: string }): null;
 * };
 *
 * function server(host: Host<StoreWire>) {
 *   const values = new Map<string, string>();
 *   host.on('get', ({ key }) => ({ value: values.get(key) ?? null }));
 *   host.on('put', ({ key, value }) => {
 *     values.set(key, value);
 *     return null;
 *   });
 * }
 */
export interface Host<W extends Wire = Wire> {
  readonly id: HostId;
  /** All servers of the run, in the same order on every machine. Includes this machine if it is a server. */
  readonly peers: readonly HostId[];
  readonly clock: Clock;
  readonly disk: Disk;
  readonly random: Random;

  /**
   * Sends a one-way message, without waiting for a reply. The message may be lost, duplicated, delayed or reordered. A machine
   * can send messages to itself.
   *
   * If the outbox is full or no machine is named `to`, the message is discarded and counted as dropped.
   *
   * @example
   * for (const peer of host.peers) host.send(peer, 'heartbeat', { term });
   *
   * @throws TypeError if `request` is not a valid `Message`. The error names the offending property.
   */
  send<K extends keyof W & string>(to: HostId, kind: K, request: RequestOf<W, K>): void;

  /**
   * Sends a request and resolves with the reply, or with `null` if the handler returns nothing.
   *
   * The request may be delivered more than once, even while the handler is still processing the first copy. The call uses the
   * first reply.
   *
   * @example
   * try {
   *   await host.call('n1', 'put', { key: 'x', value: '1' }, { timeoutMs: 500 });
   * } catch (error) {
   *   if (isRefused(error)) return 'not written';
   *   if (isTimedOut(error)) return 'perhaps written: read it to find out';
   *   throw error;
   * }
   *
   * @throws Refused if the request had no effect because it never left this machine, `to` has no handler for it, or the handler
   *   refused it.
   * @throws TimedOut if the outcome is unknown because of a timeout, a lost connection, a crash or an error in the handler.
   * @throws TypeError if `request` is not a valid `Message`.
   */
  call<K extends keyof W & string>(
    to: HostId,
    kind: K,
    request: RequestOf<W, K>,
    options: CallOptions,
  ): Promise<ReplyOf<W, K>>;

  /**
   * Registers the handler for one kind of message. Until you register it, calls of that kind are refused and one-way messages are
   * dropped, so your program can recover its state from disk first.
   *
   * If the handler throws, the caller sees one of two errors:
   *
   * - `Refused`, if the handler itself threw `Refused`. Throw it only if the request had no effect.
   * - `TimedOut`, for any other error. This includes an uncaught `Refused` from a call that the handler made, because the handler
   *   may already have changed something.
   *
   * Errors other than `Refused` and `TimedOut` are also reported as uncaught errors in the program. So is any error thrown while
   * handling a one-way message.
   *
   * @example
   * host.on('withdraw', async ({ amount }, from) => {
   *   if (amount > balance) throw new Refused(`${from} asked for more than there is`);
   *   balance -= amount;
   *   await save(balance);
   *   return { balance };
   * });
   *
   * @throws Error if this kind of message already has a handler.
   */
  on<K extends keyof W & string>(
    kind: K,
    handler: (request: RequestOf<W, K>, from: HostId) => ReplyOf<W, K> | Promise<ReplyOf<W, K>>,
  ): void;

  /**
   * Declares the shapes that incoming requests must match. Other requests are refused before they reach a handler, so the handler
   * can rely on the request's type no matter who sent it.
   *
   * A kind without a shape accepts any message. If programs other than your own can reach the machine, declare a shape for every
   * kind.
   *
   * In a simulation, every machine runs your code, so a request that does not match is also reported as an uncaught error.
   *
   * @example
   * host.accept({
   *   get: shape.object({ key: shape.text }),
   *   put: shape.object({ key: shape.text, value: shape.text }),
   * });
   */
  accept(shapes: Shapes<W>): void;

  /**
   * Registers a task to run during a graceful shutdown. Tasks run one at a time, in reverse order of registration. They do not
   * run if the machine crashes.
   */
  onStop(task: () => void | Promise<void>): void;

  /**
   * Returns a host for a protocol nested inside this one. Its messages, files, random labels and log events are prefixed with
   * `name/`, and its exposed state appears under `name`.
   *
   * @example
   * const locks = host.mount<LockWire>('locks');
   * locks.on('acquire', acquire); // other hosts reach it through their own mount('locks')
   *
   * @param name The prefix, which can contain letters, digits, `.`, `_` and `-`.
   */
  mount<V extends Wire>(name: string): Host<V>;

  /**
   * Exposes state to invariants, reports and operators. Calling `expose` again replaces the previous view.
   *
   * `view` is called after every event on this machine, and once more if a crash interrupts an event, so it must be cheap and
   * free of side effects. It can return live data structures instead of copies, because the result is not kept until the next
   * event. It cannot use the global timers, `Date.now` or `Math.random`.
   *
   * HTML reports show `role`, `term` and other short values. To show more, include a `sketch` function that returns a `Sketch`.
   * It is called only in recorded runs.
   *
   * @example
   * host.expose(() => ({ role, term, commitIndex }));
   */
  expose(view: () => object): void;

  /**
   * Tells the checks of a contract what this machine has done, or what state it is in. On a real machine, it does nothing.
   *
   * For a fact that keeps changing, pass a function. It is called after every event until the program ends, under the same rules as
   * the view of `expose`, and may return `undefined` while there is nothing to report.
   *
   * A fact that does not have its type fails the run, like an uncaught error.
   *
   * @example
   * host.report(sagaContract, { type: 'done', saga, step: 2 });
   * host.report(cacheContract, () => ({ type: 'caches', entries }));
   *
   * @param contract One of those in `skerry/contracts`.
   */
  report<const F extends Fact>(contract: FactTable<F>, fact: Reportable<F>): void;

  /**
   * Lets you make rare but legal behaviour common in tests, like FoundationDB's `BUGGIFY`. It occasionally returns `true` in
   * simulations that enable it, and always returns `false` on a real machine. Each label is active in only some runs.
   *
   * @example
   * const batchMax = host.buggify('tiny batches') ? 1 : 100;
   */
  buggify(label: string): boolean;

  /**
   * Logs a protocol event. The event appears in reports, and scenarios can use it to trigger faults. Use a short, constant phrase
   * for `event`, and put anything that varies in `detail`.
   *
   * @example
   * host.log('leader elected', { term });
   */
  log(event: string, detail?: object): void;
}

/** Controls when `Host.call` stops waiting for a reply. The request may still take effect afterwards. */
export interface CallOptions {
  /** The time in milliseconds after which the call rejects with `TimedOut`. Must be greater than 0. */
  readonly timeoutMs: number;
  /** Aborting this signal rejects the call with `TimedOut`. */
  readonly signal?: AbortSignal;
}

/**
 * The resolution of all clocks and timers, in milliseconds. Add it to a delay if the timer must fire strictly after a given time.
 *
 * @example
 * import { type Clock, clockResolutionMs } from 'skerry/host';
 *
 * export const whenExpired = (clock: Clock, ttlMs: number, task: () => void) =>
 *   clock.after(ttlMs + clockResolutionMs, task);
 */
export const clockResolutionMs = 0.001;

/**
 * A machine's clocks and timers. All times are in milliseconds and can be fractional. In a simulation, `Date.now`,
 * `performance.now` and `setTimeout` use this clock, too.
 */
export interface Clock {
  /** Returns the wall-clock time since the Unix epoch. This clock can be wrong, drift, or jump forwards and backwards. */
  now(): number;
  /**
   * Returns the monotonic time since the program booted. It never goes backwards, but it can drift. Use it for timeouts and
   * leases.
   *
   * This clock resets on every boot, so you cannot compare it with a time recovered from disk or sent by another machine. A
   * server that recovers a lease from disk must assume that the lease's full duration remains.
   */
  elapsed(): number;
  /**
   * Returns bounds on the true wall-clock time, as in TrueTime (Corbett et al., *Spanner*, OSDI 2012, §3). The bounds are only as
   * reliable as the machine's clock synchronization, so a protocol that depends on them should document that assumption.
   */
  interval(): ClockInterval;
  /** Resolves after `ms` of `elapsed` time. Rejects with the signal's reason if it is aborted first. */
  sleep(ms: number, options?: { signal?: AbortSignal }): Promise<void>;
  /** Runs `task` after `ms` of `elapsed` time unless the timer is cancelled first. */
  after(ms: number, task: () => void): Timer;
}

/** The earliest and latest possible wall-clock times, in milliseconds since the Unix epoch. */
export interface ClockInterval {
  readonly earliest: number;
  readonly latest: number;
}

/** A task scheduled with `Clock.after`. Timers do not survive a crash. */
export interface Timer {
  /** Cancels the timer. Does nothing if it has already fired. */
  cancel(): void;
}

/**
 * Reads and writes this machine's files. File names can contain letters, digits, `.`, `_`, `-` and `/`.
 *
 * File contents are not durable until `sync` resolves, and creating, renaming or removing a file is not durable until `syncNames`
 * resolves. A crash can lose any part of the unsynced changes. Operations on the same file take effect in the order in which you
 * call them.
 *
 * Every method can reject with `DiskError`. An uncaught `DiskError` crashes the program, unless its code is `missing`. The
 * simulator then reboots it. For real machines, see `onUncaught` in `skerry/node`.
 *
 * @example
 * await host.disk.write('vote.new', 0, bytes);
 * await host.disk.sync('vote.new');
 * await host.disk.rename('vote.new', 'vote');
 * await host.disk.syncNames(); // durable from here on
 */
export interface Disk {
  /**
   * Reads up to `length` bytes, starting at `offset`. The result is shorter if the file ends first, and empty if `offset` is past
   * the end or the file does not exist.
   */
  read(file: string, offset: number, length: number): Promise<Uint8Array>;
  /** Resolves with the file's size in bytes, or 0 if the file does not exist. */
  size(file: string): Promise<number>;
  /** Writes a copy of `bytes` at `offset`. Creates the file if necessary, and fills a gap with zeros. */
  write(file: string, offset: number, bytes: Uint8Array): Promise<void>;
  /** Truncates the file to `length` bytes, or extends it with zeros. Creates the file if necessary. */
  truncate(file: string, length: number): Promise<void>;
  /** Makes the content of the file durable. */
  sync(file: string): Promise<void>;
  /** Renames a file. If `to` already exists, it is replaced atomically. */
  rename(from: string, to: string): Promise<void>;
  /** Removes a file. Does nothing if the file does not exist. */
  remove(file: string): Promise<void>;
  /** Resolves with the names of all files, sorted by UTF-16 code unit. */
  list(): Promise<string[]>;
  /** Makes all earlier creations, renames and removals durable. */
  syncNames(): Promise<void>;
}

/**
 * A probability written as a ratio of two integers. For example, `[1, 20]` is 5%. Unlike floating-point numbers, integers lead to
 * the same decisions everywhere.
 */
export type Ratio = readonly [hits: number, outOf: number];

/**
 * Generates random numbers. In a simulation, they are determined by the run's seed.
 *
 * Each method takes a constant label that says what the number is for, such as `'election timeout'`. Every label has its own
 * sequence, so adding a new use of randomness does not affect existing ones.
 */
export interface Random {
  /** Returns an integer from 0 to `limit - 1`. `limit` must be between 1 and 2^32. */
  below(limit: number, label: string): number;
  /** Returns `true` with the given probability. */
  chance(odds: Ratio, label: string): boolean;
}

/** Why a file operation failed. `DiskError` explains each code. */
export type DiskErrorCode = 'missing' | 'io' | 'full' | 'corrupt';

const refusedBrand = Symbol.for('skerry.Refused');
const timedOutBrand = Symbol.for('skerry.TimedOut');
const diskErrorBrand = Symbol.for('skerry.DiskError');

/**
 * A definite failure: the request had no effect and never will.
 *
 * @example
 * import { type Host, Refused } from 'skerry/host';
 *
 * export function shop(host: Host<{ buy(request: null): null }>) {
 *   let left = 5;
 *   host.on('buy', () => {
 *     if (left === 0) throw new Refused('sold out');
 *     left -= 1;
 *     return null;
 *   });
 * }
 */
export class Refused extends Error {
  override readonly name = 'Refused';
  constructor(message = 'refused') {
    super(message);
  }
  static {
    Object.defineProperty(Refused.prototype, refusedBrand, { value: true });
  }
}

/**
 * An indefinite failure: the request may already have taken effect, may take effect later, or may never take effect.
 *
 * @example
 * import { type Clock, isTimedOut, TimedOut } from 'skerry/host';
 *
 * export async function within<T>(ms: number, clock: Clock, task: Promise<T>): Promise<T | 'outcome unknown'> {
 *   const end = clock.sleep(ms).then(() => Promise.reject(new TimedOut()));
 *   return Promise.race([task, end]).catch((error) => {
 *     if (isTimedOut(error)) return 'outcome unknown';
 *     throw error;
 *   });
 * }
 */
export class TimedOut extends Error {
  override readonly name = 'TimedOut';
  constructor(message = 'timed out') {
    super(message);
  }
  static {
    Object.defineProperty(TimedOut.prototype, timedOutBrand, { value: true });
  }
}

/**
 * Thrown when a file operation fails. `code` gives the reason:
 *
 * - `missing`: The file to rename does not exist. This is a bug in the program.
 * - `io`: The device failed, and any part of a write may have been applied. After a failed `sync`, data can be lost even though
 *   reads still return it. Calling `sync` again does not help, so you must rewrite the data.
 * - `full`: The disk is full. The part that fitted may have been written.
 * - `corrupt`: Code that read the stored data found it damaged.
 *
 * @example
 * import { type Disk, DiskError, isDiskError } from 'skerry/host';
 *
 * export async function readFlag(disk: Disk): Promise<boolean | undefined> {
 *   try {
 *     const [byte] = await disk.read('flag', 0, 1);
 *     if (byte !== undefined && byte > 1) throw new DiskError('corrupt', `flag is ${byte}`);
 *     return byte === 1;
 *   } catch (error) {
 *     if (isDiskError(error) && error.code === 'corrupt') return undefined;
 *     throw error;
 *   }
 * }
 */
export class DiskError extends Error {
  override readonly name: string = 'DiskError';
  readonly code: DiskErrorCode;
  constructor(code: DiskErrorCode, message: string) {
    super(message);
    this.code = code;
  }
  static {
    Object.defineProperty(DiskError.prototype, diskErrorBrand, { value: true });
  }
}

// Brands instead of `instanceof`: errors must be recognized across copies of this module and across realms.
const isBranded = (error: unknown, brand: symbol): boolean =>
  typeof error === 'object' && error !== null && (error as Record<symbol, unknown>)[brand] === true;

/**
 * Checks whether an error is `Refused`, meaning that the request had no effect. Unlike `instanceof`, this works across realms and
 * copies of skerry.
 *
 * @example
 * import { isRefused } from 'skerry/host';
 *
 * // Only a refused payment is safe to repeat: after any other error, it may have been made.
 * export const payOnce = (pay: () => Promise<void>) =>
 *   pay().catch((error) => (isRefused(error) ? pay() : Promise.reject(error)));
 */
export const isRefused = (error: unknown): error is Refused => isBranded(error, refusedBrand);
/**
 * Checks whether an error is `TimedOut`, meaning that the outcome is unknown. Unlike `instanceof`, this works across realms and
 * copies of skerry.
 */
export const isTimedOut = (error: unknown): error is TimedOut => isBranded(error, timedOutBrand);
/** Checks whether an error is a `DiskError`. Unlike `instanceof`, this works across realms and copies of skerry. */
export const isDiskError = (error: unknown): error is DiskError => isBranded(error, diskErrorBrand);

/**
 * Checks whether an error is `Refused` or `TimedOut`, the two expected ways for a call to fail. Any other error indicates a bug,
 * so you should rethrow it.
 *
 * @example
 * import { isCallError } from 'skerry/host';
 *
 * // A voter that cannot be reached has not voted.
 * export const isGranted = (vote: Promise<boolean>) =>
 *   vote.catch((error) => (isCallError(error) ? false : Promise.reject(error)));
 */
export const isCallError = (error: unknown): error is Refused | TimedOut =>
  isRefused(error) || isTimedOut(error);

/** Describes how an HTML report draws a machine. See `Host.expose`. */
export interface Sketch {
  /** The values that the machine stores, by key. Only the first few are shown. */
  readonly data?: { readonly [key: string]: unknown };
  /**
   * The tail of a replicated log. `first` is the log index of `entries[0]`, and `committed` is the index of the last committed
   * entry.
   */
  readonly log?: {
    readonly first: number;
    readonly committed: number;
    readonly entries: readonly { readonly term: number; readonly text: string }[];
  };
  /**
   * The machine's most important timer, such as its election timer. `leftMs` is the remaining time, and `ofMs` is the full
   * duration.
   */
  readonly timer?: { readonly leftMs: number; readonly ofMs: number };
  /** The tally of the machine's own election: who may vote, and whose answers it has received. `null` when there is none to show. */
  readonly votes?: {
    readonly voters: readonly HostId[];
    readonly granted: readonly HostId[];
    readonly refused: readonly HostId[];
  } | null;
  /** A hash ring. `arcs` lists the owners of equally sized arcs, and `keys` gives each key's position from 0 to 1. */
  readonly ring?: { readonly arcs: readonly HostId[]; readonly keys: { readonly [key: string]: number } };
}
