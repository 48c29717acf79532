/** What a descriptor refers to. Several descriptors, also of several processes, may share one. See "open file description" in open(2). */
import { fail } from '../abi/errors.ts';
import { O_ACCMODE, O_NONBLOCK, O_RDONLY, O_RDWR, O_WRONLY, POLLIN, POLLOUT, userId } from '../abi/flags.ts';
import { WaitQueue } from '../scheduling/wait.ts';

/** What `stat` reports. */
export interface FileStatus {
  readonly device: number;
  readonly inode: number;
  readonly mode: number;
  readonly links: number;
  readonly owner: number;
  readonly size: number;
  /** For a device: its major number times 256, plus its minor number. */
  readonly kind?: number;
  readonly accessedMs: number;
  readonly modifiedMs: number;
  readonly changedMs: number;
}

/** The status of something that is stored nowhere. */
export const statusWith = (fields: Partial<FileStatus>): FileStatus => ({
  ...{
    device: 1,
    inode: 1,
    mode: 0o600,
    links: 1,
    owner: userId,
    size: 0,
    accessedMs: 0,
    modifiedMs: 0,
    changedMs: 0,
  },
  ...fields,
});

/** All methods may throw `CallFailure`. None blocks: those that would return undefined instead. */
export abstract class OpenFile {
  /** Its access mode and status flags. */
  flags = O_RDWR;
  /** How long a call may block. */
  readonly timeoutsNs = { read: Number.POSITIVE_INFINITY, write: Number.POSITIVE_INFINITY };
  readonly changes: WaitQueue = new WaitQueue();
  /** Is notified when its last descriptor is closed. */
  readonly closing = new WaitQueue();
  #holders = 0;

  /** What the link in /proc/self/fd says. */
  abstract get name(): string;

  get blocks(): boolean {
    return (this.flags & O_NONBLOCK) === 0;
  }

  get isReadable(): boolean {
    return (this.flags & O_ACCMODE) !== O_WRONLY;
  }

  get isWritable(): boolean {
    return (this.flags & O_ACCMODE) !== O_RDONLY;
  }

  /** The answer to FIONREAD. */
  get unreadBytes(): number {
    return fail('ENOTTY');
  }

  status(): FileStatus {
    return statusWith({});
  }

  /** The bits of `poll` that are true now. */
  readiness(): number {
    return POLLIN | POLLOUT;
  }

  /** The result may be a view, which must be copied at once. It is empty at the end of the input. */
  read(_length: number): Uint8Array | undefined {
    return fail('EINVAL');
  }

  /** Returns how many of the bytes it has taken. It may keep them without a copy. */
  write(_bytes: Buffer): number | undefined {
    return fail('EINVAL');
  }

  /** What opening its link in /proc/self/fd gives, if it has no path. */
  reopen(_flags: number): OpenFile {
    return this;
  }

  hold(): this {
    this.#holders += 1;
    return this;
  }

  release(): void {
    this.#holders -= 1;
    if (this.#holders > 0) return;
    this.closing.notify();
    this.close();
  }

  protected close(): void {}
}
