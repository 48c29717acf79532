/** The module `worker_threads`. A worker is one more realm and event loop on the machine of its process, and dies with it. */
import { EventEmitter } from 'node:events';
import { posix } from 'node:path';
import { Readable, Writable } from 'node:stream';
import { SHARE_ENV } from 'node:worker_threads';
import { simulatedPaths } from '../../../platform/paths.ts';
import { insteadDefault, unsupported } from '../../../sandbox/guards/unsupported.ts';
import { nodeInternals, type Untyped } from '../../../sandbox/modules/node-internals.ts';
import type { Handle } from '../active-handles.ts';
import type { EventLoop } from '../loop/event-loop.ts';
import { createEnvironment, type ProcessEnvironment } from '../system/environment.ts';
import type { Ending } from '../system/lifetime.ts';
import type { Outputs, Thread } from '../system/thread.ts';
import type { Waiting } from './atomics.ts';
import { WebLocks } from './locks.ts';
import { closePortsOf, createChannels, createPort, End, endOf, type Parcel, pack, unpack } from './ports.ts';

/** What the threads of a process share. */
export class Threads implements Waiting {
  readonly waiters: Waiting['waiters'] = new Set();
  readonly workers = new Set<EventLoop>();
  readonly broadcasts = new Map<End, string>();
  readonly locks = new WebLocks();
  lastId = 0;
}

/** What a new worker gets from the thread that starts it. */
export interface WorkerStart {
  readonly threads: Threads;
  readonly id: number;
  readonly name: string;
  /** An absolute path. */
  readonly path: string;
  /** The code of the worker, unless it is in the file at `path`. */
  readonly text: string | undefined;
  readonly argv: readonly string[];
  /** Replaces members of the worker's `process`. */
  readonly inherited: object;
  readonly outputs: Outputs;
  readonly hasInput: boolean;
  readonly ending: Ending;
  readonly parentEnd: End;
  /** `workerData`, and the data of `setEnvironmentData`. */
  readonly parcel: Parcel;
}

interface Options {
  readonly eval?: boolean;
  readonly name?: string;
  readonly argv?: readonly unknown[];
  readonly execArgv?: readonly string[];
  readonly env?: ProcessEnvironment | typeof SHARE_ENV;
  readonly workerData?: unknown;
  readonly transferList?: readonly unknown[];
  readonly stdin?: boolean;
  readonly stdout?: boolean;
  readonly stderr?: boolean;
}

/** The thread that starts workers. */
interface Parent extends Thread {
  readonly threads: Threads;
  readonly environmentData: Map<unknown, unknown>;
  spawn(start: WorkerStart): Thread;
}

/** @param ownStart how this thread was started; undefined for the main thread */
export function createWorkerThreads(
  thread: Omit<Parent, 'environmentData'>,
  ownStart: WorkerStart | undefined,
): object {
  const { loop, threads } = thread;
  const [workerData, environmentData] = (
    ownStart ? unpack(ownStart.parcel, loop).data : [null, new Map()]
  ) as [unknown, Map<unknown, unknown>];
  const parent = { ...thread, environmentData };
  return {
    ...createChannels(loop, threads.broadcasts),
    Worker: class Worker extends SimulatedWorker {
      constructor(file: unknown, options: Options = {}) {
        super(parent, file, options);
      }
    },
    isMainThread: ownStart === undefined,
    threadId: ownStart?.id ?? 0,
    threadName: ownStart?.name ?? '',
    parentPort: ownStart === undefined ? null : createPort(ownStart.parentEnd, loop),
    workerData,
    resourceLimits: {},
    getEnvironmentData: (key: unknown) => environmentData.get(key),
    setEnvironmentData(key: unknown, value: unknown) {
      if (value === undefined) environmentData.delete(key);
      else environmentData.set(key, value);
    },
  };
}

class SimulatedWorker extends EventEmitter {
  threadId: number;
  readonly resourceLimits = {};
  readonly performance = {
    eventLoopUtilization: (...earlier: unknown[]) =>
      this.#thread.process.getBuiltinModule('perf_hooks').performance.eventLoopUtilization(...earlier),
  };
  readonly stdin: Writable | null;
  readonly stdout = new Readable({ read() {} });
  readonly stderr = new Readable({ read() {} });
  readonly #parent: Parent;
  readonly #port: Untyped;
  readonly #handle: Handle;
  readonly #thread: Thread;
  /** Tells the parent that the worker has ended. */
  readonly #report: (status: number, errors: readonly unknown[]) => void;

