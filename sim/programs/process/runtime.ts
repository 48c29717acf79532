/** The core of a simulated thread: its event loop, its copies of Node's modules, `process` and `console`. */
import type { ProcessHost } from '../../engine/world/programs/process-host.ts';
import { running } from '../../sandbox/guards/running.ts';
import type { Untyped } from '../../sandbox/modules/node-internals.ts';
import { cryptoPart } from './crypto/crypto.ts';
import { fractionOf, lineCalling, sourcesOf } from './crypto/randomness.ts';
import { adaptIntrinsics } from './intrinsics/intrinsics.ts';
import { addAsyncHooks } from './loop/async-hooks.ts';
import { EventLoop } from './loop/event-loop.ts';
import { defineLazy, type LibraryScope, NodeLibrary } from './node-library.ts';
import { completeModule, refuseMissing } from './realm/builtins.ts';
import type { Global } from './realm/intrinsics.ts';
import { globalsOf } from './system/global-variables.ts';
import { Lifetime } from './system/lifetime.ts';
import { linuxPart } from './system/linux.ts';
import { osPart } from './system/os.ts';
import { performancePart } from './system/performance.ts';
import { completeProcess, createEmptyProcess } from './system/process-object.ts';
import { addStdio, LineWriter } from './system/stdio.ts';
import { createSubstitutes } from './system/substitutes.ts';
import { type ProcessOptions, Supervision } from './system/supervision.ts';
import type { Outputs, Thread } from './system/thread.ts';
import { zlibPart } from './system/zlib.ts';
import { adaptAtomics } from './threads/atomics.ts';
import { type LockClient, locksPart } from './threads/locks.ts';
import { createWorkerThreads, Threads, type WorkerStart } from './threads/workers.ts';

/** What a runtime needs from the rest of its process. */
export interface RuntimeContext extends Pick<LibraryScope, 'globals'> {
  /** Undefined for the main thread. */
  readonly worker: WorkerStart | undefined;
  /** What `require` returns for a built-in module. */
  builtin(name: string): unknown;
  /** Starts another thread of the process. */
  spawn(worker: WorkerStart): Thread;
}

export type Runtime = ReturnType<typeof createRuntime>;

const modules = [
  ...['process', 'console', 'timers', 'timers/promises', 'async_hooks', 'worker_threads'],
  ...['os', 'path', 'path/posix', 'path/win32', 'crypto', 'zlib', 'stream/web', 'perf_hooks'],
];

/** @param options its `argv` starts with the path of the program */
export function createRuntime(host: ProcessHost, options: ProcessOptions, context: RuntimeContext) {
  const { worker, builtin, spawn } = context;
  const process = createEmptyProcess();
  const primordials = { DateNow: () => Math.floor(loop.clock.now()) };
  const library = new NodeLibrary({ process, primordials, globals: context.globals }).add(linuxPart(process));
  const loop: EventLoop = new EventLoop(host, library, worker !== undefined);
  const cleanUps: (() => void)[] = [];
  const outputs = worker?.outputs ?? options.parent?.outputs ?? outputsOf(host, options, cleanUps);
  const thread: Thread = { process, loop, outputs, cleanUps };
  const threads = worker?.threads ?? new Threads();
  const supervision = worker === undefined ? new Supervision(host, options, thread) : undefined;
  const lifetime = new Lifetime(process, loop, supervision ?? worker!.ending);
  loop.owner = {
    uncaught: (error) => lifetime.uncaught(error),
    rejected: (reason, promise) => lifetime.rejected(reason, promise),
    handled: (promise) => lifetime.handled(promise),
    idle: (isAgain) => lifetime.idle(isAgain),
    substituteFor: createSubstitutes(process, loop),
    env: () => process.env,
  };

  const stdin = addStdio(thread, library, worker?.hasInput ?? true);
  addAsyncHooks(library, loop);
  const lockClient: LockClient = {
    table: threads.locks,
    id: () => `node-${process.pid}-${worker?.id ?? 0}`,
    bind(task) {
      const bound = loop.tasks.bind(task);
      return () => (running() === loop.owner ? bound() : loop.poll(bound));
    },
  };
  if (worker !== undefined) cleanUps.push(() => threads.locks.leave(lockClient));
  library
    .add(osPart(host, process, () => loop.clock.elapsed()))
    .add(zlibPart(loop))
    .add(locksPart(() => lockClient))
    .add(performancePart(loop, host.clock.now() - host.clock.elapsed()))
    .add(
      cryptoPart(
        loop,
        sourcesOf(
          host,
          `${host.id} ${host.boot} ${worker?.id ?? 0}${options.pid === undefined ? '' : ` ${options.pid}`}`,
        ),
      ),
    )
    .add({
      modules: {
        process: () => process,
        // Node's own modules need all of its members, too.
        worker_threads() {
          const simulated = createWorkerThreads({ ...thread, threads, spawn }, worker);
          defineLazy(simulated, 'locks', () => library.require('internal/locks').locks);
          return completeModule('worker_threads', simulated);
        },
      },
    });
  const signal = (number: number, pid: number) => supervision?.signal(number, pid) ?? false;
  const noteVariable = (name: string, isSet: boolean) => {
    if (isSet) host.unsetVariables.delete(name);
    else host.unsetVariables.set(name, options.isRelevant?.(name) ?? false);
  };
  completeProcess(process, { pid: host.pid, ...options, loop, library, signal, builtin, noteVariable });
  Object.assign(process, worker?.inherited);
  refuseMissing(process);

  return {
    ...thread,
    library,
    /** The built-in modules that the runtime simulates. */
    modules: Object.fromEntries(modules.map((name) => [name, (): Untyped => library.require(name)])),
    /** The global variables that the runtime simulates. Most are getters. */
    globals: globalsOf(library, loop),
    /** Replaces the members of JavaScript's own objects in a context that would show the real machine. */
    adapt(global: Global): void {
      const random = (): number =>
        host.run.coins.toss(loop.tasks.current.task, fractionOf(host.random), () => lineCalling(random));
      adaptIntrinsics(global, { now: () => loop.clock.now(), random, timeZone: () => process.env.TZ });
      adaptAtomics(global, loop, threads);
    },
    /** Runs the program as the first callback. `main` returns a promise if the program has a top-level `await`. */
    start: (main: () => Promise<unknown> | undefined) => lifetime.start(main),
    /** Writes a line to the standard input of the thread. */
    writeLine: (line: string) => loop.poll(() => stdin().push(`${line}\n`)),
  };
}

function outputsOf(host: ProcessHost, { onLine }: ProcessOptions, cleanUps: (() => void)[]): Outputs {
  const stdout = new LineWriter(onLine ?? ((line) => host.print('stdout', line)));
  const stderr = new LineWriter((line) => host.print('stderr', line));
  cleanUps.push(() => {
    stdout.flush();
    stderr.flush();
  });
  return { 1: stdout, 2: stderr };
}
