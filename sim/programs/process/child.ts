/** Runs a program in any language as a child process. The child never outlives skerry, even if skerry is killed. */
import { type ChildProcess, spawn } from 'node:child_process';
import { constants } from 'node:os';
import type { Readable, Writable } from 'node:stream';

type OutputStream = 'stdout' | 'stderr';

export interface ChildEvents {
  /** A line of its output, without the line break. */
  line(stream: OutputStream, line: string): void;
  /** Called when the child has ended by itself. `how` is `exited with status 1`, or `was ended by SIGSEGV`. */
  ended(status: number, how: string): void;
}

/**
 * The shell becomes the program. Its companion waits until the fourth pipe is closed, which also happens when this process is
 * killed, and then kills the process group with everything that the program has started.
 */
const guarded = '{ cat <&3; kill -KILL 0; } >/dev/null 2>&1 & exec "$0" "$@" 3<&-';

/** A line without an end must not fill the memory. */
const lineLengthMax = 2 ** 24;

export class Child {
  readonly #process: ChildProcess;
  readonly #closed: Promise<void>;
  #isKilled = false;

  /** @param file the absolute path of an executable file */
  constructor(file: string, argv: readonly string[], events: ChildEvents) {
    this.#process = spawn('/bin/sh', ['-c', guarded, file, ...argv], {
      // The child gets a process group of its own.
      detached: true,
      stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
    });
    const { stdin, stdout, stderr } = this.#process;
    // The child may end before it has read all of its input.
    stdin!.on('error', () => {});
    splitLines(stdout!, (line) => events.line('stdout', line));
    splitLines(stderr!, (line) => events.line('stderr', line));
    let ended: [status: number, how: string] = [127, 'could not be started'];
    this.#process.on('error', (error) => events.line('stderr', error.message));
    this.#process.on('exit', (status, signal) => {
      // The status that a shell reports.
      ended =
        signal === null
          ? [status!, `exited with status ${status}`]
          : [128 + constants.signals[signal], `was ended by ${signal}`];
      this.#killGroup();
    });
    this.#closed = new Promise((resolve) => {
      this.#process.on('close', () => {
        if (!this.#isKilled) events.ended(...ended);
        resolve();
      });
    });
  }

  write(line: string): void {
    this.#process.stdin!.write(`${line}\n`);
  }

  /** Stops or resumes reading the child's output. While it is not read, the child has to wait. */
  hold(isHeld: boolean): void {
    for (const stream of [this.#process.stdout!, this.#process.stderr!]) {
      if (isHeld) stream.pause();
      else stream.resume();
    }
  }

  /** Kills the child, and every process that it has started, with SIGKILL. Resolves when all of them are gone. */
  kill(): Promise<void> {
    this.#isKilled = true;
    this.hold(false);
    this.#killGroup();
    return this.#closed;
  }

  #killGroup(): void {
    const { pid, stdio } = this.#process;
    try {
      if (pid !== undefined) process.kill(-pid, 'SIGKILL');
    } catch {
      // No process of the group was left to kill.
    }
    (stdio[3] as Writable | null)?.destroy();
  }
}

function splitLines(stream: Readable, onLine: (line: string) => void): void {
  let rest = '';
  stream.setEncoding('utf8');
  stream.on('data', (chunk: string) => {
    const lines = (rest + chunk).split('\n');
    rest = lines.pop()!;
    for (const line of lines) onLine(line);
    if (rest.length < lineLengthMax) return;
    onLine(rest);
    rest = '';
  });
  stream.on('end', () => {
    if (rest !== '') onLine(rest);
  });
}
