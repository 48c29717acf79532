/** The modules `fs` and `fs/promises` of a simulated process. */
import realFs from 'node:fs';
import { promisify } from 'node:util';
import type { Host } from '../../../protocols/host.ts';
import type { SimulatedDisk } from '../../world/host-disk.ts';
import type { ActiveHandles } from '../active-handles.ts';
import type { Project } from '../project.ts';
import { errorFor, invalidArgument } from './errors.ts';
import { createOperations, type Step, type Steps } from './operations.ts';
import { Dirent, Stats } from './stats.ts';
import { FileTree, type Outputs } from './tree.ts';

// Captured at load, because guards replace them during a run.
const { ReadStream, WriteStream } = realFs;

type AnyFunction = (...args: unknown[]) => unknown;
type Functions = Record<string, AnyFunction>;

/** What is not simulated is inherited from Node's module, whose functions are guarded. */
export function createFileSystem(
  host: Host<never>,
  project: Project,
  outputs: Outputs,
  activeHandles: ActiveHandles,
): object {
  const disk = host.disk as SimulatedDisk;
  const tree = new FileTree(disk.immediate, project, outputs, {
    nowMs: () => host.clock.now(),
    // Explanations of failures show it, and faults can wait for it.
    renamed: ({ syscall, path, dest }) => host.log(syscall, { path, ...(dest !== undefined && { dest }) }),
  });

  function taken<T>(steps: Steps<T>, { operation, syscall, path, run }: Step): IteratorResult<Step, T> {
    let result: unknown;
    try {
      disk.immediate.attempt(operation, syscall, path);
      result = run();
    } catch (error) {
      return steps.throw(errorFor(error, { syscall, path: path || undefined }));
    }
    return steps.next(result);
  }

  function atOnce<T>(steps: Steps<T>): T {
    let next = steps.next();
    while (next.done !== true) next = taken(steps, next.value);
    return next.value;
  }

  async function inTime<T>(steps: Steps<T>): Promise<T> {
    let next = steps.next();
    while (next.done !== true) {
      activeHandles.count += 1;
      await disk.delay(next.value.operation);
      activeHandles.count -= 1;
      // As in Node, these errors have no stack. Recording one takes longer than most operations.
      const { stackTraceLimit } = Error;
      Error.stackTraceLimit = 0;
      try {
        next = taken(steps, next.value);
      } finally {
        Error.stackTraceLimit = stackTraceLimit;
      }
    }
    return next.value;
  }

  const functions: Functions = {};
  const promised: Record<string, (...args: unknown[]) => Promise<unknown>> = {};
  for (const [name, operation] of Object.entries(createOperations(tree, host.random))) {
    const steps = operation as (...args: unknown[]) => Steps<unknown>;
    const promising = (...args: unknown[]) => inTime(steps(...args));
    promised[name] = promising;
    functions[name] = Object.assign(withCallback(promising), { [promisify.custom]: promising });
    functions[`${name}Sync`] = function sync(...args) {
      try {
        return valuesOf(atOnce(steps(...args)))[0];
      } catch (error) {
        // The stack ends where the program has called the function.
        Error.captureStackTrace(error as Error, sync);
        throw error;
      }
    };
  }
  functions.exists = (path, callback) => void promised.exists!(path).then(callback as AnyFunction);
  for (const name of ['realpath', 'realpathSync'])
    Object.assign(functions[name]!, { native: functions[name] });

  const { open, close, read, write } = functions;
  /** Node's streams work on any functions of this kind. */
  const streamOf = (Stream: unknown) => {
    function FileStream(this: unknown, path: unknown, options?: unknown): unknown {
      const given = typeof options === 'string' ? { encoding: options } : (options as object);
      const args = [path, { ...given, fs: { open, close, read, write } }];
      // Packages such as graceful-fs call the constructor as a function.
      return this instanceof (Stream as typeof ReadStream)
        ? Reflect.apply(Stream as AnyFunction, this, args)
        : Reflect.construct(Stream as typeof ReadStream, args);
    }
    FileStream.prototype = (Stream as typeof ReadStream).prototype;
    return FileStream as AnyFunction;
  };
  const [reading, writing] = [streamOf(ReadStream), streamOf(WriteStream)];
  const createReadStream = (path: unknown, options: unknown) => reading(path, options);
  const createWriteStream = (path: unknown, options: unknown) => writing(path, options);

  /** What `open` of `fs/promises` returns. */
  const handleOf = (fd: number) => ({
    fd,
    ...Object.fromEntries(
      Object.entries(handleMethods).map(([method, name]) => [
        method,
        (...args: unknown[]) => promised[name]!(fd, ...args),
      ]),
    ),
    createReadStream: (options: object) => createReadStream('', { ...options, fd }),
    createWriteStream: (options: object) => createWriteStream('', { ...options, fd }),
    [Symbol.asyncDispose ?? Symbol.for('nodejs.asyncDispose')]: () => promised.close!(fd),
  });
  const promises = {
    ...Object.fromEntries(Object.entries(promised).filter(([name]) => name in realFs.promises)),
    open: async (...args: unknown[]) => handleOf((await promised.open!(...args)) as number),
  };
  const own = {
    ...functions,
    promises,
    Stats,
    Dirent,
    createReadStream,
    createWriteStream,
    ReadStream: reading,
    WriteStream: writing,
    FileReadStream: reading,
    FileWriteStream: writing,
  };
  Object.setPrototypeOf(promises, realFs.promises);
  return Object.create(realFs, Object.getOwnPropertyDescriptors(own));
}

/** The methods of a file handle, and the functions that they call with its number. */
const handleMethods = {
  close: 'close',
  read: 'read',
  write: 'write',
  sync: 'fsync',
  datasync: 'fdatasync',
  stat: 'fstat',
  readFile: 'readFile',
  writeFile: 'writeFile',
  appendFile: 'appendFile',
  truncate: 'ftruncate',
  utimes: 'futimes',
} as const;

/** What a callback receives. `read` and `write` return several values as an object. */
const valuesOf = (result: unknown): unknown[] => {
  const isCount =
    typeof result === 'object' && result !== null && 'buffer' in result && !ArrayBuffer.isView(result);
  return isCount ? Object.values(result) : [result];
};

const withCallback =
  (promising: (...args: unknown[]) => Promise<unknown>): AnyFunction =>
  (...args) => {
    const callback = args.pop();
    if (typeof callback !== 'function') throw invalidArgument('cb', 'of type function', callback);
    void promising(...args).then(
      (result) => callback(null, ...valuesOf(result)),
      (error) => callback(error),
    );
  };
