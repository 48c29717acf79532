/** The modules with which a process looks at itself and at V8, or compares values. */
import { EventEmitter } from 'node:events';
import { builtinModules } from 'node:module';
import { format } from 'node:util';
import v8 from 'node:v8';
import { always } from '../../../../protocols/assert.ts';
import { unguarded } from '../../../sandbox/guards/guards.ts';
import { unsupported } from '../../../sandbox/guards/unsupported.ts';
import type { CommonJs } from '../../../sandbox/modules/commonjs.ts';
import { nodeInternals, type Untyped } from '../../../sandbox/modules/node-internals.ts';
import { commonJsNames } from '../../../sandbox/modules/sources.ts';
import { isNeedlessHook } from '../node-arguments.ts';
import type { NodeLibrary } from '../node-library.ts';
import { fileUrlsOf } from '../system/linux.ts';
import { modules as allowList } from './allow-list.ts';
import type { Intrinsics } from './intrinsics.ts';

interface Parts {
  readonly library: NodeLibrary;
  readonly process: Untyped;
  readonly intrinsics: Intrinsics;
  readonly Module: CommonJs['Module'];
}

const nothing = (): undefined => undefined;

/** Returns the modules that are no copies of Node's, by name. */
export function addIntrospection({
  library,
  process,
  intrinsics,
  Module,
}: Parts): Readonly<Record<string, () => object>> {
  library.add({
    copies:
      /^(assert(\/strict)?|diagnostics_channel|punycode|querystring|internal\/util\/(colors|parse_args\/parse_args))$/,
    modules: {
      'internal/util/comparisons': () =>
        acrossRealms(nodeInternals().require('internal/util/comparisons'), intrinsics),
    },
  });
  const asserting = (name: string) => () => {
    // A run counts as a test of something if a program makes assertions.
    always(true, 'node:assert');
    return library.require(name);
  };
  let util: object | undefined;
  const ownUtil = () => {
    util ??= Object.assign(library.evaluate('util'), {
      debuglog: debuglogOf(process),
      debug: debuglogOf(process),
    });
    return util!;
  };
  // Error trackers create a session when they are loaded, whether or not they use it.
  class Session extends EventEmitter {
    connect = () => unsupported('inspector.Session', allowList.inspector!.instead!);
    connectToMainThread = this.connect;
    post = this.connect;
    disconnect = nothing;
  }
  const inspector = () => ({
    Session,
    url: nothing,
    close: nothing,
    console: new Proxy({}, { get: () => nothing }),
  });
  return {
    assert: asserting('assert'),
    'assert/strict': asserting('assert/strict'),
    cluster: () =>
      library.require(`internal/cluster/${library.require('cluster').isWorker ? 'child' : 'primary'}`),
    domain: () => ({ active: null, _stack: [] }),
    inspector,
    'inspector/promises': inspector,
    module: () => Object.assign(Module, moduleMembers(), { Module }),
    punycode: () => library.require('punycode'),
    sys: ownUtil,
    tty: () => ({ isatty: () => false }),
    url: () => fileUrlsOf(process),
    util: ownUtil,
    v8: () => ({ ...v8Members(), deserialize: (bytes: Buffer) => intrinsics.adopt(v8.deserialize(bytes)) }),
  };
}

/** Wraps Node's deep comparisons, which would otherwise consider values from different realms unequal. */
function acrossRealms(comparisons: Readonly<Record<string, Untyped>>, intrinsics: Intrinsics): object {
  const joined =
    (compare: Untyped) =>
    (left: unknown, right: unknown, ...rest: unknown[]) =>
      intrinsics.comparing([left, right], () => compare(left, right, ...rest));
  return Object.fromEntries(Object.entries(comparisons).map(([name, compare]) => [name, joined(compare)]));
}

/** `util.debuglog`, for the environment and the output of the process. */
const debuglogOf = (process: Untyped) => (section: string, onFirstCall?: (log: unknown) => void) => {
  const patterns = String(process.env.NODE_DEBUG ?? '')
    .split(',')
    .map((name) => name.split('*').map(RegExp.escape).join('.*'));
  const enabled = new RegExp(`^(${patterns.join('|')})$`, 'i').test(section);
  let notify = onFirstCall;
  const log = (...parts: unknown[]): void => {
    const pending = notify;
    notify = undefined;
    pending?.(log);
    if (enabled) process.stderr.write(`${section.toUpperCase()} ${process.pid}: ${format(...parts)}\n`);
  };
  return Object.assign(log, { enabled });
};

/** The members of `node:module` that do not load anything. Caches and source maps are skerry's business. */
function moduleMembers(): object {
  const wrapper = [`(function (${commonJsNames}) { `, '\n});'];
  const disabled = 3;
  return {
    ...{ builtinModules: [...builtinModules], _pathCache: {} },
    ...{ wrapper, wrap: (code: string) => wrapper.join(code), syncBuiltinESMExports: nothing },
    ...{
      enableCompileCache: () => ({ status: disabled }),
      flushCompileCache: nothing,
      getCompileCacheDir: nothing,
    },
    register(specifier: unknown) {
      if (!isNeedlessHook(String(specifier)))
        unsupported(
          'module.register',
          'skerry loads TypeScript itself; start the program without other loaders and hooks',
        );
    },
    ...{ findSourceMap: nothing, setSourceMapsSupport: nothing },
    getSourceMapsSupport: () => ({ enabled: false, nodeModules: false, generatedCode: false }),
  };
}

/** The members of `node:v8`, with fixed figures: real ones would differ from run to run. */
export function v8Members() {
  const [used, total, limit] = [2 ** 24, 2 ** 25, 2 ** 32];
  const zeros = (real: object) => Object.fromEntries(Object.keys(real).map((key) => [key, 0]));
  return {
    getHeapStatistics: () => ({
      ...zeros(unguarded(v8.getHeapStatistics)),
      ...{ total_heap_size: total, total_physical_size: total, total_available_size: limit - used },
      ...{ used_heap_size: used, heap_size_limit: limit, number_of_native_contexts: 1 },
    }),
    getHeapSpaceStatistics: () => [
      {
        space_name: 'old_space',
        space_size: total,
        space_used_size: used,
        space_available_size: total - used,
        physical_space_size: total,
      },
    ],
    getHeapCodeStatistics: () => ({
      code_and_metadata_size: 0,
      bytecode_and_metadata_size: 0,
      external_script_source_size: 0,
    }),
    setFlagsFromString: nothing,
    startupSnapshot: { isBuildingSnapshot: () => false },
  };
}