  constructor(parent: Parent, file: unknown, options: Options) {
    super();
    const { process, loop, threads } = parent;
    const [ownEnd, parentEnd] = End.pair();
    checkOptions(options);
    const source = sourceOf(file, options, process.cwd());
    const parcel = pack([options.workerData, parent.environmentData], options.transferList);
    const { kill, cwd, env, title, pid, ppid } = process;
    this.threadId = ++threads.lastId;
    this.#parent = parent;
    this.#port = createPort(ownEnd, loop).on('message', (data: unknown) => this.emit('message', data));
    this.#port.unref();
    this.#handle = loop.handle('MessagePort');
    this.#handle.setActive(true);
    this.#report = loop.bind('WORKER', (status, errors) => this.#exited(status, errors));
    loop.poll(() => this.emit('online'));
    this.#thread = parent.spawn({
      ...{ threads, parentEnd, parcel, ...source },
      id: this.threadId,
      name: options.name ?? '',
      hasInput: options.stdin === true,
      argv: (options.argv ?? []).map(String),
      inherited: {
        kill,
        cwd,
        title,
        pid,
        ppid,
        execArgv: [...(options.execArgv ?? [])],
        env: options.env === SHARE_ENV ? env : Object.assign(createEnvironment({}), options.env ?? env),
      },
      outputs: {
        1: options.stdout ? this.#outputTo(this.stdout) : parent.outputs[1],
        2: options.stderr ? this.#outputTo(this.stderr) : parent.outputs[2],
      },
      ending: { exited: (status) => this.#end(status), crashed: (_, error) => this.#end(1, [copyOf(error)]) },
    });
    this.stdin = options.stdin ? inputOf(this.#thread) : null;
    threads.workers.add(this.#thread.loop);
    parent.cleanUps.push(() => this.#end(1));
    process.nextTick(() => process.emit('worker', this));
  }

  postMessage(data: unknown, transferList?: unknown): void {
    this.#port.postMessage(data, transferList);
  }

  terminate(): Promise<number | undefined> {
    if (this.threadId < 0) return Promise.resolve(undefined);
    this.ref();
    this.#end(1);
    return new Promise((resolve) => this.once('exit', resolve));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.terminate();
  }

  getHeapSnapshot(): never {
    return unsupported('worker.getHeapSnapshot', insteadDefault);
  }

  ref(): void {
    this.#handle.ref();
  }

  unref(): void {
    this.#handle.unref();
  }

  #outputTo(stream: Readable): Outputs[1] {
    const push = this.#parent.loop.bind('WORKER', (chunk: Buffer) => stream.push(chunk));
    return { write: (chunk) => push(Buffer.from(chunk)) };
  }

  #end(status: number, errors: readonly unknown[] = []): void {
    const { loop, cleanUps } = this.#thread;
    if (!this.#parent.threads.workers.delete(loop)) return;
    for (const task of cleanUps) task();
    loop.closeSockets();
    loop.stop();
    this.#report(status, errors);
    closePortsOf(loop);
  }

  #exited(status: number, errors: readonly unknown[]): void {
    this.threadId = -1;
    this.#handle.setActive(false);
    endOf(this.#port)?.close();
    this.stdout.push(null);
    this.stderr.push(null);
    try {
      for (const error of errors) this.emit('error', error);
    } finally {
      this.#parent.loop.closing(() => this.emit('exit', status));
    }
  }
}

/** As in Node, the class of an error does not leave its thread. */
function copyOf(error: unknown): unknown {
  const { serializeError, deserializeError } = nodeInternals().require('internal/error_serdes');
  return deserializeError(serializeError(error));
}

function checkOptions({ argv = [], execArgv = [], env, name = '' }: Options): void {
  const { validateArray, validateObject, validateString } = nodeInternals().require('internal/validators');
  validateArray(argv, 'options.argv');
  validateArray(execArgv, 'options.execArgv');
  validateString(name, 'options.name');
  if (env !== SHARE_ENV) validateObject(env ?? {}, 'options.env');
  const preload = execArgv.find((flag) => /^(-r|--require|--import|--(experimental-)?loader)\b/.test(flag));
  if (preload !== undefined)
    unsupported(`a worker with ${preload}`, 'import that module at the top of the worker');
}

function inputOf({ loop, process }: Thread): Writable {
  const push = (chunk: Buffer | null, done: () => void) => {
    loop.poll(() => process.stdin.push(chunk));
    done();
  };
  return new Writable({ write: (chunk, _, done) => push(chunk, done), final: (done) => push(null, done) });
}

function sourceOf(file: Untyped, options: Options, directory: string): Pick<WorkerStart, 'path' | 'text'> {
  const { codes } = nodeInternals().require('internal/errors');
  if (options.eval) {
    if (typeof file === 'string') return { path: posix.join(directory, '[worker eval]'), text: file };
    throw new codes.ERR_INVALID_ARG_VALUE(
      'options.eval',
      true,
      "must be false when 'filename' is not a string",
    );
  }
  if (file?.protocol === 'data:') {
    const [, type, content] = /^([^,]*),?(.*)$/s.exec(decodeURIComponent(file.pathname + file.search))!;
    const text = type!.endsWith(';base64') ? Buffer.from(content!, 'base64').toString() : content;
    return { path: posix.join(directory, '[worker data].mjs'), text };
  }
  if (file?.protocol !== undefined) return { path: simulatedPaths.fromUrl(file), text: undefined };
  if (typeof file !== 'string') throw new codes.ERR_INVALID_ARG_TYPE('filename', ['string', 'URL'], file);
  if (!/^\.{0,2}\//.test(file)) throw new codes.ERR_WORKER_PATH(file);
  return { path: posix.resolve(directory, file), text: undefined };
}
