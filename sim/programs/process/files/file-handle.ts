/** What Node's `FileHandle` wraps. */
import type { contentCalls } from './content-calls.ts';
import type { Requests } from './requests.ts';

export class NativeFileHandle {
  readonly fd: number;
  readonly #calls: ReturnType<typeof contentCalls>;
  readonly #requests: Requests;

  constructor(calls: ReturnType<typeof contentCalls>, requests: Requests, fd: number) {
    this.fd = fd;
    this.#calls = calls;
    this.#requests = requests;
  }

  getAsyncId(): number {
    return 0;
  }

  close(): Promise<void> {
    return this.#requests.promised(this.#calls.close(this.fd));
  }

  closeSync(): void {
    this.#requests.atOnce(this.#calls.close(this.fd));
  }
}
