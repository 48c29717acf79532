/** What the end of a process means for its machine, and how signals reach it. */

import { processEndName } from '../../../engine/verdict/fatal-errors.ts';
import type { ProcessHost } from '../../../engine/world/programs/process-host.ts';
import { tidyStack } from '../../../sandbox/guards/nondeterminism.ts';
import type { EventLoop } from '../loop/event-loop.ts';
import { linesOfError } from '../tasks/causes.ts';
import type { Ending } from './lifetime.ts';
import { signals } from './linux.ts';
import type { Outputs, Thread } from './thread.ts';

/** How a process has ended by itself. */
export interface ProcessEnd {
  readonly status: number;
  /** What it has not caught, if it has crashed. */
  readonly error?: unknown;
}

/** What is told about the processes of a command. */
export interface CommandHooks {
  /** Receives the lines of the standard output, without the line break. Default: they are printed. */
  onLine?(line: string): void;
  /** Called when an orderly stop of the machine begins. */
  onStop?(): void;
  /** Called when the command ends by itself. If this returns true, the machine keeps running, and the run has not failed. */
  takesEnd?(end: ProcessEnd): boolean;
}

/** Starts the first program of a command. Returns a function that writes a line to the standard input of the one that is running. */
export type StartCommand = (host: ProcessHost, hooks: CommandHooks) => (line: string) => void;

/** What a process gets from outside, and what happens when it ends. */
export interface ProcessOptions extends CommandHooks {
  /** The arguments after the path of the program. */
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** A supervisor starts the process again this long after it has ended. */
  readonly restartMs?: number;
  /** Whether an uncaught error merely ends the process, instead of being an error of the run. */
  readonly mayCrash?: boolean;
  /** How long the process may take to exit after SIGTERM. If this is set, the process is expected to handle the signal. */
  readonly graceMs?: number;
  /** The options of Node itself. */
  readonly execArgv?: readonly string[];
  /** Its working directory. Default: `/`. */
  readonly directory?: string;
  /** Whether it is started by a tool such as `tsx`. */
  readonly hasTypeScript?: boolean;
  /** Whether an environment variable concerns the application, rather than one of its packages. */
  isRelevant?(name: string): boolean;
  /** Absent for the first process on the machine. */
  readonly pid?: number;
  /** Absent unless another process has started it. */
  readonly parent?: ParentProcess;
  /** Starts the next program of its command, once it has exited with status 0. */
  readonly next?: (() => void) | undefined;
  /** Like `next`, for any other status. Absent if that ends the command. */
  readonly nextAfterFailure?: (() => void) | undefined;
}

interface ParentProcess {
  readonly pid: number;
  readonly outputs: Outputs;
  /** @param signal the name of the signal that has ended the child */
  exited(status: number, signal?: string): void;
}

/** The running processes of each machine, by their ids. */
const processTables = new WeakMap<ProcessHost, Map<number, Supervision>>();

/** Sends a signal to a process, unless that has ended. */
export const signalProcess = (host: ProcessHost, pid: number, number: number): void =>
  processTables.get(host)?.get(pid)?.deliver(number);

/** The same grace period as in Kubernetes. */
export const graceMsDefault = 30_000;

/** A program that gives up this soon after an error of its disk does so because of that error. */
export const givingUpMs = 1_000;
/** How `strerror` describes such errors. */
export const diskErrorText = /input\/output error|no space left on device/i;
/** How JavaScript, Python and Go begin to describe a mistake in a program. Nobody gives up on purpose with one of these. */
export const mistakeText =
  /^((Type|Reference|Range|Syntax|Name|Attribute|Key|Index|UnboundLocal|ZeroDivision)Error|panic: runtime error):/;

/** What a program has printed this long before its last line does not say why it gave up. */
const lastWordsUs = 10_000;

/** Without a handler, Node goes on after these signals. */
const harmless = new Set(['SIGCHLD', 'SIGCONT', 'SIGPIPE', 'SIGURG', 'SIGUSR1', 'SIGWINCH', 'SIGXFSZ']);

