/** Pipes, with or without a name. See pipe(7). */

import { fail } from '../abi/errors.ts';
import { POLLERR, POLLHUP, POLLIN, POLLOUT, S_IFIFO } from '../abi/flags.ts';
import { noBytes, pageBytes } from '../abi/structs.ts';
import type { CallWait } from '../scheduling/wait.ts';
import { Inbox } from './inbox.ts';
import { type FileStatus, OpenFile, statusWith } from './open-file.ts';

/** What the ends of a pipe share. */
export class PipeBuffer {
  capacityBytes = 65_536;
  readonly inbox = new Inbox();
  readonly readers = new Set<OpenFile>();
  readonly writers = new Set<OpenFile>();
  /** How many ends have been opened for reading, and for writing, since it was last unused. */
  readonly opened = { readers: 0, writers: 0 };
  readonly inode: number;

  constructor(inode: number) {
    this.inode = inode;
  }

  get roomBytes(): number {
    return this.capacityBytes - this.inbox.length;
  }

  notify(events: number): void {
    for (const end of events & (POLLIN | POLLHUP) ? this.readers : this.writers) end.changes.notify(events);
  }
}

export class PipeEnd extends OpenFile {
  readonly pipe: PipeBuffer;

  /** Undefined unless it has been opened by its name. */
  readonly node: { status(): FileStatus } | undefined;
  /** The writers that had come and gone before it was opened, which do not count as a hang-up. */
  readonly #writersMissed: number;

  constructor(pipe: PipeBuffer, flags: number, node?: PipeEnd['node']) {
    super();
    this.node = node;
    this.#writersMissed = pipe.opened.writers - pipe.writers.size;
    this.pipe = pipe;
    this.flags = flags;
    for (const side of [this.isReadable && 'readers', this.isWritable && 'writers'] as const) {
      if (side === false) continue;
      pipe[side].add(this);
      pipe.opened[side] += 1;
      pipe.notify(side === 'readers' ? POLLOUT : POLLIN);
    }
  }

  get name(): string {
    return `pipe:[${this.pipe.inode}]`;
  }

  override get unreadBytes(): number {
    return this.pipe.inbox.length;
  }

  /** Opening a named pipe waits until its other end has been opened too. @param opened gives the result */
  waitForPartner(opened: () => number): CallWait {
    const other = this.isWritable ? 'readers' : 'writers';
    const before = this.pipe.opened[other] - this.pipe[other].size;
    this.hold();
    return {
      attempt: () =>
        this.pipe.opened[other] > before || (this.isReadable && !this.blocks) ? opened() : undefined,
      on: [this.changes],
      untilNs: this.blocks ? undefined : 0,
      onTimeout: () => fail('ENXIO'),
      onSignal: 'restart',
      finish: () => this.release(),
    };
  }

  override status(): FileStatus {
    return this.node?.status() ?? statusWith({ mode: S_IFIFO | 0o600, inode: this.pipe.inode });
  }

  override readiness(): number {
    const { inbox, readers, writers, opened, roomBytes } = this.pipe;
    const asReader =
      (inbox.length > 0 ? POLLIN : 0) |
      (writers.size === 0 && opened.writers > this.#writersMissed ? POLLHUP : 0);
    const asWriter = (roomBytes >= pageBytes ? POLLOUT : 0) | (readers.size === 0 ? POLLERR : 0);
    return (this.isReadable ? asReader : 0) | (this.isWritable ? asWriter : 0);
  }

  override read(length: number): Uint8Array | undefined {
    const { pipe } = this;
    const wasFull = pipe.roomBytes < pageBytes;
    const bytes = pipe.inbox.takeBytes(length)?.bytes;
    if (wasFull) pipe.notify(POLLOUT);
    return bytes ?? (pipe.writers.size === 0 || length === 0 ? noBytes : undefined);
  }

  /** A write of at most one page is never split. */
  override write(bytes: Buffer): number | undefined {
    const { pipe } = this;
    if (bytes.length === 0) return 0;
    if (pipe.readers.size === 0) fail('EPIPE');
    if (pipe.roomBytes < Math.min(bytes.length, pageBytes)) return undefined;
    const part = bytes.subarray(0, pipe.roomBytes);
    pipe.inbox.add({ bytes: part });
    pipe.notify(POLLIN);
    return part.length;
  }

  protected override close(): void {
    const { pipe } = this;
    if (pipe.readers.delete(this) && pipe.readers.size === 0) pipe.notify(POLLERR);
    if (pipe.writers.delete(this) && pipe.writers.size === 0) pipe.notify(POLLHUP);
    if (pipe.readers.size + pipe.writers.size > 0) return;
    pipe.inbox.clear();
    pipe.opened.readers = pipe.opened.writers = 0;
  }
}
