/** The standard streams of a Go program. */
import type { Readable } from 'node:stream';
import { MonitorLines } from '../../process/system/monitor-lines.ts';
import { LineWriter } from '../../process/system/stdio.ts';
import type { Thread } from '../../process/system/thread.ts';
import { lastWords } from './stacks.ts';

export class GoStreams {
  readonly #thread: Thread;
  readonly #writers: readonly LineWriter[];
  /** What the runtime itself has printed in this turn: the output of `println`, or the report of a panic. */
  #printed: Uint8Array[] = [];
  #lastWrite: Uint8Array = new Uint8Array();

  /** @param hasReader whether something reads the standard output, which may know further lines for skerry */
  constructor(thread: Thread, hasReader: boolean) {
    const { outputs, cleanUps, loop } = thread;
    const monitor = new MonitorLines();
    const writerTo = (output: Thread['outputs'][1]) =>
      new LineWriter((line) => {
        try {
          if (!monitor.take(line, hasReader && output === outputs[1])) output.write(`${line}\n`);
        } catch (error) {
          loop.owner.uncaught(error);
        }
      });
    this.#thread = thread;
    this.#writers = [outputs[1], outputs[2]].map(writerTo);
    cleanUps.unshift(...this.#writers.map((writer) => () => writer.flush()));
  }

  /** @param fd 1 or 2 */
  print(fd: number, bytes: Uint8Array): void {
    this.flushRuntime();
    this.#lastWrite = bytes.slice();
    this.#writers[fd - 1]!.write(bytes);
  }

  /** What the program has printed last. A logger writes all the lines of a message at once. */
  get lastMessage(): string {
    return Buffer.from(this.#lastWrite).toString();
  }

  /** The runtime's output is held back, because a panic is reported as an error instead. */
  printFromRuntime(bytes: Uint8Array): void {
    this.#printed.push(bytes.slice());
  }

  /**
   * Prints what was held back.
   * @param hasCrashed if so, the report of the crash is returned instead
   */
  flushRuntime(hasCrashed = false): string | undefined {
    if (this.#printed.length === 0) return undefined;
    const text = Buffer.concat(this.#printed.splice(0)).toString();
    const start = hasCrashed ? text.search(lastWords) : -1;
    this.#writers[1]!.write(start < 0 ? text : text.slice(0, start));
    return start < 0 ? undefined : text.slice(start);
  }

  /** Waits for standard input, and calls `done` with the number of bytes, which is 0 at its end. */
  read(into: Uint8Array, done: (count: number) => void): void {
    const input: Readable = this.#thread.process.stdin;
    const attempt = () => {
      const bytes: Buffer | null = input.read(Math.min(into.length, input.readableLength) || undefined);
      if (bytes === null && !input.readableEnded) return;
      input.off('readable', attempt).off('end', attempt);
      done(bytes?.copy(into) ?? 0);
    };
    input.on('readable', attempt).on('end', attempt);
    if (input.readableLength > 0 || input.readableEnded)
      process.nextTick(() => input.listeners('readable').includes(attempt) && attempt());
  }
}
