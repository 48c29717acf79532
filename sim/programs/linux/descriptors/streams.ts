/** The standard streams of the first process on a machine. They look like pipes whose other ends stay open. */
import { O_RDONLY, O_WRONLY, POLLIN, POLLOUT, S_IFIFO } from '../abi/flags.ts';
import { Inbox } from './inbox.ts';
import { type FileStatus, OpenFile, statusWith } from './open-file.ts';

abstract class StandardStream extends OpenFile {
  readonly #inode: number;

  constructor(fd: number) {
    super();
    this.#inode = fd + 1;
    this.flags = fd === 0 ? O_RDONLY : O_WRONLY;
  }

  get name(): string {
    return `pipe:[${this.#inode}]`;
  }

  override status(): FileStatus {
    return statusWith({ mode: S_IFIFO | 0o600, inode: this.#inode });
  }
}

export class StandardInput extends StandardStream {
  readonly #inbox = new Inbox();

  constructor() {
    super(0);
  }

  supply(text: string): void {
    this.#inbox.add({ bytes: Buffer.from(text) });
    this.changes.notify(POLLIN);
  }

  override get unreadBytes(): number {
    return this.#inbox.length;
  }

  override readiness(): number {
    return this.#inbox.length > 0 ? POLLIN : 0;
  }

  override read(length: number): Uint8Array | undefined {
    return this.#inbox.takeBytes(length)?.bytes;
  }
}

export class StandardOutput extends StandardStream {
  readonly #print: (bytes: Buffer) => void;

  constructor(fd: number, print: (bytes: Buffer) => void) {
    super(fd);
    this.#print = print;
  }

  override readiness(): number {
    return POLLOUT;
  }

  override write(bytes: Buffer): number {
    this.#print(bytes);
    return bytes.length;
  }
}
