/** What the end of a process means for its machine, and how signals reach it. */
import { constants } from 'node:os';
import { hideOwnFrames } from '../../guards/nondeterminism.ts';
import type { ProcessHost } from '../../world/process-host.ts';
import type { EventLoop } from '../loop/event-loop.ts';
import type { Ending } from './lifetime.ts';
import type { Thread } from './thread.ts';

/** What a process gets from outside, and what happens when it ends. */
export interface ProcessOptions {
  /** The arguments after the path of the program. */
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Receives the lines of its standard output, without the line break. Default: they are printed. */
  onLine?(line: string): void;
  /** A supervisor starts the process again this long after it has ended. */
  readonly restartMs?: number;
  /** Whether an uncaught error merely ends the process, instead of being an error of the run. */
  readonly mayCrash?: boolean;
  /** How long the process may take to exit after SIGTERM. If this is set, the process is expected to handle the signal. */
  readonly graceMs?: number;
}

/** The same grace period as in Kubernetes. */
const graceMsDefault = 30_000;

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
      loop.poll(() => this.#receive(constants.signals.SIGTERM));
      return new Promise(() => {});
    });
  }

  /** The process sends a signal to itself. Handlers are called in the poll phase; without one, it ends at once. */
  signal(number: number): void {
    if (namesOf(number).some((name) => this.#process.listenerCount(name) > 0)) {
      this.#loop.poll(() => this.#receive(number));
      return;
    }
    this.#receive(number);
    if (!this.#loop.isRunning) throw new Error(`the process was ended by signal ${number}`);
  }

  exited(status: number, decision: Error): void {
    const { restartMs, mayCrash } = this.#options;
    const isFailure = status !== 0 && restartMs === undefined && !mayCrash && !this.#isStopping;
    const { id, run, output } = this.#host;
    if (status !== 0 && !this.#isStopping) run.absences.gaveUp(id, [output.stdout, output.stderr]);
    decision.message += ', and nothing restarts it';
    this.#exit(status, isFailure ? decision : undefined);
  }

  crashed(status: number, error: unknown): void {
    const { mayCrash = false } = this.#options;
    this.#isCrash = true;
    this.#host.run.absences.crashed(this.#host.id, error);
    if (mayCrash) {
      const text = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
      this.#host.print('stderr', `Uncaught ${text}`);
    } else hideOwnFrames(error);
    // The world decides whether a fault of the disk is to blame.
    this.#host.onUncaught(() => mayCrash);
    this.#host.uncaught(error);
    this.#exit(status);
  }

  #receive(number: number): void {
    const names = namesOf(number);
    const handled = names.filter((name) => name !== 'SIGKILL' && this.#process.emit(name, name, number));
    if (handled.length > 0 || names.some((name) => harmless.has(name))) return;
    this.#isCrash = this.#options.graceMs === undefined;
    this.#exit(128 + number);
  }

  #exit(status: number, error?: Error): void {
    for (const task of this.#cleanUps) task();
    this.#host.exit(status, this.#isStopping ? undefined : this.#options.restartMs, error);
  }
}

const namesOf = (number: number): string[] =>
  Object.entries(constants.signals).flatMap(([name, value]) => (value === number ? [name] : []));
