/**
 * A Go program as a simulated process. Its WebAssembly module runs on the event loop, the files and the sockets of a simulated Node, through
 * Go's own `wasm_exec.js` and the imports that `overlay/` declares.
 */
import type { ProcessHost } from '../../../engine/world/programs/process-host.ts';
import { whereIn } from '../../../sandbox/guards/nondeterminism.ts';
import { expectSlowEvent } from '../../../sandbox/guards/pump.ts';
import { type Refusal, refuse } from '../../../sandbox/guards/unsupported.ts';
import type { Untyped } from '../../../sandbox/modules/node-internals.ts';
import { addFiles } from '../../process/files/fs.ts';
import { addSockets } from '../../process/net/sockets.ts';
import type { Project } from '../../process/project.ts';
import { createRuntime, type Runtime } from '../../process/runtime.ts';
import {
  diskErrorText,
  givingUpMs,
  type ProcessOptions,
  signalNames,
} from '../../process/system/supervision.ts';
import type { GoBinary } from '../build/build.ts';
import type { Imports, Loan } from './instance-pool.ts';
import { GoSockets } from './sockets.ts';
import { errorOf, framesIn, loopIn } from './stacks.ts';
import { GoStreams } from './streams.ts';

/** A program that is ready to start, in any number of processes. */
export interface GoProgram {
  /** How reports call it. */
  readonly name: string;
  /** What to do if it needs something that WebAssembly lacks. */
  readonly advice: string;
  readonly binary: GoBinary;
  readonly project: Project;
  /** Lends an instance of its module that is ready to start. */
  borrowInstance(imports: Imports): Loan;
  /** Evaluates `wasm_exec.js` with these global variables, to which it adds the class `Go`. */
  evaluateGlue(globals: object): void;
}

/** The status with which Go exits after a panic or a fatal error. */
const crashStatus = 2;
/** The text of `syscall.ENOSYS`, which `syscall.Missing` returns, and so do the stubs that some packages have for WebAssembly. */
const notImplemented = 'not implemented on js';
/** The second is the error of `exec.LookPath`. */
const missingSigns = [notImplemented, 'executable file not found'];
/** The functions of `fs` that Go's port calls with a callback, besides `read` and `readdir`. */
const fileCalls =
  'open close write fsync stat lstat fstat mkdir rmdir unlink rename link symlink readlink truncate ftruncate chmod fchmod chown fchown lchown utimes'.split(
    ' ',
  );
/**
 * Programs often try a missing call and go on. One that gives up within this time is taken to have needed it, whatever it says.
 * That allows for the longest stall at a lock, which is `stallMsMax` in `overlay/runtime.go`.
 */
const atOnceMs = 5;
/** Go takes a monotonic time of zero for none. */
const uptimeNs = 1e9;
/** Go's scheduler reads the clock all the time, and `overlay/runtime.go` puts a busy goroutine to sleep long before this many reads. */
const clockReadsFree = 1_000_000;

/** Returns a function that writes a line to the standard input of the process. */
export function startGoProcess(
  program: GoProgram,
  host: ProcessHost,
  options: ProcessOptions,
): Runtime['writeLine'] {
  const runtime: Runtime = createRuntime(host, options, {
    worker: undefined,
    builtin: (name) => runtime.library.require(name),
    globals: () => ({}),
    spawn: () => refuse({ capability: 'threads', instead: program.advice }),
  });
  host.run.missingFeatures.note({ kind: 'pre-emption', name: program.name, host: host.id });
  host.run.unseenSteps.inWebAssembly.add(host.id);
  for (const name of program.binary.withoutAssembly)
    host.run.missingFeatures.note({ kind: 'assembly', name, host: host.id });
  runtime.start(() => void new GoProcess(program, host, runtime, options).run(options.argv));
  return runtime.writeLine;
}

class GoProcess {
  readonly #program: GoProgram;
  readonly #host: ProcessHost;
  readonly #runtime: Runtime;
  readonly #streams: GoStreams;
  readonly #sockets: GoSockets;
  /** The instance of the class in `wasm_exec.js`. */
  readonly #go: Untyped;
  /** What package syscall calls. Go adds `deliverSignal`. */
  readonly #system: Untyped;
  readonly #signalListeners = new Map<number, () => void>();
  #loan: Loan | undefined;
  #exitStatus: number | undefined;
  /** The last call that has failed because it is not simulated, and when. */
  #missing: { readonly refusal: Refusal; readonly atMs: number } | undefined;
  /** The last error that a fault of the disk has caused, and when. */
  #diskError: { readonly error: Error; readonly atMs: number } | undefined;

