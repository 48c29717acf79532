/**
 * What a simulated program must not use, and what it uses instead. `guards.ts` enforces these tables, except that a machine
 * which runs a protocol gets the functions in `machine-globals.ts` during its turns.
 */
import { isMachineTimer } from './machine-globals.ts';

export interface Forbidden {
  /** What to use instead: the end of the sentence `fetch is not allowed in a simulated program: …`. */
  readonly instead: string;
  /** Only these calls are forbidden; all calls if omitted. */
  readonly when?: (args: readonly unknown[], isNew: boolean) => boolean;
}

/** The advice for a function that a machine would have got. */
export const outsideTurn =
  'only the code that a machine runs has timers, a clock and random numbers; checks, invariants and exposed views do not';
const clearing: Forbidden = { instead: outsideTurn, when: ([timer]) => isMachineTimer(timer) };
const now = 'use host.clock.now() for wall time, or host.clock.elapsed() to measure durations';
const timer = 'use host.clock.after(ms, task) or await host.clock.sleep(ms)';
const random = 'use host.random.below(limit, label) or host.random.chance(odds, label)';
const disk = 'use host.disk; in an ordinary program, use a different fs function';
const network = 'use host.send or host.call';
const channel = 'use host.send or host.call between machines, and promises within one';
const pool =
  'it finishes at an unpredictable real time; use the synchronous version, or call it before the run';
const machine =
  'it differs from machine to machine and moment to moment; pass it in as an option of the protocol';
const process = 'many programs share this process; to end yours, return or throw an error';
const collected = 'garbage collection is not deterministic; use an ordinary reference';

/** The forbidden globals, by their path from the global object. They are replaced while protocol code runs. */
export const globals: Readonly<Record<string, Forbidden>> = {
  Date: { instead: outsideTurn, when: (args, isNew) => !isNew || args.length === 0 },
  'Date.now': { instead: outsideTurn },
  'Temporal.Now.instant': { instead: now },
  'Temporal.Now.zonedDateTimeISO': { instead: now },
  'Temporal.Now.plainDateTimeISO': { instead: now },
  'Temporal.Now.plainDateISO': { instead: now },
  'Temporal.Now.plainTimeISO': { instead: now },
  'Temporal.Now.timeZoneId': { instead: machine },
  'performance.now': { instead: outsideTurn },
  'performance.timeOrigin': { instead: now },
  'performance.mark': { instead: now },
  'performance.measure': { instead: now },
  'performance.timerify': { instead: now },
  'console.time': { instead: now },
  'console.timeLog': { instead: now },
  'console.timeEnd': { instead: now },
  'Intl.DateTimeFormat.prototype.format': { instead: now, when: ([date]) => date === undefined },
  'Intl.DateTimeFormat.prototype.formatToParts': { instead: now, when: ([date]) => date === undefined },
  setTimeout: { instead: outsideTurn },
  setInterval: { instead: outsideTurn },
  setImmediate: { instead: outsideTurn },
  clearTimeout: clearing,
  clearInterval: clearing,
  clearImmediate: clearing,
  'AbortSignal.timeout': { instead: outsideTurn },
  'Atomics.wait': { instead: timer },
  'Atomics.waitAsync': { instead: timer },
  'Math.random': { instead: outsideTurn },
  'crypto.randomUUID': { instead: outsideTurn },
  'crypto.getRandomValues': { instead: outsideTurn },
  'crypto.subtle': {
    instead: 'it finishes at an unpredictable real time; use the synchronous functions of node:crypto',
  },
  fetch: { instead: network },
  WebSocket: { instead: network },
  EventSource: { instead: network },
  MessageChannel: { instead: channel },
  BroadcastChannel: { instead: channel },
  'WebAssembly.compile': { instead: pool },
  'WebAssembly.instantiate': { instead: pool },
  WeakRef: { instead: collected },
  FinalizationRegistry: { instead: collected },
};

export interface ForbiddenModule extends Forbidden {
  /** Only these functions; all functions if omitted. */
  readonly only?: readonly string[];
}

/** Built-in modules. Their functions stay wrapped as long as guards are held. */
export const modules: Readonly<Record<string, ForbiddenModule>> = {
  fs: { instead: disk },
  'fs/promises': { instead: disk },
  net: {
    instead: network,
    // The other members of `net` only compute, and Node uses them itself.
    only: ['connect', 'createConnection', 'createServer', 'Server', 'Socket', 'Stream'],
  },
  tls: { instead: network },
  dgram: { instead: network },
  dns: { instead: network },
  'dns/promises': { instead: network },
  http: { instead: network },
  https: { instead: network },
  http2: { instead: network },
  timers: {
    instead: outsideTurn,
    only: ['setTimeout', 'setInterval', 'setImmediate', 'clearTimeout', 'clearInterval', 'clearImmediate'],
  },
  'timers/promises': { instead: timer },
  child_process: { instead: 'a simulated program cannot start processes; move the work to another machine' },
  cluster: { instead: 'a simulated program cannot start processes; move the work to another machine' },
  worker_threads: {
    instead: 'a simulated program cannot start threads; move the work to another machine',
    only: ['Worker', 'MessageChannel', 'BroadcastChannel'],
  },
  crypto: {
    instead: random,
    only: [
      ...['randomBytes', 'pseudoRandomBytes', 'prng', 'rng', 'randomFill', 'randomFillSync', 'randomInt'],
      ...['randomUUID', 'getRandomValues', 'generateKey', 'generateKeySync', 'generateKeyPair'],
      ...['generateKeyPairSync', 'generatePrime', 'generatePrimeSync', 'pbkdf2', 'scrypt', 'hkdf'],
      ...['randomUUIDv7', 'argon2', 'encapsulate'],
    ],
  },
  zlib: {
    instead: pool,
    only: [
      ...['deflate', 'inflate', 'gzip', 'gunzip', 'deflateRaw', 'inflateRaw', 'unzip'],
      ...['brotliCompress', 'brotliDecompress', 'zstdCompress', 'zstdDecompress'],
    ],
  },
  os: { instead: machine },
  process: {
    instead: machine,
    only: ['uptime', 'cpuUsage', 'memoryUsage', 'resourceUsage', 'availableMemory', 'constrainedMemory'],
  },
};

/** Functions of `process` with a specific replacement. */
export const processFunctions: Readonly<Record<string, Forbidden>> = {
  hrtime: { instead: now },
  exit: { instead: process },
  abort: { instead: process },
  kill: { instead: process },
  chdir: { instead: process },
};

/** The functions that are allowed although they use real time or files internally, because that is harmless. */
export const allowed: readonly string[] = [
  ...['log', 'info', 'warn', 'error', 'debug', 'trace', 'dir', 'dirxml', 'table', 'group', 'assert'].map(
    (name) => `console.${name}`,
  ),
  'process.stdout.write',
  'process.stderr.write',
  // Node reads source maps from files when a program looks at the stack of an error.
  'Error.prepareStackTrace',
];
