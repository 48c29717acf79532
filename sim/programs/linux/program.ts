/** Starts a command on a simulated Linux, and decides what the end of its processes means for the machine. */

import { existsSync } from 'node:fs';
import { processEndName } from '../../engine/verdict/fatal-errors.ts';
import type { ProcessHost } from '../../engine/world/programs/process-host.ts';
import { unguarded } from '../../sandbox/guards/guards.ts';
import { type Refusal, refuse } from '../../sandbox/guards/unsupported.ts';
import { MonitorLines } from '../process/system/monitor-lines.ts';
import { LineWriter } from '../process/system/stdio.ts';
import { givingUpMs, graceMsDefault, type ProcessOptions } from '../process/system/supervision.ts';
import { failureResult } from './abi/errors.ts';
import { systemCalls } from './calls/table.ts';
import { programNameIn } from './command/names.ts';
import { StandardInput, StandardOutput } from './descriptors/streams.ts';
import { execute } from './exec.ts';
import { LinuxKernel, type MachineImage } from './kernel.ts';
import type { LinuxProcess, Termination } from './processes/process.ts';
import { isCrashSignal, nameOfSignal, SIGTERM } from './processes/signals.ts';

/** A command that is ready to start, on any number of machines. */
export interface LinuxProgram extends MachineImage {
  /** What reports call it. */
  readonly name: string;
  /** For `sh -c`. It gets the arguments of the scenario as `$@`. */
  readonly script: string;
  readonly cwd: string;
  /** The scenario overrides these. */
  readonly env: Readonly<Record<string, string>>;
}

/** How many of its last lines may say why a program gave up. */
const lastLinesCount = 6;

/** The kernels of a run that have real processes. */
class LiveKernels extends Set<LinuxKernel> {
  isWatched = false;
}

/** What a shell reports as `$?`. */
const statusOf = (termination: Termination): number =>
  'status' in termination ? termination.status : 128 + termination.signal;

/** Returns a function that writes a line to the standard input of the command. */
export function startLinuxProgram(
  program: LinuxProgram,
  host: ProcessHost,
  options: ProcessOptions,
): (line: string) => void {
  const command = unguarded(() => new RunningCommand(program, host, options));
  return (line) => command.writeLine(line);
}

class RunningCommand {
  readonly #host: ProcessHost;
  readonly #options: ProcessOptions;
  readonly #kernel: LinuxKernel;
  readonly #main: LinuxProcess;
  readonly #input = new StandardInput();
  readonly #writers: LineWriter[] = [];
  #lastLines: string[] = [];
  /** The process whose failure the shells around it are passing on, and when it failed. */
  #culprit: { readonly process: LinuxProcess; readonly atUs: number } | undefined;
  #isStopping = false;
  #isCrash = false;

