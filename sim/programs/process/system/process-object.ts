/** The object `process` of a simulated thread: Node's own functions, on a simulated binding. `lifetime.ts` adds how it ends. */

import { EventEmitter } from 'node:events';
import { constants } from 'node:os';
import { posix } from 'node:path';
import { parseEnv } from 'node:util';
import { textFrom } from '../../../platform/text.ts';
import { insteadDefault, unsupported } from '../../../sandbox/guards/unsupported.ts';
import { nodeInternals, type Untyped } from '../../../sandbox/modules/node-internals.ts';
import type { EventLoop } from '../loop/event-loop.ts';
import { statusOf } from '../net/system.ts';
import { defineLazy, derive, type NodeLibrary } from '../node-library.ts';
import { createEnvironment, type ProcessEnvironment } from './environment.ts';
import { bootMs, createCredentials, homeFolder, memoryBytes } from './os.ts';
import { createReport } from './report.ts';
import type { ProcessOptions } from './supervision.ts';

// Captured at load, because guards replace them during a run.
const realProcess = process;
const { nextTick, binding: realBinding } = process as Untyped;

/** Real measurements would differ from run to run. */
const memory = {
  rss: 2 ** 26,
  heapTotal: 2 ** 25,
  heapUsed: 2 ** 24,
  external: 2 ** 20,
  arrayBuffers: 2 ** 14,
};

/** What `process` needs from the rest of a runtime. */
export interface ProcessParts extends Pick<ProcessOptions, 'execArgv' | 'directory' | 'parent'> {
  readonly pid: number;
  /** The arguments, starting with the path of the program. */
  readonly argv: readonly string[];
  readonly env: Readonly<ProcessEnvironment>;
  readonly loop: EventLoop;
  readonly library: NodeLibrary;
  /** Sends a signal to a process on this machine. Returns whether that exists. */
  signal(number: number, pid: number): boolean;
  noteVariable(name: string, isSet: boolean): void;
  /** What `require` returns for a built-in module. */
  builtin(name: string): Untyped;
}

/** An event emitter that has a class of its own, as in Node. */
export function createEmptyProcess(): Untyped {
  const { process: Process } = { process: class extends EventEmitter {} };
  return Object.defineProperty(new Process(), Symbol.toStringTag, { value: 'process', writable: true });
}

export function completeProcess(process: Untyped, parts: ProcessParts): void {
  const { library, loop } = parts;
  Object.assign(process, facts(parts), { nextTick: createNextTick(process, loop) });
  library.add({
    copies:
      /^internal\/(process\/(per_thread|warning|finalization)|bootstrap\/switches\/does_own_process_state)$/,
    modules: {
      'internal/util': (below) => derive(below(), { deprecate: deprecating(process) }),
    },
    bindings: {
      process_methods: () => createMethods(process, parts),
      credentials: () => createCredentials(process),
    },
  });
  const methods = library.binding('process_methods');
  const perThread = library.require('internal/process/per_thread');
  const { getuid, geteuid, getgid, getegid, getgroups } = library.binding('credentials');
  const { emitWarning, onWarning } = library.require('internal/process/warning');
  Object.assign(process, perThread.wrapProcessMethods(methods), {
    ...{ getuid, geteuid, getgid, getegid, getgroups, emitWarning },
    ref: perThread.ref,
    unref: perThread.unref,
    hrtime: Object.assign(perThread.hrtime, { bigint: perThread.hrtimeBigInt }),
    uptime: () => loop.clock.elapsed() / 1000,
    constrainedMemory: () => memoryBytes.total,
    availableMemory: () => memoryBytes.free,
    getActiveResourcesInfo: () => loop.resources,
    _getActiveHandles: () => [],
    _getActiveRequests: () => [],
    _kill: methods._kill,
    ...refusals,
    binding: publicBinding,
    openStdin: () => process.stdin.resume(),
    setSourceMapsEnabled(isEnabled: boolean) {
      nodeInternals().require('internal/validators').validateBoolean(isEnabled, 'val');
      process.sourceMapsEnabled = isEnabled;
    },
    getBuiltinModule(name: string) {
      nodeInternals().require('internal/validators').validateString(name, 'id');
      return nodeInternals().require('module').isBuiltin(name) ? parts.builtin(name) : undefined;
    },
  });
  // This module of Node adds `abort`, `umask`, `cwd`, `chdir`, `setuid` and the like.
  library.require('internal/bootstrap/switches/does_own_process_state');
  process.on('warning', onWarning);
  defineLazy(process, 'report', () => createReport(process, library));
  defineLazy(process, 'features', () => ({ ...realProcess.features }));
  defineLazy(process, 'allowedNodeEnvironmentFlags', () => realProcess.allowedNodeEnvironmentFlags);
  defineLazy(process, 'finalization', () =>
    library.require('internal/process/finalization').createFinalization(),
  );
}

const refusals = Object.fromEntries(
  ['dlopen', '_linkedBinding', '_tickCallback', '_fatalException', '_debugProcess'].map((name) => [
    name,
    () => unsupported(`process.${name}`, insteadDefault),
  ]),
);

