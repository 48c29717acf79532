/** The core of a simulated process: its event loop, its copies of Node's modules, `process` and `console`. */
import type { ProcessHost } from '../world/process-host.ts';
import { addAsyncHooks } from './loop/async-hooks.ts';
import { EventLoop } from './loop/event-loop.ts';
import { type LibraryScope, NodeLibrary, type Untyped } from './node-library.ts';
import { Lifetime } from './system/lifetime.ts';
import { osPart } from './system/os.ts';
import { completeProcess, createEmptyProcess, defineLazy } from './system/process-object.ts';
import { createStandIns } from './system/stand-ins.ts';
import { createConsole, createOutput, Input, LineWriter } from './system/stdio.ts';
import { type ProcessOptions, Supervision } from './system/supervision.ts';

/** What a runtime needs from the rest of its process. */
export interface RuntimeContext extends Pick<LibraryScope, 'globals'> {
  /** What `require` returns for a built-in module. */
  builtin(name: string): unknown;
}

export type Runtime = ReturnType<typeof createRuntime>;

/** @param options its `argv` starts with the path of the program */
export function createRuntime(host: ProcessHost, options: ProcessOptions, context: RuntimeContext) {
  const process = createEmptyProcess();
  const library = new NodeLibrary({
    process,
    primordials: { DateNow: () => Math.floor(loop.clock.now()) },
    globals: context.globals,
  });
  const loop: EventLoop = new EventLoop(host, library);
  const supervision = new Supervision(host, options, process, loop);
  const lifetime = new Lifetime(process, loop, supervision);
  loop.owner = {
    uncaught: (error) => lifetime.uncaught(error),
    rejected: (reason, promise) => lifetime.rejected(reason, promise),
    handled: (promise) => lifetime.handled(promise),
    idle: (isAgain) => lifetime.idle(isAgain),
    standIn: createStandIns(process, loop),
  };
  host.onUncaught((error, isRejection) => {
    if (isRejection) lifetime.rejected(error, undefined);
    else lifetime.uncaught(error);
    return true;
  });

  const outputs = {
    1: new LineWriter(options.onLine ?? ((line) => host.print('stdout', line))),
    2: new LineWriter((line) => host.print('stderr', line)),
  };
  supervision.cleanUps.push(() => {
    outputs[1].flush();
    outputs[2].flush();
  });
  let input: Input | undefined;
  const stdin = () => {
    input ??= new Input();
    return input;
  };
  loop.keepAliveWhile(() => input?.isAwaited === true);
  defineLazy(process, 'stdin', stdin);
  defineLazy(process, 'stdout', () => createOutput(1, outputs[1]));
  defineLazy(process, 'stderr', () => createOutput(2, outputs[2]));

  const console = () => createConsole(process.stdout, process.stderr);
  library.add({
    modules: {
      process: () => process,
      console,
      'internal/console/global': () => library.require('console'),
    },
  });
  library.add(osPart(host, process, () => loop.clock.elapsed()));
  addAsyncHooks(library, loop);
  const signal = (number: number) => supervision.signal(number);
  completeProcess(process, { ...options, loop, library, signal, builtin: context.builtin });

  const fromLibrary = (names: readonly string[]) =>
    Object.fromEntries(names.map((name) => [name, (): Untyped => library.require(name)]));
  const { setTimeout, clearTimeout, setInterval, clearInterval, setImmediate, clearImmediate } = loop.timers;
  return {
    process,
    loop,
    library,
    /** What is written to the file descriptors 1 and 2. */
    outputs,
    /** Called right before the process ends by itself. */
    cleanUps: supervision.cleanUps,
    /** The built-in modules that it simulates. */
    modules: fromLibrary(modules),
    /** The global variables that it simulates. */
    globals: {
      ...{ setTimeout, clearTimeout, setInterval, clearInterval, setImmediate, clearImmediate },
      process,
      console: library.require('console'),
      AbortSignal: new Proxy(AbortSignal, {
        get: (target, key) =>
          key === 'timeout' ? loop.owner.standIn('AbortSignal.timeout') : Reflect.get(target, key),
      }),
    },
    /** Runs the program as the first callback. `main` returns a promise if the program has a top-level `await`. */
    start: (main: () => unknown) => lifetime.start(main),
    /** Writes a line to its standard input. */
    writeLine: (line: string) => loop.poll(() => stdin().push(`${line}\n`)),
  };
}

const modules = [
  ...['process', 'console', 'timers', 'timers/promises', 'async_hooks'],
  ...['os', 'path', 'path/posix', 'path/win32'],
];
