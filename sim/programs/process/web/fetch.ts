/** `fetch`, `WebSocket` and their classes: each process has its own copy of undici, the package that Node bundles for them. */

import type { Untyped } from '../../../sandbox/modules/node-internals.ts';
import type { NodeLibrary } from '../node-library.ts';

const undici = 'internal/deps/undici/undici';

/** The classes of undici that become globals. Node only has `EventSource` with a flag. */
const classes = [
  'FormData',
  'Headers',
  'Request',
  'Response',
  'WebSocket',
  'CloseEvent',
  'ErrorEvent',
  'EventSource',
].filter((name) => name in globalThis);

/**
 * Message ports send instances of the real `MessageEvent`, while the `WebSocket` of a process sends instances of its
 * own copy.
 */
const { MessageEvent: RealMessageEvent } = globalThis as Untyped;

function messageEventOf(library: NodeLibrary): object {
  const Own = library.require(undici).MessageEvent;
  function hasInstance(this: Untyped, value: object): boolean {
    return (
      Object.prototype.isPrototypeOf.call(this.prototype, value) ||
      (this === Own && value instanceof RealMessageEvent)
    );
  }
  return Object.defineProperty(Own, Symbol.hasInstance, { value: hasInstance, configurable: true });
}

/** Adds undici to the library, and returns its globals as getters: it is loaded when one is used. */
export function addFetch(library: NodeLibrary): object {
  library.add({ copies: /^internal\/deps\/undici\/undici$/ });
  const globals = {
    fetch: (input: unknown, init: unknown = undefined) => library.require(undici).fetch(input, init),
  };
  for (const name of classes) {
    const get = () => library.require(undici)[name];
    Object.defineProperty(globals, name, { get, enumerable: true, configurable: true });
  }
  const get = () => messageEventOf(library);
  Object.defineProperty(globals, 'MessageEvent', { get, enumerable: true, configurable: true });
  return globals;
}

/** The globals that undici uses and that differ between processes. */
const shadowed = [
  ...['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'setImmediate', 'clearImmediate'],
  ...[
    'queueMicrotask',
    'Date',
    'Math',
    'JSON',
    'performance',
    'WeakRef',
    'FinalizationRegistry',
    'AbortSignal',
    'Blob',
    'File',
  ],
];

/** What the packages that Node bundles see of the global object of a process. */
export const bundledGlobals = (global: Untyped): Record<string, unknown> => ({
  ...Object.fromEntries(shadowed.map((name) => [name, global[name]])),
  globalThis: global,
  global,
  WebAssembly: assembly,
});

/** Neither the web's types nor Node's are available here. */
const { Module, Instance } = (globalThis as Untyped).WebAssembly;
const modules = new Map<number, object>();

/** undici has two versions of one module, its parser, which differ in length. Each is compiled once. */
function moduleOf(bytes: Uint8Array): object {
  if (!modules.has(bytes.length)) modules.set(bytes.length, new Module(bytes));
  return modules.get(bytes.length)!;
}

const assembly = {
  Module: moduleOf,
  Instance,
  compile: async (bytes: Uint8Array) => moduleOf(bytes),
  instantiate: async (module: object, imports: object) => new Instance(module, imports),
};
