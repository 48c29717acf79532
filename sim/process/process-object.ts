/** The object `process` of a simulated process, and how the process ends: by itself, or because of a signal. */
import { EventEmitter } from 'node:events';
import { constants } from 'node:os';
import type { Readable, Writable } from 'node:stream';
import type { ProcessHost } from '../world/process-host.ts';
import type { ActiveHandles } from './active-handles.ts';
import { systemError } from './files/errors.ts';
import { usage } from './system.ts';

// Captured at load, because guards replace them during a run.
const realProcess = process;
const RealMath = Math;
const { version, versions, release } = process;

/** The exit code of a program whose top-level `await` never settles. */
const unsettledCode = 13;

/** What a process gets from outside, and what happens when it ends. */
export interface ProcessOptions {
  /** After the path of the program. */
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Receives the lines of its standard output, without the line break. Default: they are printed. */
  onLine?(line: string): void;
  /** A supervisor starts it again after this time. */
  readonly restartMs?: number;
  /** An uncaught error ends it, and is no error of the run. */
  readonly mayCrash?: boolean;
}

interface Parts {
  readonly stdin: Readable;
  readonly stdout: Writable;
  readonly stderr: Writable;
  readonly activeHandles: ActiveHandles;
  /** Ends all connections, as the system does when a process exits. */
  closeConnections(): void;
}

export interface Process extends EventEmitter {
  readonly env: Readonly<Record<string, string | undefined>>;
  exitCode: number | undefined;
  exit(code?: number): never;
}

/** @returns the process, and a function that notes that the program has run to its end */
export function createProcess(
  host: ProcessHost,
  { argv, env, restartMs, mayCrash = false }: ProcessOptions,
  { stdin, stdout, stderr, activeHandles, closeConnections }: Parts,
): { readonly process: Process; readonly loaded: () => void } {
  const { clock } = host;
  const hrtime = (since?: readonly [number, number]): [number, number] => {
    const ns = BigInt(RealMath.floor(clock.elapsed() * 1000)) * 1000n;
    const from = since === undefined ? 0n : BigInt(since[0]) * 1_000_000_000n + BigInt(since[1]);
    return [Number((ns - from) / 1_000_000_000n), Number((ns - from) % 1_000_000_000n)];
  };
  hrtime.bigint = () => BigInt(RealMath.floor(clock.elapsed() * 1000)) * 1000n;
  let isStopping = false;
  const receive = (signal: string): void => {
    if (process.emit(signal, signal, constants.signals[signal as NodeJS.Signals])) return;
    closeConnections();
    host.exit(128 + constants.signals[signal as NodeJS.Signals], isStopping ? undefined : restartMs);
  };
  // An orderly stop waits until the process ends, or kills it when its time is up.
  host.onStop(() => {
    isStopping = true;
    receive('SIGTERM');
    return new Promise(() => {});
  });

  let exitCode: number | undefined;
  /** Its stack shows where the program has decided on the exit code. */
  let decision: Error | undefined;
  const decide = (code: number | undefined, at: (code?: number) => void): void => {
    exitCode = code;
    decision = new Error();
    Error.captureStackTrace(decision, at);
  };
  let isExiting = false;
  let isUnsettled = false;
  /** Nothing that the program does afterwards has an effect. */
  const end = (): Error => {
    if (!isExiting) {
      isExiting = true;
      process.emit('exit', exitCode ?? 0);
    }
    const code = Number(exitCode ?? 0);
    const error = decision ?? new Error();
    const reason = isUnsettled ? ', because a top-level await never settled' : '';
    error.message = `the process exited with status ${code}${reason}, and nothing restarts it`;
    closeConnections();
    const isFailure = code !== 0 && restartMs === undefined && !mayCrash && !isStopping;
    host.exit(code, isStopping ? undefined : restartMs, isFailure ? error : undefined);
    return error;
  };

  let isLoaded = false;
  /** Whether an event that ends the process is under way. */
  let isEnding = false;
  let hasAnnounced = false;
  const isBusy = () => activeHandles.count > 0 || isRead(stdin);
  const endByItself = (): void => {
    isEnding = false;
    if (isBusy()) return;
    if (!hasAnnounced) {
      hasAnnounced = true;
      process.emit('beforeExit', exitCode ?? 0);
      return;
    }
    if (!isLoaded && exitCode === undefined) {
      isUnsettled = true;
      exitCode = unsettledCode;
      stderr.write(`Warning: Detected unsettled top-level await at ${argv[0]}\n`);
    }
    end();
  };
  host.onTurn(() => {
    if (isBusy()) hasAnnounced = false;
    else if (!isEnding) {
      isEnding = true;
      clock.after(0, endByItself);
    }
  });

  const own = {
    argv: ['node', ...argv],
    argv0: 'node',
    execArgv: [],
    execPath: '/usr/bin/node',
    env: { ...env },
    title: 'node',
    pid: 1,
    ppid: 0,
    platform: 'linux',
    arch: 'x64',
    version,
    versions,
    release,
    hrtime,
    ...usage,
    getuid: () => 0,
    getgid: () => 0,
    umask: () => 0o022,
    // The one in force, which passes errors on to the simulation.
    nextTick: (...args: Parameters<typeof realProcess.nextTick>) => realProcess.nextTick(...args),
    cwd: () => '/',
    uptime: () => clock.elapsed() / 1000,
    emitWarning: (warning: unknown) => host.log('warning', { text: String(warning) }),
    kill(pid: number, signal: string | number = 'SIGTERM'): true {
      if (pid !== own.pid) throw systemError('ESRCH', { syscall: 'kill' });
      if (signal !== 0) receive(String(signal));
      return true;
    },
    exit(code: number | undefined = exitCode): never {
      decide(code, own.exit);
      throw end();
    },
    stdin,
    stdout,
    stderr,
  };
  const setExitCode = (code?: number): void => decide(code, setExitCode);
  const process: Process = Object.defineProperty(Object.assign(new EventEmitter(), own), 'exitCode', {
    get: () => exitCode,
    set: setExitCode,
    enumerable: true,
    configurable: true,
  }) as EventEmitter & typeof own & { exitCode: number | undefined };
  return {
    process,
    loaded: () => {
      isLoaded = true;
    },
  };
}

/** Whether the program waits for input. */
const isRead = (stdin: Readable): boolean =>
  !stdin.readableEnded &&
  !stdin.destroyed &&
  (stdin.readableFlowing === true || stdin.listenerCount('readable') > 0);
