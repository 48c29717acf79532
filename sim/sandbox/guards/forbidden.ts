/**
 * What a simulated program must not use, and what it uses instead. `guards.ts` enforces these tables, except that a machine
 * which runs a protocol gets the functions in `machine-globals.ts` during its turns.
 */
import { createPrivateKey, webcrypto } from 'node:crypto';
import { type GlobalsSource, isMachineTimer } from './machine-globals.ts';
import type { MethodCall } from './method-call.ts';
import { signsRandomly } from './random-signatures.ts';
import { adoptingDatabase, bindDatabase, refusingEarlyStatement } from './sqlite/machine-database.ts';

export interface Forbidden {
  /** What to use instead: the end of the sentence `fetch is not allowed in a simulated program: …`. */
  readonly instead: string;
  /** Only these calls are forbidden; all calls if omitted. */
  readonly when?: (args: readonly unknown[], isNew: boolean) => boolean;
  /** What users call it, if that is not its path. */
  readonly name?: string;
  /** Whether the function that it returns is forbidden too, since that may have been made before the run. */
  readonly forbidsResult?: true;
  /** Gives an instance of this class, if a machine has made it with an allowed call, the time and the randomness of that machine. */
  readonly bind?: (instance: object, original: unknown, machine: GlobalsSource) => void;
  /** For a method whose object may be older than the run: makes the calls of protocols and objects. All other calls are allowed. */
  readonly onMachine?: (call: MethodCall) => unknown;
  /** The object that has this method, if no path leads to it. */
  readonly owner?: object;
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
const inspection =
  'it shows or changes the real process, in which all machines run; use it outside the simulation';
const native = 'it reaches the real computer; use host.disk, host.send or host.call';
const sharedLocks = 'all machines would share the lock; queue the work with promises';
const keys = 'it uses real randomness; make the keys before the run';
const signatures = 'ECDSA, DSA and RSA-PSS use real randomness; sign with an Ed25519 key';
const subtle = 'it finishes at an unpredictable real time; use the synchronous functions of node:crypto';
const hasCallback = (args: readonly unknown[]): boolean => typeof args.at(-1) === 'function';
const withCallback: Forbidden = { instead: pool, when: hasCallback };
/** For a function that only a `Platform` replaces. */
export const harmless: Forbidden = { instead: '', when: () => false };
const undatedFile: Forbidden = {
  instead: outsideTurn,
  when: ([, , options]) => (options as { lastModified?: number } | undefined)?.lastModified === undefined,
};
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
  PerformanceMark: { instead: now },
  'performance.nodeTiming': { instead: now },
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
  File: undatedFile,
  'Event.prototype.timeStamp': { instead: outsideTurn },
  'URL.createObjectURL': { instead: 'its result is random; pass the Blob itself' },
  'navigator.hardwareConcurrency': { instead: machine },
  'Math.random': { instead: outsideTurn },
  'crypto.randomUUID': { instead: outsideTurn },
  'crypto.getRandomValues': { instead: outsideTurn },
  'crypto.subtle': { instead: subtle },
  fetch: { instead: network },
  WebSocket: { instead: network },
  EventSource: { instead: network },
  MessageChannel: { instead: channel },
  BroadcastChannel: { instead: channel },
  'WebAssembly.compile': { instead: pool },
  'WebAssembly.instantiate': { instead: pool },
  'WebAssembly.compileStreaming': { instead: pool },
  'WebAssembly.instantiateStreaming': { instead: pool },
  CompressionStream: { instead: pool },
  DecompressionStream: { instead: pool },
  WeakRef: { instead: collected },
  FinalizationRegistry: { instead: collected },
};

export interface ForbiddenModule extends Forbidden {
  /** Only these functions; all functions if omitted. */
  readonly only?: readonly string[];
  /** Whether the module is left alone until other code has loaded it, because that takes time or prints a warning. */
  readonly isOnDemand?: true;
}

