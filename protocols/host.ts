/**
 * The contract that protocols are written against. The simulator and `node-host.ts` both implement it, and one test
 * suite (`test/contract`) runs against both, so that a protocol runs unmodified on either.
 *
 * A protocol takes time, randomness, files and messages from its `Host` and from nowhere else, and keeps no state in
 * module variables: many machines, and many runs, share one process.
 *
 * @module skerry/host
 */
import type { Shape } from './shape.ts';

export type { Message } from './message.ts';
/** Functions that make shapes, for `Host.accept`. */
export * as shape from './shape.ts';
export type { Shape };

/** The name of a machine, unique within a run: `n1`, `n2` … for servers, `c1`, `c2` … for clients. */
export type HostId = string;

/**
 * The messages of a protocol: for each kind of message a function type from the request to the reply. The reply is
 * `void` for messages that are only sent.
 *
 * @example
 * type PingWire = {
 *   ping(request: { round: number }): { round: number };
 *   goodbye(request: null): void;
 * };
 */
export type Wire = Record<string, (request: never) => unknown>;
/** What a message of kind `K` carries. */
export type RequestOf<W extends Wire, K extends keyof W> = Parameters<W[K]>[0];
/** What a call of kind `K` returns. */
export type ReplyOf<W extends Wire, K extends keyof W> = Awaited<ReturnType<W[K]>>;

/** The shapes of the requests of a protocol, by kind. */
export type Shapes<W extends Wire> = { readonly [K in keyof W & string]?: Shape<RequestOf<W, K>> };

/**
 * The code of a machine. It is called at every boot, with empty memory and the disk as it was left. It may return at once
 * or run for as long as the machine is up; its handlers and timers stay active either way.
 */
export type Program<W extends Wire = Wire> = (host: Host<W>) => void | Promise<void>;

/** A program of any wire, for code that boots programs but sends them no messages. */
// biome-ignore lint/suspicious/noExplicitAny: a Program<W> takes its own Host<W>, and callers cannot name W.
export type AnyProgram = Program<any>;

/**
 * Everything that a protocol can do to the outside world.
 *
 * After a crash the code of the old program may run on for a moment, but has no effect: nothing it sends leaves the
 * machine, its timers do not fire, and its pending promises never settle.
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
   * Sends a message without waiting for a reply. It may be lost, duplicated, delayed or reordered. It is dropped, and
   * the drop is counted, if the outbox is full or no machine is called `to`. A machine may send to itself.
   *
   * @example
   * for (const peer of host.peers) host.send(peer, 'heartbeat', { term });
   *
   * @throws TypeError `request` is not a `Message`; the error names the offending property
   */
  send<K extends keyof W & string>(to: HostId, kind: K, request: RequestOf<W, K>): void;

  /**
   * Sends a request and resolves to the reply, or to null if the handler returns nothing. The request may be delivered
   * more than once, even while the handler is still busy with the first copy; the first reply counts.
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
   * @throws Refused The request had no effect: it never left this machine, `to` has no handler for it, or the handler
   * refused it.
   * @throws TimedOut The outcome is unknown: no reply in time, a lost connection, a crash, or an error in the handler.
   * @throws TypeError `request` is not a `Message`
   */
  call<K extends keyof W & string>(
    to: HostId,
    kind: K,
    request: RequestOf<W, K>,
    options: CallOptions,
  ): Promise<ReplyOf<W, K>>;

  /**
   * Registers the handler for one kind of message. Until then calls of that kind are refused and other messages
   * dropped, so a program can first recover its state from disk.
   *
   * An error in the handler reaches the caller of a request as follows:
   * - A `Refused` that the handler throws itself arrives as `Refused`. Throw it only if the request had no effect.
   * - Any other error arrives as `TimedOut`. That includes a `Refused` from a call that the handler made and did not
   *   catch, because the handler may have done something before it.
   *
   * Errors other than `Refused` and `TimedOut` are also reported as uncaught errors of the program, as is every error
   * in the handler of a message that was only sent.
   *
   * @example
   * host.on('withdraw', async ({ amount }, from) => {
   *   if (amount > balance) throw new Refused(`${from} asked for more than there is`);
   *   balance -= amount;
   *   await save(balance);
   *   return { balance };
   * });
   *
   * @throws Error this kind has a handler already
   */
  on<K extends keyof W & string>(
    kind: K,
    handler: (request: RequestOf<W, K>, from: HostId) => ReplyOf<W, K> | Promise<ReplyOf<W, K>>,
  ): void;

  /**
   * Declares what requests look like. Those that do not fit are refused before a handler sees them, so that a handler may
   * rely on the type of its request regardless of the sender. Kinds without a shape accept any message: declare all of them on a machine
   * that others than your own programs can reach.
   *
   * In a simulation all machines run your program, so a request that does not fit is also reported as an uncaught error.
   *
   * @example
   * host.accept({
   *   get: shape.object({ key: shape.text }),
   *   put: shape.object({ key: shape.text, value: shape.text }),
   * });
   */
  accept(shapes: Shapes<W>): void;

  /**
   * Registers a task for a graceful shutdown. Tasks run one at a time, the last registered first; a crash runs none.
   */
  onStop(task: () => void | Promise<void>): void;

  /**
   * A host for a protocol that is part of this one. Its messages, files, random labels and log events are prefixed with
   * `name/`, and the state that it exposes appears under `name`.
   *
   * @example
   * const locks = host.mount<LockWire>('locks');
   * locks.on('acquire', acquire); // other hosts reach it through their own mount('locks')
   *
   * @param name letters, digits and `. _ -`
   */
  mount<V extends Wire>(name: string): Host<V>;

  /**
   * Publishes state for invariants, reports and operators. `view` is called after every event of this machine, and once more
   * if a crash interrupts one, so it must be cheap and free of side effects. It may return live data structures instead
   * of copies: the result is not kept until the next event. A second call replaces the view.
   *
   * Pages draw `role`, `term` and other short values. To have more drawn, include a function `sketch` that returns a `Sketch`. Only
   * runs that are recorded call it.
   *
   * @example
   * host.expose(() => ({ role, term, commitIndex }));
   */
  expose(view: () => object): void;

  /**
   * Makes rare but legal behaviour common in tests, after FoundationDB's `BUGGIFY`. Returns true now and then in
   * simulations that ask for it, and always false on a real machine. Each label is active in some of the runs only.
   *
   * @example
   * const batchMax = host.buggify('tiny batches') ? 1 : 100;
   */
  buggify(label: string): boolean;

  /**
   * Records an event of the protocol. Scenarios can inject faults when it happens, and reports tell it. The name is a
   * short constant phrase; everything that varies belongs in `detail`.
   *
   * @example
   * host.log('leader elected', { term });
   */
  log(event: string, detail?: object): void;
}