/** `process.binding` is deprecated, but old packages still read constants from it. */
function publicBinding(name: string): object {
  const real = nodeInternals().binding;
  if (['constants', 'natives', 'uv', 'util'].includes(name))
    return { ...Reflect.apply(realBinding, realProcess, [name]) };
  if (name === 'tty_wrap')
    return {
      TTY: class {
        constructor() {
          unsupported('a terminal', insteadDefault);
        }
      },
    };
  if (name === 'buffer')
    return { kMaxLength: real(name).kMaxLength, kStringMaxLength: real(name).kStringMaxLength };
  return unsupported(`process.binding('${name}')`, 'use the public module instead');
}

const facts = ({ argv, env, execArgv = [], pid, parent, noteVariable }: ProcessParts) => ({
  title: 'node',
  version: realProcess.version,
  versions: { ...realProcess.versions },
  release: { ...realProcess.release },
  config: realProcess.config,
  arch: 'x64',
  platform: 'linux',
  argv: ['/usr/bin/node', ...argv],
  argv0: 'node',
  execArgv: [...execArgv],
  execPath: '/usr/bin/node',
  env: createEnvironment({ HOME: homeFolder, PATH: '/usr/local/bin:/usr/bin:/bin', ...env }, noteVariable),
  pid,
  ppid: parent?.pid ?? 0,
  debugPort: 9229,
  domain: null,
  moduleLoadList: [],
  sourceMapsEnabled: false,
});

/** Node warns of each deprecation once. For a run to repeat, that must mean once in each thread. */
function deprecating(process: Untyped) {
  const warned = new Set<unknown>();
  return (deprecated: Untyped, text: string, code?: string) => {
    const warn = () => {
      if (warned.has(code ?? deprecated) || process.noDeprecation) return;
      warned.add(code ?? deprecated);
      process.emitWarning(text, 'DeprecationWarning', code);
    };
    return new Proxy(deprecated, {
      apply(...args) {
        warn();
        return Reflect.apply(...args);
      },
      construct(...args) {
        warn();
        return Reflect.construct(...args);
      },
    });
  };
}

/** All threads share Node's queue of next-ticks, which is empty between two callbacks. */
function createNextTick(process: Untyped, loop: EventLoop) {
  const call = (callback: (...args: unknown[]) => void, args: unknown[]) => {
    try {
      if (loop.isRunning) callback(...args);
    } catch (error) {
      loop.owner.uncaught(error);
    }
  };
  return (callback: () => void, ...args: unknown[]): void => {
    // Node's own function throws the error for an invalid callback.
    if (typeof callback !== 'function') nextTick(callback);
    if (!process._exiting) (loop.hurriedTick ?? nextTick)(call, callback, args);
  };
}

/** The binding `process_methods`. */
function createMethods(process: Untyped, { loop, signal, builtin, directory = '/' }: ProcessParts) {
  const hrtimeBuffer = new Uint32Array(4);
  const hrtimeNs = () => bootMs * 1e6 + loop.clock.elapsedNs();
  const cpuUsage = (values: Float64Array) => values.set([Math.round(loop.usage.busyMs * 1000), 0]);
  let umask = 0o022;
  return {
    hrtimeBuffer,
    hrtime() {
      const ns = hrtimeNs();
      hrtimeBuffer.set([0, Math.floor(ns / 1e9), ns % 1e9]);
    },
    hrtimeBigInt() {
      new BigUint64Array(hrtimeBuffer.buffer)[0] = BigInt(hrtimeNs());
    },
    cpuUsage,
    threadCpuUsage: cpuUsage,
    resourceUsage(values: Float64Array) {
      cpuUsage(values);
      values[2] = memory.rss / 1024;
    },
    memoryUsage: (values: Float64Array) => values.set(Object.values(memory)),
    rss: () => memory.rss,
    _rawDebug: (text: string) => void process.stderr.write(`${text}\n`),
    _kill(pid: number | string, number: number): number {
      if (number < 0 || number > 64) return statusOf('EINVAL');
      return signal(number, Math.abs(Number(pid)) || process.pid) ? 0 : statusOf('ESRCH');
    },
    abort: () => process.reallyExit(128 + constants.signals.SIGABRT),
    execve: () => unsupported('process.execve', 'run the other program on its own machine'),
    cwd: () => directory,
    chdir(path: string) {
      const wanted = posix.resolve(directory, path);
      const stats = builtin('fs').statSync(wanted, { throwIfNoEntry: false });
      if (!stats?.isDirectory()) {
        const [code, message] = stats
          ? ['ENOTDIR', 'not a directory']
          : ['ENOENT', 'no such file or directory'];
        const errno = statusOf(code);
        const error = new Error(`${code}: ${message}, chdir '${directory}' -> '${path}'`);
        throw Object.assign(error, { errno, code, syscall: 'chdir', path: directory, dest: path });
      }
      directory = wanted;
    },
    umask(mask: number | undefined) {
      const before = umask;
      umask = (mask ?? umask) & 0o777;
      return before;
    },
    loadEnvFile(path = '.env') {
      const variables = parseEnv(textFrom(builtin('fs').readFileSync(path)));
      for (const [name, value] of Object.entries(variables)) process.env[name] ??= value;
    },
  };
}