const compressors = [
  ...['Deflate', 'Inflate', 'Gzip', 'Gunzip', 'DeflateRaw', 'InflateRaw', 'Unzip'],
  ...['BrotliCompress', 'BrotliDecompress', 'ZstdCompress', 'ZstdDecompress'],
];
const debugging: ForbiddenModule = {
  instead: inspection,
  only: ['open', 'waitForDebugger'],
  isOnDemand: true,
};

/** Built-in modules. Their functions stay wrapped as long as guards are held. */
export const modules: Readonly<Record<string, ForbiddenModule>> = {
  fs: { instead: disk },
  'fs/promises': { instead: disk },
  net: {
    instead: network,
    // The other members of `net` only compute, and Node uses them itself.
    only: [
      'connect',
      'createConnection',
      'createServer',
      'Server',
      'Socket',
      'Stream',
      'BoundSocket',
      '_TransferredBoundSocket',
      '_createServerHandle',
    ],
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
    only: ['Worker', 'MessageChannel', 'BroadcastChannel', 'postMessageToThread'],
  },
  crypto: {
    instead: random,
    only: [
      ...['randomBytes', 'pseudoRandomBytes', 'prng', 'rng', 'randomFill', 'randomFillSync', 'randomInt'],
      ...['randomUUID', 'generateKey', 'generateKeySync', 'generateKeyPair'],
      ...['generateKeyPairSync', 'generatePrime', 'generatePrimeSync', 'pbkdf2', 'scrypt', 'hkdf'],
      ...['randomUUIDv7', 'argon2', 'encapsulate'],
    ],
  },
  zlib: {
    instead: pool,
    only: compressors.flatMap((name) => [name, `create${name}`, name[0]!.toLowerCase() + name.slice(1)]),
  },
  'stream/web': { instead: pool, only: ['CompressionStream', 'DecompressionStream'] },
  util: { instead: timer, only: ['debounce', 'throttle'], forbidsResult: true },
  perf_hooks: {
    instead: now,
    only: [
      'eventLoopUtilization',
      'monitorEventLoopDelay',
      'timerify',
      'createSlidingWindowHistogram',
      'PerformanceMark',
    ],
  },
  v8: {
    instead: inspection,
    only: [
      ...['getHeapStatistics', 'getHeapSpaceStatistics', 'getHeapCodeStatistics', 'getCppHeapStatistics'],
      ...['getHeapSnapshot', 'writeHeapSnapshot', 'setHeapSnapshotNearHeapLimit', 'queryObjects'],
      ...['GCProfiler', 'startCpuProfile', 'startHeapProfile', 'setHeapProfileNearHeapLimit'],
      ...['setFlagsFromString', 'takeCoverage', 'stopCoverage', 'isStringOneByteRepresentation'],
    ],
    isOnDemand: true,
  },
  vm: { instead: inspection, only: ['measureMemory'] },
  inspector: debugging,
  'inspector/promises': debugging,
  trace_events: { instead: inspection, isOnDemand: true },
  repl: { instead: native, only: ['start', 'REPLServer'], isOnDemand: true },
  ffi: { instead: native, isOnDemand: true },
  wasi: { instead: native, isOnDemand: true },
  sqlite: {
    instead: "use host.disk, or the database ':memory:'",
    only: ['Database', 'DatabaseSync', 'backup'],
    when: ([location]) => location !== ':memory:',
    bind: bindDatabase,
  },
  buffer: { ...undatedFile, only: ['File'], name: 'File' },
  os: { instead: machine },
  process: {
    instead: machine,
    only: [
      ...['uptime', 'cpuUsage', 'threadCpuUsage', 'memoryUsage', 'resourceUsage', 'availableMemory'],
      ...['constrainedMemory', 'getActiveResourcesInfo'],
    ],
  },
};

const each = (owner: string, paths: string, forbidden: Forbidden): Record<string, Forbidden> =>
  Object.fromEntries(paths.split(' ').map((path) => [`${owner}.${path}`, forbidden]));

const subtleMethods = Object.getOwnPropertyNames(webcrypto.subtle.constructor.prototype).filter(
  (key) => key !== 'constructor',
);

/** Node does not export the class of private keys. */
const somePrivateKey = createPrivateKey({
  key: Buffer.from(`302e020100300506032b657004220420${'00'.repeat(32)}`, 'hex'),
  format: 'der',
  type: 'pkcs8',
});