/** When a `Host.call` stops waiting for its reply. The request may still take effect afterwards. */
export interface CallOptions {
  /** Milliseconds after which the call rejects with `TimedOut`; greater than 0. */
  readonly timeoutMs: number;
  /** Aborting it rejects the call with `TimedOut`. */
  readonly signal?: AbortSignal;
}

/**
 * The resolution of all clocks and timers, in milliseconds. A timer that must fire after a time is set this much later.
 *
 * @example
 * import { type Clock, clockResolutionMs } from 'skerry/host';
 *
 * export const whenExpired = (clock: Clock, ttlMs: number, task: () => void) =>
 *   clock.after(ttlMs + clockResolutionMs, task);
 */
export const clockResolutionMs = 0.001;

/** Times are in milliseconds and may have a fraction. */
export interface Clock {
  /** Wall-clock time since 1970. It may be wrong, drift, and jump forwards or backwards. */
  now(): number;
  /**
   * Monotonic time since the program was booted. It never goes back, but may drift. Use it for timeouts and leases.
   *
   * It starts over with every boot, so a time that was stored on disk or sent by another machine means nothing here. A server
   * that recovers a lease from its disk must assume that all of it is left.
   */
  elapsed(): number;
  /**
   * Bounds on the true wall-clock time, as in TrueTime (Corbett et al., *Spanner*, OSDI 2012, §3). The bounds hold only
   * as far as the machine's clock synchronization does; a protocol that relies on them should say so.
   */
  interval(): ClockInterval;
  /** Resolves after `ms` of `elapsed` time. Rejects with the signal's reason if it is aborted first. */
  sleep(ms: number, options?: { signal?: AbortSignal }): Promise<void>;
  /** Runs `task` after `ms` of `elapsed` time unless the timer is cancelled first. */
  after(ms: number, task: () => void): Timer;
}

/** Two wall-clock times in milliseconds since 1970. */
export interface ClockInterval {
  readonly earliest: number;
  readonly latest: number;
}

/** A task that `Clock.after` has scheduled. It does not survive a crash. */
export interface Timer {
  /** Does nothing if the timer has fired. */
  cancel(): void;
}