  constructor(program: LinuxProgram, host: ProcessHost, options: ProcessOptions) {
    const kernel = new LinuxKernel(host, program, systemCalls);
    this.#host = host;
    this.#options = options;
    this.#kernel = kernel;
    this.#main = kernel.createProcess();
    kernel.onTermination = (process) => this.#ended(process);
    this.#supervise();
    host.run.absences.note({ kind: 'thread-switches', name: program.name, host: host.id });
    if (!kernel.zygote.processor.isSimulated)
      host.run.absences.note({ kind: 'processor', name: 'RDRAND', host: host.id });
    const env = Object.entries({ HOSTNAME: host.id, ...program.env, ...options.env }).map((pair) =>
      pair.join('='),
    );
    this.#main.cwd = program.cwd;
    for (const stream of [this.#input, this.#output('stdout', 1), this.#output('stderr', 2)])
      this.#main.descriptors.add(stream);
    // The caller must have the function that writes lines before the program can ask for any.
    host.clock.after(0, () =>
      kernel.scheduler.enter(() => {
        const request = { path: '/bin/sh', argv: ['sh', '-c', program.script, 'sh', ...options.argv], env };
        const result = kernel.resultOf(() =>
          execute(kernel, { process: this.#main, id: this.#main.pid }, request),
        );
        if (result === failureResult('ENOENT'))
          refuse({ capability: 'a computer without /bin/sh', instead: 'install a shell' });
      }),
    );
  }

  writeLine(line: string): void {
    this.#host.clock.after(0, () => this.#kernel.scheduler.enter(() => this.#input.supply(`${line}\n`)));
  }

  #supervise(): void {
    const [host, kernel] = [this.#host, this.#kernel];
    const live = host.run.shared(LiveKernels).add(kernel);
    if (!live.isWatched) host.run.cleanUps.push(() => live.forEach((each) => void each.dispose()));
    live.isWatched = true;
    host.onEnd(() => this.#shutDown());
    host.setShutdown({ graceMs: this.#options.graceMs ?? graceMsDefault, isCrash: () => this.#isCrash });
    // Like systemd, an orderly stop signals all processes, and waits until they have ended or their time is up.
    host.onStop(() => {
      if (!live.has(kernel)) return undefined;
      this.#isStopping = true;
      this.#options.onStop?.();
      host.clock.after(0, () =>
        kernel.scheduler.enter(() => {
          for (const process of kernel.processes.values()) process.signal({ signal: SIGTERM, pid: 1 });
        }),
      );
      return new Promise(() => {});
    });
  }

  #shutDown(): void {
    if (this.#host.run.shared(LiveKernels).delete(this.#kernel)) this.#kernel.shutDown();
  }

  #output(stream: 'stdout' | 'stderr', fd: number): StandardOutput {
    const host = this.#host;
    const onLine = stream === 'stdout' ? this.#options.onLine : undefined;
    const monitor = new MonitorLines();
    const writer = new LineWriter((line) => {
      this.#lastLines = [...this.#lastLines, line].slice(-lastLinesCount);
      try {
        if (monitor.take(line, onLine !== undefined)) return;
      } catch (error) {
        host.uncaught(error);
      }
      if (onLine === undefined) host.print(stream, line);
      else onLine(line);
    });
    this.#writers.push(writer);
    return new StandardOutput(fd, (bytes) => {
      host.addToFingerprint(bytes);
      writer.write(bytes);
    });
  }

  /** The command is over when all its processes have ended, or when one that matters has failed. */
  #ended(process: LinuxProcess): void {
    const { id, run } = this.#host;
    const termination = process.termination!;
    const status = statusOf(termination);
    const earlier = this.#culprit;
    const passesOn =
      earlier !== undefined &&
      !process.hasListened &&
      statusOf(earlier.process.termination!) === status &&
      run.nowUs < earlier.atUs + 1000 * givingUpMs;
    if (status !== 0 && !passesOn) this.#culprit = { process, atUs: run.nowUs };
    // A script may never look at the status of a server that it has started in the background.
    const matters =
      process === this.#main || (process.hasListened && (isFault(termination) || 'status' in termination));
    if (matters && status !== 0 && !this.#isStopping) this.#finish(this.#culprit!.process);
    else if ([...this.#kernel.processes.values()].every((other) => other.termination !== undefined))
      this.#finish(this.#main);
    else if (status !== 0 && !this.#isStopping && (process.hasListened || isFault(termination)))
      run.absences.note({ kind: 'process', name: nameOf(process), host: id });
  }

  /** @param cause the process whose end decides */
  #finish(cause: LinuxProcess): void {
    const [host, kernel] = [this.#host, this.#kernel];
    const { restartMs, mayCrash, takesEnd } = this.#options;
    const termination = cause.termination!;
    const status = statusOf(termination);
    const hasFailed = status !== 0 && !this.#isStopping;
    for (const writer of this.#writers) writer.flush();
    const refusal = hasFailed
      ? (kernel.gaps.blame(this.#lastLines.join('\n')) ?? this.#missingFile())
      : undefined;
    if (refusal !== undefined) refuse(refusal);
    this.#isCrash = 'signal' in termination && (isFault(termination) || this.#options.graceMs === undefined);
    if (!this.#isStopping && takesEnd?.({ status })) {
      this.#shutDown();
      return;
    }
    const { error, atUs = Number.NEGATIVE_INFINITY } = kernel.diskError ?? {};
    // The world knows what to do with a program that gives up because of its disk.
    if (hasFailed && host.run.nowUs < atUs + 1000 * givingUpMs) host.uncaught(error);
    const isExcused =
      mayCrash ||
      host.run.disturbances.disturbedStarts.has(host.id) ||
      (restartMs !== undefined && !isFault(termination));
    const isViolation = hasFailed && !isExcused && host.isRunning;
    if (isViolation) host.output.hasGivenUp = true;
    host.exit(status, this.#isStopping ? undefined : restartMs, isViolation ? endingOf(cause) : undefined);
  }

  /** A file that the program complains about, and that it would have found on the real machine. */
  #missingFile(): Refusal | undefined {
    const lastWords = this.#lastLines.join('\n');
    const mentioned = [...this.#kernel.files.missed].filter(
      (path) => lastWords.includes(path) && existsSync(path),
    );
    const path = this.#host.hasListened ? undefined : mentioned.at(-1);
    if (path === undefined) return undefined;
    const instead = /^\/(proc|sys|dev)\//.test(path)
      ? "switch the feature that reads it off in the program's configuration"
      : 'programs only see the project, the system\'s software, and the files that "run" or "env" names, so name it there, or copy it into the project';
    return { capability: `the file ${path}`, instead };
  }
}

const isFault = (termination: Termination): boolean =>
  'signal' in termination && isCrashSignal(termination.signal);

const nameOf = ({ command }: LinuxProcess): string => programNameIn(command.argv);

/** The error with which a process fails the run. No code of skerry has caused it, so it has no stack. */
function endingOf(process: LinuxProcess): Error {
  const termination = process.termination!;
  const message =
    'status' in termination
      ? `${nameOf(process)} exited with status ${termination.status}, and nothing restarts it`
      : `${nameOf(process)} was ended by ${nameOfSignal(termination.signal)}${termination.where && isFault(termination) ? ` in ${termination.where}` : ''}`;
  return Object.assign(new Error(message), { name: processEndName, stack: message });
}
