/** The standard streams of a simulated process, which are pipes, and its `console`. */
import { Console } from 'node:console';
import { Readable, Writable } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import { defineLazy, type NodeLibrary } from '../node-library.ts';
import type { Outputs, Thread } from './thread.ts';

/** How much a process may print to one stream. All of it is kept in memory. */
const outputBytesMax = 64 * 2 ** 20;

/** Takes what is written to a file descriptor, and passes on whole lines without their line break. */
export class LineWriter {
  readonly #onLine: (line: string) => void;
  #decoder: StringDecoder | undefined;
  #rest = '';
  #bytes = 0;

  constructor(onLine: (line: string) => void) {
    this.#onLine = onLine;
  }

  write(chunk: string | Uint8Array): void {
    this.#bytes += chunk.length;
    if (this.#bytes > outputBytesMax) {
      throw new Error(`the process has printed more than ${outputBytesMax / 2 ** 20} MB`);
    }
    if (typeof chunk !== 'string') this.#decoder ??= new StringDecoder();
    const lines = (typeof chunk === 'string' ? chunk : this.#decoder!.write(chunk)).split('\n');
    lines[0] = this.#rest + lines[0];
    this.#rest = lines.pop()!;
    for (const line of lines) this.#onLine(line);
  }

  /** Passes on the last line, if it has no line break. */
  flush(): void {
    if (this.#rest !== '') this.write('\n');
  }
}

/** Creates an output stream. As in Node, the stream cannot be closed. */
function createOutput(fd: number, writer: Outputs[1]): Writable {
  const stream = new Writable({
    decodeStrings: false,
    write(chunk: string | Uint8Array, encoding, done) {
      writer.write(typeof chunk === 'string' && encoding !== 'utf8' ? Buffer.from(chunk, encoding) : chunk);
      done();
    },
    destroy(error, done) {
      done(error);
      (this as unknown as { _undestroy(): void })._undestroy();
    },
  });
  const same = () => stream;
  return Object.assign(stream, { fd, _isStdio: true, _type: 'pipe', ref: same, unref: same });
}

/** A pipe that stays open. */
class Input extends Readable {
  readonly fd = 0;
  #isReferenced = true;

  /** Whether the program waits for input. */
  get isAwaited(): boolean {
    const isRead = this.readableFlowing === true || this.listenerCount('readable') > 0;
    return this.#isReferenced && isRead && !this.readableEnded && !this.destroyed;
  }

  override _read(): void {}

  ref(): this {
    this.#isReferenced = true;
    return this;
  }

  unref(): this {
    this.#isReferenced = false;
    return this;
  }
}

function createConsole(stdout: Writable, stderr: Writable): Console {
  // Methods such as `profile` only have an effect in a debugger.
  const none = () => {};
  return Object.assign(new Console({ stdout, stderr, ignoreErrors: false, colorMode: false }), {
    Console,
    profile: none,
    profileEnd: none,
    timeStamp: none,
    createTask: () => ({ run: (task: () => unknown) => task() }),
  });
}

/**
 * Gives a thread its streams and its console, which are created on first use. Returns a function that returns its input.
 * @param hasInput otherwise, its input ends at once
 */
export function addStdio(
  { process, loop, outputs }: Thread,
  library: NodeLibrary,
  hasInput: boolean,
): () => Readable {
  let input: Input | undefined;
  const stdin = () => {
    if (input === undefined) {
      input = new Input();
      if (!hasInput) input.push(null);
    }
    return input;
  };
  loop.keepAliveWhile(() => input?.isAwaited === true);
  defineLazy(process, 'stdin', stdin);
  defineLazy(process, 'stdout', () => createOutput(1, outputs[1]));
  defineLazy(process, 'stderr', () => createOutput(2, outputs[2]));
  library.add({
    // Each thread needs its own copy of these modules, because they use timers.
    copies: /^(readline|readline\/promises|internal\/readline\/(interface|emitKeypressEvents|promises))$/,
    modules: {
      console: () => createConsole(process.stdout, process.stderr),
      'internal/console/global': () => library.require('console'),
    },
  });
  return stdin;
}