/** Further functions of built-in modules, by their path from the module. They stay wrapped as long as guards are held. */
export const members: Readonly<Record<string, Forbidden>> = {
  ...each('process', 'hrtime.bigint hrtime', { instead: now }),
  'process.memoryUsage.rss': { instead: machine },
  ...each('process', 'exit reallyExit abort kill execve chdir', { instead: process }),
  ...each('process', 'setuid seteuid setgid setegid setgroups initgroups openStdin', { instead: inspection }),
  ...each('process.report', 'getReport writeReport', { instead: inspection }),
  ...each('process.finalization', 'register registerBeforeExit', { instead: collected }),
  'process.loadEnvFile': { instead: disk },
  'crypto.sign': {
    instead: `${signatures}, and without a callback`,
    when: (args) => hasCallback(args) || signsRandomly(args[2]),
  },
  // Objects get others in their place, which sign with the random numbers of a machine.
  ...each('crypto', 'createSign Sign', harmless),
  'crypto.Sign.prototype.sign': {
    instead: signatures,
    when: ([key]) => signsRandomly(key),
    name: 'Sign.sign',
  },
  // The object may have been imported or copied before the run.
  ...Object.fromEntries(
    subtleMethods.map((key) => [
      `crypto.subtle.constructor.prototype.${key}`,
      { instead: subtle, name: `crypto.subtle.${key}` },
    ]),
  ),
  ...Object.fromEntries(
    ['ECDH', 'DiffieHellman', 'DiffieHellmanGroup'].map((name) => [
      `crypto.${name}.prototype.generateKeys`,
      { instead: keys, name: `${name}.generateKeys` },
    ]),
  ),
  'crypto.KeyObject.export': {
    instead: 'with a cipher, it draws a real salt; export the key without one, or before the run',
    name: 'KeyObject.export',
    owner: Object.getPrototypeOf(somePrivateKey),
    onMachine: ({ args: [options], real, refuse }) =>
      (options as { cipher?: string })?.cipher ? refuse() : real(),
  },
  ...each('sqlite.DatabaseSync.prototype', 'prepare exec createTagStore', {
    ...harmless,
    onMachine: adoptingDatabase,
  }),
  ...each('sqlite.StatementSync.prototype', 'get all run iterate', {
    instead:
      'this statement would read real time or randomness, because no machine has prepared it; prepare it on the machine',
    onMachine: refusingEarlyStatement,
  }),
  ...each('crypto', 'verify checkPrime decapsulate diffieHellman', withCallback),
  ...each('crypto', 'ECDH DiffieHellman DiffieHellmanGroup publicEncrypt', { instead: keys }),
  ...each('crypto', 'createECDH createDiffieHellman createDiffieHellmanGroup getDiffieHellman', {
    instead: keys,
  }),
  ...each('crypto', 'setEngine setFips secureHeapUsed', { instead: inspection }),
  ...each('net', 'Socket.prototype.connect Server.prototype.listen', { instead: network }),
  ...each('zlib', 'ZipFile.open ZipFile.openSync zipFiles', { instead: disk }),
  ...each('zlib', 'ZipEntry.create ZipEntry.createSync ZipEntry.createStream ZipEntry.createSymlink', {
    instead: now,
  }),
  ...each('zlib', 'ZipBuffer createZipArchive', { instead: pool }),
  'timers/promises.scheduler.wait': { instead: outsideTurn, name: 'scheduler.wait' },
  'timers/promises.scheduler.yield': { instead: outsideTurn, name: 'scheduler.yield' },
  'perf_hooks.performance.eventLoopUtilization': { instead: now, name: 'performance.eventLoopUtilization' },
  'perf_hooks.PerformanceObserver.prototype.observe': { instead: now, name: 'PerformanceObserver.observe' },
  'worker_threads.locks.request': { instead: sharedLocks, name: 'navigator.locks.request' },
  'worker_threads.locks.query': { instead: sharedLocks, name: 'navigator.locks.query' },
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
