/** The global variables of a thread that are members of its copies of Node's modules. */
import type { EventLoop } from '../loop/event-loop.ts';
import type { NodeLibrary } from '../node-library.ts';

/** By the module that exports them. */
const members: Readonly<Record<string, string>> = {
  timers: 'setTimeout clearTimeout setInterval clearInterval setImmediate clearImmediate',
  perf_hooks: `performance Performance PerformanceEntry PerformanceMark PerformanceMeasure PerformanceObserver
    PerformanceObserverEntryList PerformanceResourceTiming`,
  'internal/crypto/webcrypto': 'crypto Crypto SubtleCrypto',
  'stream/web': 'CompressionStream DecompressionStream',
  worker_threads: 'MessageChannel MessagePort BroadcastChannel',
};

type Getter = (library: NodeLibrary, loop: EventLoop) => unknown;

const getters = Object.entries<Getter>({
  ...Object.fromEntries(
    Object.entries(members).flatMap(([id, names]) =>
      names.split(/\s+/).map((name): [string, Getter] => [name, (library) => library.require(id)[name]]),
    ),
  ),
  process: (library) => library.require('process'),
  console: (library) => library.require('console'),
  // A `File` that is created without `lastModified` would read the real clock.
  File: (_, loop) =>
    new Proxy(File, {
      construct(target, args, newTarget) {
        const { type, endings, lastModified = Math.floor(loop.clock.now()) } = args[2] ?? {};
        const all = args.length < 2 ? args : [args[0], args[1], { type, endings, lastModified }];
        return Reflect.construct(target, all, newTarget);
      },
    }),
  navigator: createNavigator,
  // Node has it only if the command line names a file for it.
  localStorage: () => undefined,
  sessionStorage: (library) => library.evaluate('internal/webstorage').sessionStorage,
});

function createNavigator(library: NodeLibrary): object {
  const major = Number.parseInt(library.require('process').versions.node, 10);
  const platform = 'Linux x86_64';
  return {
    hardwareConcurrency: 1,
    language: 'en-US',
    languages: ['en-US'],
    get locks() {
      return library.require('internal/locks').locks;
    },
    platform,
    userAgent: `Node.js/${major}`,
  };
}

/** The global variables of a thread. Each is a getter that loads its module. */
export function globalsOf(library: NodeLibrary, loop: EventLoop): object {
  const globals = {};
  for (const [name, get] of getters) {
    Object.defineProperty(globals, name, {
      get: () => get(library, loop),
      enumerable: true,
      configurable: true,
    });
  }
  return globals;
}