  constructor(program: GoProgram, host: ProcessHost, runtime: Runtime, { onLine }: ProcessOptions) {
    const { loop, library, process } = runtime;
    this.#program = program;
    this.#host = host;
    this.#runtime = runtime;
    loop.clock.readsFree = clockReadsFree;
    this.#streams = new GoStreams(runtime, onLine !== undefined);
    addFiles(runtime, host, program.project);
    this.#sockets = new GoSockets(addSockets({ host, loop, library }), host.sockets.address);
    this.#system = {
      hostname: host.id,
      missing: (name: string, stack: string) => this.#noteMissing(name, stack),
      refuse: (capability: string) => loop.poll(() => refuse({ capability, instead: 'use less data' })),
      raise: (signal: number) => loop.poll(() => process.kill(process.pid, signal)),
    };
    const globals: Untyped = this.#globals();
    program.evaluateGlue(globals);
    this.#go = new globals.Go();
  }

  run(argv: readonly string[]): void {
    const go = this.#go;
    const { loop, process } = this.#runtime;
    const resume = go._resume.bind(go);
    Object.assign(go, {
      argv,
      env: { HOSTNAME: this.#host.id, USER: 'root', ...process.env },
      exit: (status: number) => {
        this.#exitStatus = status;
      },
      // Every callback enters Go through this method.
      _resume: () => this.#enter(resume),
    });
    loop.keepAliveWhile(() => this.#signalListeners.size > 0);
    // With nothing left to wait for, the event with this id makes Go report a deadlock.
    process.on('beforeExit', () => Object.assign(go, { _pendingEvent: { id: 0 } })._resume());
    // The first process of a thread compiles the module.
    expectSlowEvent();
    const loan = this.#program.borrowInstance(this.#imports());
    this.#loan = loan;
    void this.#host.ended.then(loan.end);
    this.#host.run.cleanUps.push(loan.end);
    this.#enter(() => go.run(loan.instance).catch((error: Error) => this.#trapped(error)));
  }

  /** All that the program can reach of JavaScript. Without `fetch`, package net/http uses sockets. */
  #globals(): object {
    const { library, loop, process } = this.#runtime;
    const files = library.require('fs');
    const streams = this.#streams;
    const call = (name: string, args: readonly Untyped[]) =>
      files[name](...args.slice(0, -1), (error: Error | null, result: unknown) => {
        if (error?.cause !== undefined) this.#diskError = { error, atMs: loop.clock.peek() };
        args.at(-1)(error ?? null, result);
      });
    const fs = {
      ...Object.fromEntries(fileCalls.map((name) => [name, (...args: unknown[]) => call(name, args)])),
      // Node sorts the names, which Go leaves to the functions of package os that promise it.
      readdir: (path: string, done: (error: Error | null, names?: string[]) => void) =>
        call('readdir', [
          path,
          (error: Error | null, names?: string[]) =>
            done(error, names && this.#host.run.linux.inDirectoryOrder(this.#host.diskName, names, String)),
        ]),
      constants: files.constants,
      fstatSync: files.fstatSync,
      writeSync: (_: number, bytes: Uint8Array) => streams.printFromRuntime(bytes),
      read: (...args: Untyped[]) =>
        args[0] === 0 ? streams.read(args[1], (count) => args.at(-1)(null, count)) : call('read', args),
    };
    return {
      ...{ Object, Array, Uint8Array, TextEncoder, TextDecoder },
      fs,
      process,
      path: library.require('path'),
      crypto: { getRandomValues: (bytes: Uint8Array) => library.require('crypto').randomFillSync(bytes) },
      // The glue reads these once. Its clocks and timers are replaced below.
      Date: { now: () => 0 },
      performance: { now: () => 0 },
      system: this.#system,
      sockets: this.#sockets,
    };
  }

  #imports(): Imports {
    const go = this.#go;
    const { clock, timers } = this.#runtime.loop;
    const timeouts = new Map<number, NodeJS.Timeout>();
    let lastTimeout = 0;
    const memory = (at: number, length: number) => new Uint8Array(go.mem.buffer, at >>> 0, length);
    // In Go's own imports, arguments and results follow the return address on the stack.
    const setResult = (stack: number, offset: number, value: number) => {
      go.mem.setUint32((stack >>> 0) + offset, value % 2 ** 32, true);
      go.mem.setUint32((stack >>> 0) + offset + 4, Math.floor(value / 2 ** 32), true);
    };
    return {
      gojs: {
        ...go.importObject.gojs,
        'runtime.nanotime1': (stack: number) => setResult(stack, 8, uptimeNs + clock.elapsedNs()),
        // The glue's own timers resume a program again and again until it has cleared them, even if it has ended.
        'runtime.scheduleTimeoutEvent': (stack: number) => {
          const id = ++lastTimeout;
          const ms = Number(go.mem.getBigInt64((stack >>> 0) + 8, true));
          timeouts.set(
            id,
            timers.setTimeout(() => timeouts.delete(id) && go._resume(), ms),
          );
          go.mem.setInt32((stack >>> 0) + 16, id, true);
        },
        'runtime.clearTimeoutEvent': (stack: number) => {
          const id = go.mem.getInt32((stack >>> 0) + 8, true);
          timers.clearTimeout(timeouts.get(id));
          timeouts.delete(id);
        },
        // Programs use `UnixNano` for ids and seeds, so two readings should differ.
        'runtime.walltime': (stack: number) => {
          const us = Math.round(clock.now() * 1000);
          setResult(stack, 8, Math.floor(us / 1e6));
          go.mem.setInt32((stack >>> 0) + 16, (us % 1e6) * 1000 + (clock.elapsedNs() % 1000), true);
        },
      },
      skerry: {
        print: (fd: number, at: number, length: number) => this.#streams.print(fd, memory(at, length)),
        read: (id: number, at: number, length: number) => this.#sockets.read(id, memory(at, length)),
        write: (id: number, at: number, length: number) => this.#sockets.write(id, memory(at, length)),
        polls: (at: number, length: number) =>
          this.#notePolling(new TextDecoder().decode(memory(at, length))),
        handleSignal: (signal: number, isHandled: number) => this.#handleSignal(signal, isHandled !== 0),
      },
    };
  }

  /** Runs goroutines until all of them wait, or the program has ended. */
  #enter(task: () => void): void {
    const { loop, process } = this.#runtime;
    // After the end of its loan, the instance may belong to another process.
    if (!loop.isRunning || this.#loan?.instance === undefined) return;
    try {
      task();
    } catch (error) {
      this.#trapped(error as Error);
    }
    const report = this.#streams.flushRuntime(this.#exitStatus === crashStatus);
    if (report?.startsWith('fatal error: out of memory'))
      refuse({
        capability: 'more than the 4 GB of memory that WebAssembly has',
        instead: 'use smaller caches and buffers',
      });
    if (this.#exitStatus === undefined) return;
    // `log.Fatal` and `panic(err)` are how Go leaves an error uncaught. For that of a disk, the world then knows what to do.
    const givesUp = this.#exitStatus !== 0 && !/^(panic: runtime|fatal) error/.test(report ?? '');
    const nowMs = loop.clock.peek();
    if (givesUp && this.#missing !== undefined && nowMs < this.#missing.atMs + atOnceMs)
      refuse(this.#missing.refusal);
    const lastWords = [report, ...this.#recentMessages()].join();
    if (givesUp && lastWords.includes(notImplemented))
      refuse(
        this.#missing?.refusal ?? {
          capability: `a function that is ${notImplemented}`,
          instead: this.#program.advice,
        },
      );
    const { error, atMs = Number.NEGATIVE_INFINITY } = this.#diskError ?? {};
    // A panic may also be the damage that an ignored error has done.
    const isAboutDisk = report === undefined || diskErrorText.test(lastWords);
    if (givesUp && isAboutDisk && nowMs < atMs + givingUpMs) loop.owner.uncaught(error);
    else if (report !== undefined) loop.owner.uncaught(errorOf(report, this.#program.binary));
    else process.exit(this.#exitStatus);
  }

  /** What the program has printed just now. An older message does not explain why it ends. */
  #recentMessages(): (string | undefined)[] {
    const { printedUs, output, run } = this.#host;
    const isRecent = (us = Number.NEGATIVE_INFINITY) => run.nowUs < us + 1000 * givingUpMs;
    return [
      ...(Object.values(printedUs).some(isRecent) ? [this.#streams.lastMessage] : []),
      ...(isRecent(printedUs.stderr) ? [output.stderr.at(-1)] : []),
    ];
  }

  /** Go's own errors are panics. So an exception of JavaScript or WebAssembly is a limit of this way to run it. */
  #trapped({ message }: Error): never {
    const capability = /call stack/.test(message)
      ? 'calls that are nested more deeply than WebAssembly allows'
      : `something that fails in WebAssembly (${message})`;
    return refuse({ capability, instead: this.#program.advice });
  }

  #handleSignal(signal: number, isHandled: boolean): void {
    const { process } = this.#runtime;
    const [name] = signalNames(signal);
    const listeners = this.#signalListeners;
    if (name === undefined || /^SIG(KILL|STOP)$/.test(name) || listeners.has(signal) === isHandled) return;
    if (isHandled)
      process.on(name, listeners.set(signal, () => this.#system.deliverSignal(signal)).get(signal));
    else process.off(name, listeners.get(signal));
    if (!isHandled) listeners.delete(signal);
  }

  #notePolling(stack: string): void {
    const { id, run } = this.#host;
    run.missingFeatures.note({ kind: 'polling', name: loopIn(stack, this.#program.binary), host: id });
  }

  #noteMissing(name: string, stack: string): void {
    const { id, run } = this.#host;
    const where = whereIn(framesIn(stack, this.#program.binary).map(({ file, line }) => ({ file, line })));
    const refusal = { capability: name, instead: this.#program.advice, ...(where && { where }) };
    this.#missing = { refusal, atMs: this.#runtime.loop.clock.peek() };
    run.missingFeatures.note({ kind: 'system-call', name, host: id, refusal, signs: missingSigns });
  }
}
