/** Starts a command on a simulated Linux, and decides what the end of its processes means for the machine. */

import type { ProcessHost } from '../../engine/world/programs/process-host.ts';
import { unguarded } from '../../sandbox/guards/guards.ts';
import { refuse } from '../../sandbox/guards/unsupported.ts';
import { MonitorLines } from '../process/system/monitor-lines.ts';
import { LineWriter } from '../process/system/stdio.ts';
import { graceMsDefault, mistakeText, type ProcessOptions } from '../process/system/supervision.ts';
import { failureResult } from './abi/errors.ts';
import { systemCalls } from './calls/table.ts';
import { StandardInput, StandardOutput } from './descriptors/streams.ts';
import { execute } from './exec.ts';
import {
  diskErrorBehind,
  errorOf,
  FailureTrail,
  failsMachine,
  hasCrashed,
  missingBehind,
  nameOf,
  Panics,
  statusOf,
} from './failures.ts';
import { LinuxKernel, type MachineImage } from './kernel.ts';
import type { LinuxProcess } from './processes/process.ts';
import { SIGTERM } from './processes/signals.ts';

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
  readonly #trail = new FailureTrail();
  readonly #panics = new Panics();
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
    const about = { name: program.name, host: host.id };
    host.run.missingFeatures.note({ kind: 'thread-switches', ...about });
    if (kernel.lockPauses !== undefined)
      kernel.lockPauses.onPause = () => host.run.missingFeatures.note({ kind: 'unlocked-memory', ...about });
    if (!kernel.zygote.processor.isSimulated)
      host.run.missingFeatures.note({ kind: 'processor', name: 'RDRAND', host: host.id });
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
        const result = kernel.resultOf(this.#main, () =>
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
      this.#panics.noteLine(line, host.run.nowUs);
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
    // During an orderly stop, only a crash is a failure.
    const hasFailed = statusOf(process) !== 0 && (!this.#isStopping || hasCrashed(process));
    const culprit = hasFailed ? this.#trail.culpritFor(process, run.nowUs) : undefined;
    const isLast = [...this.#kernel.processes.values()].every(({ termination }) => termination !== undefined);
    const isFatal = culprit !== undefined && (process === this.#main || failsMachine(process, isLast));
    if (isFatal || isLast) for (const writer of this.#writers) writer.flush();
    const mayGiveUp = (isFatal || (isLast && !this.#isStopping)) && this.#options.takesEnd === undefined;
    const cause = culprit ?? process;
    const diskError =
      mayGiveUp && !this.#panics.haveEndedForMistake(cause, run.nowUs)
        ? diskErrorBehind(cause, this.#kernel, this.#lastLines)
        : undefined;
    // The world knows what to do with a program that gives up because of its disk.
    if (diskError !== undefined) this.#host.uncaught(diskError);
    else if (isFatal) this.#fail(culprit);
    else if (isLast) this.#finish(this.#main);
    else if (hasFailed && (process.hasListened || hasCrashed(process)))
      run.missingFeatures.note({ kind: 'process', name: nameOf(process), host: id });
  }

  /** @throws Error the process has run into a limit of skerry */
  #fail(culprit: LinuxProcess): void {
    const [host, kernel] = [this.#host, this.#kernel];
    const { restartMs, mayCrash, takesEnd } = this.#options;
    const lastWords = this.#lastLines.join('\n');
    // The program of a set-up fails until the servers are ready, whatever it has tried on the way.
    const unsupported =
      kernel.unsupportedCalls.mentionedIn(lastWords) ??
      (takesEnd ? undefined : kernel.unsupportedCalls.justMet());
    const refusal = unsupported ?? missingBehind(culprit, kernel, lastWords);
    if (refusal !== undefined) refuse(refusal);
    host.run.missingFeatures.gaveUp(host.id, [this.#lastLines]);
    const isExempt =
      mayCrash ||
      host.run.disturbances.disturbedStarts.has(host.id) ||
      (restartMs !== undefined && !hasCrashed(culprit)) ||
      (host.run.mayExit(host.id) && this.#hasExitedOnPurpose(culprit));
    this.#finish(culprit, isExempt ? undefined : errorOf(culprit));
  }

  #hasExitedOnPurpose(process: LinuxProcess): boolean {
    const hasPanicked = this.#panics.haveEnded(process, this.#host.run.nowUs);
    return !hasCrashed(process) && !hasPanicked && !mistakeText.test(this.#lastLines.at(-1) ?? '');
  }

  /** @param error why the run fails, if it does */
  #finish(cause: LinuxProcess, error?: Error): void {
    const host = this.#host;
    const { restartMs, graceMs, takesEnd } = this.#options;
    const status = statusOf(cause);
    this.#isCrash = hasCrashed(cause) || ('signal' in cause.termination! && graceMs === undefined);
    if (!this.#isStopping && takesEnd?.({ status })) this.#shutDown();
    else if (host.isRunning) {
      if (error !== undefined) host.output.hasGivenUp = true;
      host.exit(status, this.#isStopping ? undefined : restartMs, error);
    }
  }
}
