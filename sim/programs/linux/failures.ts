/** Finds out which process is behind the failure of a command, and whether the simulation has caused that failure. */

import { existsSync } from 'node:fs';
import { posix } from 'node:path';
import { goPanicLine, processEndName, rustPanicLine } from '../../engine/verdict/fatal-errors.ts';
import type { Refusal } from '../../sandbox/guards/unsupported.ts';
import { diskErrorText, givingUpMs, mistakeText } from '../process/system/supervision.ts';
import { programNameIn } from './command/names.ts';
import type { LinuxKernel } from './kernel.ts';
import type { LinuxProcess } from './processes/process.ts';
import { isCrashSignal, nameOfSignal, SIGABRT } from './processes/signals.ts';

/** The status with which a shell says that it has not found a command. */
const notFoundStatus = 127;
/** How a panic ends a program: in Go, in Rust, and in either if it is told to abort. */
const panicStatuses = [2, 101, 128 + SIGABRT];

/** What a shell reports as `$?` for a process that has ended. */
export const statusOf = ({ termination }: LinuxProcess): number =>
  'status' in termination! ? termination.status : 128 + termination!.signal;

/** Whether a process has ended through a mistake in it, such as a bad pointer or a failed assertion. */
export const hasCrashed = ({ termination }: LinuxProcess): boolean =>
  'signal' in termination! && isCrashSignal(termination.signal);

export const nameOf = ({ command }: LinuxProcess): string => programNameIn(command.argv);

/**
 * Whether the failure of a process other than the first counts as that of its machine. A script may never look at the status of a server that
 * it has started in the background, and nobody waits for a daemon. Other programs decide for themselves what the failure of a helper means.
 * @param isLast whether no other process is left
 */
export function failsMachine(process: LinuxProcess, isLast: boolean): boolean {
  const { parent, command, hasListened, termination } = process;
  if (!hasCrashed(process)) return 'status' in termination! && (hasListened || isLast);
  const isWorker = parent?.hasListened === true && parent.command === command;
  return hasListened || isWorker || parent === undefined || /\/(ba|da|k|z)?sh$/.test(parent.command.path);
}

/** Follows a failure through the shells that pass its status on. */
export class FailureTrail {
  #last:
    | {
        readonly culprit: LinuxProcess;
        readonly parent: LinuxProcess | undefined;
        readonly command: unknown;
        readonly atUs: number;
      }
    | undefined;

  /** Notes that a process has failed, and returns the one with which that failure began. */
  culpritFor(process: LinuxProcess, nowUs: number): LinuxProcess {
    const last = this.#last;
    const isSameProgram =
      last?.parent === process && last.command === process.command && !process.hasListened;
    const passesOn =
      isSameProgram && statusOf(last.culprit) === statusOf(process) && nowUs < last.atUs + 1000 * givingUpMs;
    this.#last = {
      culprit: passesOn ? last.culprit : process,
      parent: process.parent,
      command: process.parent?.command,
      atUs: nowUs,
    };
    return this.#last.culprit;
  }
}

/**
 * The error of the disk because of which a process has given up, if any. `abort` is a deliberate end, but any other crash may be the damage
 * that an ignored error has done. A process only fails because of an error that it, or a child that has ended, has got, or that it names.
 */
export function diskErrorBehind(
  process: LinuxProcess,
  { diskErrors: ofAll, host }: LinuxKernel,
  lastLines: readonly string[],
): unknown {
  const status = statusOf(process);
  const aborts = status === 128 + SIGABRT;
  const lastLine = lastLines.at(-1) ?? '';
  if ((hasCrashed(process) && !aborts) || mistakeText.test(lastLine)) return undefined;
  const { latest, hasFailedToStore } =
    status === 0 || diskErrorText.test(lastLine) ? ofAll : process.diskErrors;
  const reason = hasFailedToStore ? host.reasonToGiveUp(givingUpMs) : undefined;
  if (reason !== undefined || latest === undefined || status === 0) return reason;
  // Any other error only explains a failure that follows at once, and an `abort` that names it.
  const isRecent = host.run.nowUs < latest.atUs + 1000 * givingUpMs;
  return isRecent && (!aborts || diskErrorText.test(lastLines.join('\n'))) ? latest.error : undefined;
}

/** Notices when a panic ends a program in Go or Rust. Its last lines do not show that, since a stack may follow the reason. */
export class Panics {
  /** The line with which Go has begun its latest report. */
  #goReason: string | undefined;
  #reportedUs = Number.NEGATIVE_INFINITY;

  noteLine(line: string, nowUs: number): void {
    if (goPanicLine.test(line) || line.startsWith('fatal error: ')) this.#goReason = line;
    const isStackOfGo = this.#goReason !== undefined && /^goroutine \d+ /.test(line);
    if (isStackOfGo || rustPanicLine.test(line)) this.#reportedUs = nowUs;
  }

  /** Whether a process that has just ended has done so with a panic. */
  haveEnded(process: LinuxProcess, nowUs: number): boolean {
    return panicStatuses.includes(statusOf(process)) && nowUs < this.#reportedUs + 1000 * givingUpMs;
  }

  /** Like `haveEnded`, for a panic of Go's runtime, which nobody causes on purpose. */
  haveEndedForMistake(process: LinuxProcess, nowUs: number): boolean {
    return /^(panic: runtime|fatal) error/.test(this.#goReason ?? '') && this.haveEnded(process, nowUs);
  }
}

/** A command or a file that a process has not found, although that is no fault of its own. */
export function missingBehind(
  process: LinuxProcess,
  { files, host }: LinuxKernel,
  lastWords: string,
): Refusal | undefined {
  const missed = [...files.missed];
  if (statusOf(process) === notFoundStatus) {
    const name = missed
      .map((path) => posix.basename(path))
      .findLast((each) =>
        new RegExp(`[ /]${RegExp.escape(each)}: (command )?(not found|No such file)`).test(lastWords),
      );
    if (name !== undefined)
      return {
        capability: `the command ${name}`,
        instead: 'correct its name, or install it, and name it in "run" or in a script that "run" names',
      };
  }
  // Later on, or where programs keep their data, a file may be missing because of a fault.
  if (host.boot > 1 || host.hasListened) return undefined;
  const path = missed.findLast(
    (each) => !/^\/(app|data|run|tmp|var)\//.test(each) && lastWords.includes(each) && existsSync(each),
  );
  if (path === undefined) return undefined;
  const instead = /^\/(proc|sys|dev)\//.test(path)
    ? "switch the feature that reads it off in the program's configuration"
    : 'programs only see the project, installed software, and the files that "run" or "env" names, so name it there, or copy it into the project';
  return { capability: `the file ${path}`, instead };
}

/** The error with which a process fails the run. No code of skerry has caused it, so it has no stack. */
export function errorOf(process: LinuxProcess): Error {
  const termination = process.termination!;
  const message =
    'status' in termination
      ? `${nameOf(process)} exited with status ${termination.status}, and nothing restarts it`
      : `${nameOf(process)} was ended by ${nameOfSignal(termination.signal)}${hasCrashed(process) ? ` in ${termination.where}` : ''}`;
  return Object.assign(new Error(message), { name: processEndName, stack: message });
}
