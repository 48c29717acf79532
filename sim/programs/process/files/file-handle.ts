/** What Node's `FileHandle` wraps. */
import { nodeInternals } from '../../../sandbox/modules/node-internals.ts';
import type { contentCalls } from './content-calls.ts';
import type { Requests } from './requests.ts';

export class NativeFileHandle {
  readonly fd: number;
  /** Set by `readableWebStream` of Node 20, which reads the file as if it were a socket. */
  onread: ((bytes?: ArrayBuffer) => void) | undefined;
  readonly #calls: ReturnType<typeof contentCalls>;
  readonly #requests: Requests;
  #wantsData = false;
  #isReading = false;

  constructor(calls: ReturnType<typeof contentCalls>, requests: Requests, fd: number) {
    this.fd = fd;
    this.#calls = calls;
    this.#requests = requests;
  }

  getAsyncId(): number {
    return 0;
  }

  close(): Promise<void> {
    this.#wantsData = false;
    return this.#requests.promised(this.#calls.close(this.fd));
  }

  closeSync(): void {
    this.#requests.atOnce(this.#calls.close(this.fd));
  }

  readStart(): void {
    this.#wantsData = true;
    if (!this.#isReading) void this.#read();
  }

  readStop(): void {
    this.#wantsData = false;
  }

  async #read(): Promise<void> {
    const { streamBaseState, kReadBytesOrError } = nodeInternals().binding('stream_wrap');
    this.#isReading = true;
    while (this.#wantsData) {
      const bytes = new Uint8Array(65_536);
      const reading = this.#requests.promised(this.#calls.readBuffers(this.fd, [bytes], null));
      const count = await reading.catch(() => 0);
      if (!this.#wantsData && count === 0) break;
      streamBaseState[kReadBytesOrError] = count || nodeInternals().binding('uv').UV_EOF;
      if (count === 0) this.#wantsData = false;
      this.onread?.(bytes.buffer.slice(0, count));
    }
    this.#isReading = false;
  }
}