/**
 * The files of this machine. Names consist of letters, digits and `. _ - /`.
 *
 * Nothing is durable until `sync` (content) or `syncNames` (creation, renaming, removal) resolves. A crash may lose any
 * part of what was not synced. Operations on one file take effect in the order of the calls.
 *
 * Every method may reject with `DiskError`. If the program does not catch it, the program ends as in a crash and is
 * booted again, unless the code is `missing`.
 *
 * @example
 * await host.disk.write('vote.new', 0, bytes);
 * await host.disk.sync('vote.new');
 * await host.disk.rename('vote.new', 'vote');
 * await host.disk.syncNames(); // durable from here on
 */
export interface Disk {
  /** Up to `length` bytes from `offset`: fewer at the end of the file, none beyond it or if the file does not exist. */
  read(file: string, offset: number, length: number): Promise<Uint8Array>;
  /** Length in bytes; 0 if the file does not exist. */
  size(file: string): Promise<number>;
  /** Writes a copy of `bytes` at `offset`. Creates the file if necessary, and fills a gap with zeros. */
  write(file: string, offset: number, bytes: Uint8Array): Promise<void>;
  /** Cuts the file to `length` bytes, or extends it with zeros. Creates the file if necessary. */
  truncate(file: string, length: number): Promise<void>;
  /** Makes the content of the file durable. */
  sync(file: string): Promise<void>;
  /** Replaces `to` atomically if it exists. */
  rename(from: string, to: string): Promise<void>;
  /** Does nothing if the file does not exist. */
  remove(file: string): Promise<void>;
  /** All file names, sorted by UTF-16 code unit. */
  list(): Promise<string[]>;
  /** Makes all earlier creations, renames and removals durable. */
  syncNames(): Promise<void>;
}

/**
 * A probability as a fraction of integers: `[1, 20]` is 5%. Floating-point numbers would not decide the same
 * everywhere.
 */
export type Ratio = readonly [hits: number, outOf: number];

/**
 * Random numbers that follow from the seed of the run. The label says what a number is for (`'election timeout'`) and
 * is constant: each label has its own sequence, so that a new use of randomness does not change the others.
 */
export interface Random {
  /** An integer from 0 to `limit - 1`; `limit` is 1 to 2^32. */
  below(limit: number, label: string): number;
  /** True with the given probability. */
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
 * An indefinite failure: the request may have taken effect, may still do so, or may never.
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
 * A file operation failed.
 * - `missing`: there is no file to rename, which is a bug in the program.
 * - `io`: the device failed. Any part of a write may have taken place. After a failed `sync`, data that reads still
 *   return may be lost; another `sync` does not help, only writing it again does.
 * - `full`: the disk is full. The part that fitted may have been written.
 * - `corrupt`: a reader found that stored data is damaged.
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
 * Whether an error is `Refused`: the request had no effect. Unlike `instanceof`, it works across realms and copies of skerry.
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
 * Whether an error is `TimedOut`: the outcome is unknown. Unlike `instanceof`, it works across realms and copies of
 * skerry.
 */
export const isTimedOut = (error: unknown): error is TimedOut => isBranded(error, timedOutBrand);
/** Whether an error is a `DiskError`. Unlike `instanceof`, it works across realms and copies of skerry. */
export const isDiskError = (error: unknown): error is DiskError => isBranded(error, diskErrorBrand);

/** Whether a call failed in one of the two expected ways. Rethrow everything else: it is a bug. */
export const isCallError = (error: unknown): error is Refused | TimedOut =>
  isRefused(error) || isTimedOut(error);

/** What a page draws of a machine; see `Host.expose`. */
export interface Sketch {
  /** The values that it stores, by key. The first few are shown. */
  readonly data?: { readonly [key: string]: unknown };
  /** The end of a replicated log. `first` is the index of the first of `entries`, `committed` that of the last committed entry. */
  readonly log?: {
    readonly first: number;
    readonly committed: number;
    readonly entries: readonly { readonly term: number; readonly text: string }[];
  };
  /** The timer that matters most, such as that for elections: the time that is left, and its whole length. */
  readonly timer?: { readonly leftMs: number; readonly ofMs: number };
  /** A hash ring: the owners of arcs of equal length, and the positions of keys from 0 to 1. */
  readonly ring?: { readonly arcs: readonly HostId[]; readonly keys: { readonly [key: string]: number } };
}
