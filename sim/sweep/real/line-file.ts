/** A text file that is written line by line. */
import { once } from 'node:events';
import { createWriteStream, type WriteStream } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { masked } from '../../programs/secrets/secrets.ts';

export class LineFile {
  readonly #stream: WriteStream;
  readonly #failed: Promise<never>;

  private constructor(stream: WriteStream) {
    this.#stream = stream;
    this.#failed = new Promise((_, reject) => stream.once('error', reject));
    this.#failed.catch(() => {}); // reported by close
  }

  /** Creates the folder and replaces an existing file. Rejects with the system's error if that fails. */
  static async open(path: string): Promise<LineFile> {
    await mkdir(dirname(path), { recursive: true });
    const stream = createWriteStream(path);
    await once(stream, 'open');
    return new LineFile(stream);
  }

  /** @param line without line break */
  add(line: string): void {
    this.#stream.write(`${masked(line)}\n`);
  }

  /** Resolves when all lines are written; rejects if any could not be. */
  async close(): Promise<void> {
    const closed = new Promise<void>((resolve) => this.#stream.end(resolve));
    await Promise.race([closed, this.#failed]);
  }
}
