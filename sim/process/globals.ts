/** The global variables and built-in modules of a simulated process, as far as they differ from Node's. */
import { Console } from 'node:console';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { Readable, Writable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { ProcessHost } from '../world/process-host.ts';
import { ActiveHandles } from './active-handles.ts';
import {
  createAbortSignal,
  createDate,
  createPerformance,
  IdleRegistry,
  StrongRef,
  webAssembly,
} from './builtins.ts';
import type { ComputedNames } from './computed-names.ts';
import { createFileSystem } from './files/fs.ts';
import { createNetwork } from './net/modules.ts';
import { createProcess, type ProcessOptions } from './process-object.ts';
import type { Project } from './project.ts';
import { randomnessOf } from './randomness.ts';
import { createOs, path } from './system.ts';
import { createTimers } from './timers.ts';

// Captured at load, because guards replace them during a run.
const RealMath = Math;
const RealCrypto = crypto;
const realRequire = createRequire(import.meta.url);

const subtle = new Proxy({}, { get: (_, name) => () => Reflect.get(globalThis.crypto.subtle, name) });

/** What a program receives as parameters. */
export interface Globals extends ReturnType<typeof createTimers> {
  readonly require: (name: string) => unknown;
  readonly module: { exports: unknown };
  readonly exports: unknown;
  readonly process: object;
  readonly console: Console;
  readonly global: object;
  readonly globalThis: object;
  readonly Date: DateConstructor;
  readonly Math: Math;
  readonly performance: object;
  readonly crypto: object;
  readonly fetch: typeof fetch;
  readonly AbortSignal: object;
  readonly WeakRef: object;
  readonly FinalizationRegistry: object;
  readonly WebAssembly: object;
}

/** The globals of a new process, its standard input, and a function that notes that the program has run to its end. */
export function createGlobals(
  host: ProcessHost,
  project: Project,
  names: ComputedNames,
  options: ProcessOptions,
) {
  const { clock } = host;
  const stdin = new Readable({ read() {}, encoding: 'utf8' });
  const stdout = lines(options.onLine ?? ((line) => host.print('stdout', line)));
  const stderr = lines((line) => host.print('stderr', line));
  const console = new Console({ stdout, stderr, ignoreErrors: false });
  const performance = createPerformance(clock);
  const activeHandles = new ActiveHandles();
  const timers = createTimers(clock, activeHandles);
  const random = randomnessOf(host.random);
  const net = createNetwork(host, {
    activeHandles,
    setTimeout: timers.setTimeout,
    env: () => process.env,
    readFile: (path) => String((fs() as { readFileSync(path: string): unknown }).readFileSync(path)),
  });
  const { process, loaded } = createProcess(host, options, {
    stdin,
    stdout,
    stderr,
    activeHandles,
    closeConnections: net.close,
  });
  const crypto = Object.create(RealCrypto, {
    randomUUID: { value: random.functions.randomUUID },
    getRandomValues: { value: random.functions.randomFillSync },
    // Packages look at it when they are loaded. Only its functions are not available.
    subtle: { value: subtle },
  });
  let files: object | undefined;
  const fs = () => {
    files ??= createFileSystem(
      host,
      project,
      new Map([
        [1, (bytes) => void stdout.write(Buffer.from(bytes))],
        [2, (bytes) => void stderr.write(Buffer.from(bytes))],
      ]),
      activeHandles,
    );
    return files;
  };
  const modules: Readonly<Record<string, () => unknown>> = {
    ...net.modules,
    process: () => process,
    console: () => console,
    timers: () => timers,
    'timers/promises': () => ({
      setTimeout: promisify(timers.setTimeout),
      setImmediate: promisify(timers.setImmediate),
      scheduler: { wait: promisify(timers.setTimeout) },
    }),
    perf_hooks: () => ({ performance }),
    crypto: () => derived('node:crypto', { ...random.functions, webcrypto: crypto }),
    os: () => createOs(host),
    path: () => path,
    'path/posix': () => path,
    module: () =>
      derived('node:module', { createRequire: (from: string | URL) => require.from(folderOf(from)) }),
    fs,
    'fs/promises': () => (fs() as { promises: object }).promises,
  };
  const module = { exports: {}, filename: options.argv[0], paths: [] };
  const require = names.requireOf((name) => modules[name.replace(/^node:/, '')]?.() ?? realRequire(name), {
    cache: {},
    main: module,
  });
  const own = {
    ...timers,
    console,
    process,
    performance,
    crypto,
    fetch: net.fetch,
    AbortSignal: createAbortSignal(timers.setTimeout),
    WeakRef: StrongRef,
    FinalizationRegistry: IdleRegistry,
    WebAssembly: webAssembly,
    Date: createDate(() => clock.now()),
    Math: Object.create(RealMath, { random: { value: random.fraction } }) as Math,
  };
  const global: object = Object.create(globalThis, Object.getOwnPropertyDescriptors(own));
  // Where Node's `fetch` and the package undici share their connections, which would be real ones.
  Reflect.defineProperty(global, Symbol.for('undici.globalDispatcher.1'), {
    configurable: true,
    writable: true,
  });
  const globals: Globals = { ...own, require, module, exports: module.exports, global, globalThis: global };
  return { globals, process, loaded, stdin };
}

const folderOf = (file: string | URL): string =>
  dirname(String(file).startsWith('file:') ? fileURLToPath(file) : String(file));

/** A built-in module with some of its members replaced. */
const derived = (name: string, own: object): object =>
  Object.create(realRequire(name), Object.getOwnPropertyDescriptors(own));

/** How much a process may print to one stream. All of it is kept in memory. */
const outputBytesMax = 64 * 2 ** 20;

/** A stream that passes on whole lines. */
function lines(onLine: (line: string) => void): Writable {
  let rest = '';
  let bytes = 0;
  return new Writable({
    decodeStrings: false,
    write(chunk: unknown, _, done) {
      bytes += String(chunk).length;
      if (bytes > outputBytesMax) {
        throw new Error(`the process has printed more than ${outputBytesMax / 2 ** 20} MB`);
      }
      const parts = (rest + String(chunk)).split('\n');
      rest = parts.pop()!;
      for (const line of parts) onLine(line);
      done();
    },
  });
}
