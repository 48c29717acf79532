/** The global variables and built-in modules of a simulated process, as far as they differ from Node's. */
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ProcessHost } from '../world/process-host.ts';
import { createDate, createPerformance, IdleRegistry, StrongRef, webAssembly } from './builtins.ts';
import type { ComputedNames } from './computed-names.ts';
import { addFiles } from './files/fs.ts';
import { createNetwork } from './net/modules.ts';
import type { Project } from './project.ts';
import { randomnessOf } from './randomness.ts';
import { createRuntime, type Runtime } from './runtime.ts';
import type { ProcessOptions } from './system/supervision.ts';

// Captured at load, because guards replace them during a run.
const RealMath = Math;
const RealCrypto = crypto;
const realRequire = createRequire(import.meta.url);

const subtle = new Proxy({}, { get: (_, name) => () => Reflect.get(globalThis.crypto.subtle, name) });

/** What a program receives as parameters. */
export interface Globals extends Readonly<Runtime['globals']> {
  readonly require: (name: string) => unknown;
  readonly module: { exports: unknown };
  readonly exports: unknown;
  readonly global: object;
  readonly globalThis: object;
  readonly Date: DateConstructor;
  readonly Math: Math;
  readonly performance: object;
  readonly crypto: object;
  readonly fetch: typeof fetch;
  readonly WeakRef: object;
  readonly FinalizationRegistry: object;
  readonly WebAssembly: object;
}

/** The globals and the runtime of a new process. */
export function createGlobals(
  host: ProcessHost,
  project: Project,
  names: ComputedNames,
  options: ProcessOptions,
) {
  const runtime = createRuntime(host, options, { builtin: (name) => builtin(name) });
  const { process, loop } = runtime;
  const { activeHandles, clock, timers } = loop;
  const performance = createPerformance(clock);
  const random = randomnessOf(host.random);
  const net = createNetwork(host, {
    activeHandles,
    setTimeout: timers.setTimeout,
    env: () => process.env,
    readFile: (path) => String((fs() as { readFileSync(path: string): unknown }).readFileSync(path)),
  });
  runtime.cleanUps.push(net.close);
  const crypto = Object.create(RealCrypto, {
    randomUUID: { value: random.functions.randomUUID },
    getRandomValues: { value: random.functions.randomFillSync },
    // Packages look at it when they are loaded. Only its functions are not available.
    subtle: { value: subtle },
  });
  addFiles(runtime, host, project);
  const fs = (): object => runtime.library.require('fs');
  const modules: Readonly<Record<string, () => unknown>> = {
    ...net.modules,
    ...runtime.modules,
    perf_hooks: () => ({ performance }),
    crypto: () => derived('node:crypto', { ...random.functions, webcrypto: crypto }),
    module: () =>
      derived('node:module', { createRequire: (from: string | URL) => require.from(folderOf(from)) }),
    fs,
    'fs/promises': () => (fs() as { promises: object }).promises,
  };
  const module = { exports: {}, filename: options.argv[0], paths: [] };
  const builtin = (name: string): unknown => modules[name.replace(/^node:/, '')]?.() ?? realRequire(name);
  const require = names.requireOf(builtin, {
    cache: {},
    main: module,
  });
  const own = {
    ...runtime.globals,
    performance,
    crypto,
    fetch: net.fetch,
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
  return { globals, runtime };
}

const folderOf = (file: string | URL): string =>
  dirname(String(file).startsWith('file:') ? fileURLToPath(file) : String(file));

/** A built-in module with some of its members replaced. */
const derived = (name: string, own: object): object =>
  Object.create(realRequire(name), Object.getOwnPropertyDescriptors(own));
