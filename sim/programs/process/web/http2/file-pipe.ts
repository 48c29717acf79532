/** What `respondWithFile` and `respondWithFD` need: a part of a file, and a pipe from it to a stream. */
import type realFs from 'node:fs';
import { emitRead, uv } from '../transport.ts';
import type { Http2Stream } from './stream.ts';

const chunkBytes = 65_536;

export class FilePart {
  readonly #fs: typeof realFs;
  readonly #fd: number;
  #offset: number;
  #leftBytes: number;

  /** A negative offset is the current position, and a negative length the rest of the file. */
  constructor(fs: typeof realFs, fd: number, offset: number, length: number) {
    this.#fs = fs;
    this.#fd = fd;
    this.#offset = offset;
    this.#leftBytes = length < 0 ? Number.POSITIVE_INFINITY : length;
  }

  /** @param done gets no bytes at the end, or after an error, which the stream has been told of */
  read(done: (bytes: Buffer) => void): void {
    const buffer = Buffer.alloc(Math.min(chunkBytes, this.#leftBytes));
    this.#fs.read(
      this.#fd,
      buffer,
      0,
      buffer.length,
      this.#offset < 0 ? null : this.#offset,
      (error, count) => {
        if (error !== null) emitRead(this, error.errno ?? uv().UV_EPIPE);
        if (this.#offset >= 0) this.#offset += count;
        this.#leftBytes -= count;
        done(buffer.subarray(0, count));
      },
    );
  }

  close(): Promise<void> {
    return new Promise((resolve, reject) =>
      this.#fs.close(this.#fd, (error) => (error ? reject(error) : resolve())),
    );
  }

  releaseFD(): void {}
}

export class StreamPipe {
  readonly source: FilePart;
  readonly sink: Http2Stream;
  /** Set by Node's JavaScript. */
  onunpipe!: () => void;

  constructor(source: FilePart, sink: Http2Stream) {
    this.source = source;
    this.sink = sink;
  }

  start(): void {
    this.source.read((bytes) => {
      const request = { oncomplete: (status: number) => (status === 0 ? this.start() : this.onunpipe()) };
      if (bytes.length > 0 && this.sink.writeBuffer(request, bytes) === 0) return;
      this.sink.shutdown();
      this.onunpipe();
    });
  }
}