export class Supervision implements Ending {
  readonly #host: ProcessHost;
  readonly #options: ProcessOptions;
  readonly #process: NodeJS.EventEmitter;
  readonly #loop: EventLoop;
  readonly #cleanUps: Thread['cleanUps'];
  #isStopping = false;
  /** Whether the process has ended without deciding to. */
  #isCrash = false;

  constructor(host: ProcessHost, options: ProcessOptions, { process, loop, cleanUps }: Thread) {
    this.#host = host;
    this.#options = options;
    this.#process = process;
    this.#loop = loop;
    this.#cleanUps = cleanUps;
    processTables.set(host, (processTables.get(host) ?? new Map()).set(options.pid ?? host.pid, this));
    if (options.parent !== undefined) return;
    // Promises of the host can fail outside the loop.
    host.onUncaught((error, isRejection) => {
      if (isRejection) loop.owner.rejected(error, undefined);
      else loop.owner.uncaught(error);
      return true;
    });
    host.setShutdown({ graceMs: options.graceMs ?? graceMsDefault, isCrash: () => this.#isCrash });
    // An orderly stop waits until the process ends, or kills it when its time is up.
    host.onStop(() => {
      this.#isStopping = true;
      options.onStop?.();
      // The command is between two of its programs.
      if (!loop.isRunning) host.exit(128 + signals.SIGTERM);
      loop.poll(() => this.#receive(signals.SIGTERM));
      return new Promise(() => {});
    });
  }

  /**
   * Sends a signal, and returns whether its receiver exists. Handlers are called in the poll phase. A process that signals itself and
   * has no handler ends at once.
   */
  signal(number: number, pid: number): boolean {
    const receiver = processTables.get(this.#host)!.get(pid);
    if (receiver === undefined || number === 0) return receiver !== undefined;
    if (receiver !== this || signalNames(number).some((name) => this.#process.listenerCount(name) > 0)) {
      receiver.deliver(number);
      return true;
    }
    this.#receive(number);
    if (!this.#loop.isRunning) throw new Error(`the process was ended by signal ${number}`);
    return true;
  }

  deliver(number: number): void {
    this.#loop.poll(() => this.#receive(number));
  }

  /** A step that prepares the start may fail if its command goes on without it. A server may not. */
  get #mayCrash(): boolean {
    const { mayCrash = false, nextAfterFailure } = this.#options;
    if (this.#host.run.disturbances.disturbedStarts.has(this.#host.id)) return true;
    return mayCrash || (nextAfterFailure !== undefined && !this.#host.hasListened);
  }

  exited(status: number, decision: Error, uncaught?: unknown): void {
    if (this.#givesUpOnDisk(uncaught)) return;
    const { restartMs } = this.#options;
    const { id, run, output, printedUs } = this.#host;
    const mayExit = restartMs !== undefined || this.#mayCrash || this.#isStopping || run.mayExit(id);
    const isFailure = status !== 0 && !mayExit;
    const sinceUs = Math.max(...Object.values(printedUs)) - lastWordsUs;
    const streams = (['stdout', 'stderr'] as const).filter((stream) => printedUs[stream]! >= sinceUs);
    if (status !== 0 && !this.#isStopping)
      run.missingFeatures.gaveUp(
        id,
        streams.map((stream) => output[stream]),
      );
    if (this.#handOver({ status, error: uncaught })) return;
    decision.name = processEndName;
    decision.message += ', and nothing restarts it';
    if (isFailure) {
      this.#noteEnding(uncaught, { exitStatus: status, decision });
      tidyStack(decision);
    }
    this.#exit(status, isFailure ? decision : undefined);
  }

  crashed(status: number, error: unknown): void {
    if (this.#givesUpOnDisk(error)) return;
    const mayCrash = this.#mayCrash;
    this.#isCrash = true;
    this.#host.run.missingFeatures.crashed(this.#host.id, error);
    if (this.#handOver({ status, error })) return;
    if (mayCrash) {
      const text = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
      this.#host.print('stderr', `Uncaught ${text}`);
    } else {
      this.#noteEnding(error);
      tidyStack(error);
    }
    if (mayCrash && (this.#options.parent ?? this.#options.nextAfterFailure)) return void this.#exit(status);
    // The world decides whether a fault of the disk is to blame.
    this.#host.onUncaught(() => mayCrash);
    this.#host.uncaught(error);
    this.#exit(status);
  }

  /**
   * Leaves it to the world to start the program again, if its disk has given it a reason to end. Returns whether it has.
   * @param uncaught what the program has not caught, if anything
   */
  #givesUpOnDisk(uncaught: unknown): boolean {
    const { name, message } = (uncaught ?? {}) as Partial<Error>;
    if (name === 'fatal error' || mistakeText.test(`${name}: ${message}`)) return false;
    const { parent, takesEnd } = this.#options;
    const reason = this.#host.reasonToGiveUp(givingUpMs);
    if (reason === undefined || this.#isStopping || (parent ?? takesEnd) !== undefined) return false;
    for (const task of this.#cleanUps) task();
    this.#host.uncaught(reason);
    return true;
  }

  #noteEnding(error: unknown, exit?: { readonly exitStatus: number; readonly decision: Error }): void {
    const { task } = this.#loop.tasks.current;
    const hasError = exit === undefined || error !== undefined;
    this.#host.run.accesses.endings.set(this.#host.id, {
      task,
      ...(hasError && { error }),
      ...(exit && { exitStatus: exit.exitStatus }),
      lines: linesOfError(hasError ? error : exit.decision, task),
    });
  }

  #receive(number: number): void {
    const names = signalNames(number);
    const handled = names.filter((name) => name !== 'SIGKILL' && this.#process.emit(name, name, number));
    if (handled.length > 0 || names.some((name) => harmless.has(name))) return;
    if (this.#handOver({ status: 128 + number })) return;
    this.#isCrash = this.#options.graceMs === undefined;
    this.#exit(128 + number, undefined, names[0]);
  }

  /** Ends the process if it is the last one of its command, and `takesEnd` wants that. Returns whether it has. */
  #handOver(end: ProcessEnd): boolean {
    const { next, nextAfterFailure, takesEnd } = this.#options;
    const isLast = (end.status === 0 ? next : nextAfterFailure) === undefined;
    if (this.#isStopping || !isLast || !takesEnd?.(end)) return false;
    for (const task of this.#cleanUps) task();
    this.#leaveMachine();
    this.#host.onUncaught(() => false);
    return true;
  }

  #leaveMachine(): void {
    processTables.get(this.#host)!.delete(this.#options.pid ?? this.#host.pid);
    this.#loop.closeSockets();
    this.#loop.stop();
  }

  #exit(status: number, error?: Error, signal?: string): void {
    const { parent, argv } = this.#options;
    const afterFailure = this.#mayCrash ? this.#options.nextAfterFailure : undefined;
    const next = status === 0 ? this.#options.next : afterFailure;
    for (const task of this.#cleanUps) task();
    if (parent !== undefined || (next !== undefined && !this.#isStopping)) {
      if (status !== 0 && signal === undefined)
        this.#host.run.missingFeatures.note({
          kind: 'process',
          name: argv[0] ?? 'node',
          host: this.#host.id,
        });
      this.#leaveMachine();
      if (parent !== undefined) parent.exited(status, signal);
      else this.#host.clock.after(0, next!);
      return;
    }
    if (error !== undefined) this.#host.output.hasGivenUp = true;
    this.#host.exit(status, this.#isStopping ? undefined : this.#options.restartMs, error);
  }
}

export const signalNames = (number: number): string[] =>
  Object.entries(signals).flatMap(([name, value]) => (value === number ? [name] : []));
