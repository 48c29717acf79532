/** The descriptors of one process. */
import { fail } from '../abi/errors.ts';
import { O_CLOEXEC, O_NONBLOCK } from '../abi/flags.ts';
import type { OpenFile } from './open-file.ts';

export class DescriptorTable {
  readonly files = new Map<number, OpenFile>();
  readonly closedOnExec = new Set<number>();
  /** RLIMIT_NOFILE. */
  limit = 65_536;
  readonly #onClose: (file: OpenFile) => void;

  /** @param onClose is called for each descriptor that is closed */
  constructor(onClose: (file: OpenFile) => void) {
    this.#onClose = onClose;
  }

  get(fd: number): OpenFile {
    return this.files.get(fd | 0) ?? fail('EBADF');
  }

  /** Fails unless so many descriptors are free. Linux checks this before a call has any other effect. */
  requireRoom(count = 1): void {
    const { files, limit } = this;
    if (files.size + count > limit && [...files.keys()].filter((fd) => fd < limit).length + count > limit)
      fail('EMFILE');
  }

  /**
   * Returns the lowest free descriptor from `fdMin` on, which then refers to the file.
   * @param flags O_NONBLOCK and O_CLOEXEC count, which have the same bits in all calls that create descriptors
   */
  add(file: OpenFile, flags = 0, fdMin = 0): number {
    let fd = fdMin;
    while (this.files.has(fd)) fd += 1;
    file.hold().flags |= flags & O_NONBLOCK;
    if (fd >= this.limit) {
      file.release();
      fail('EMFILE');
    }
    this.files.set(fd, file);
    if (flags & O_CLOEXEC) this.closedOnExec.add(fd);
    return fd;
  }

  close(fd: number): void {
    const file = this.get(fd);
    this.files.delete(fd);
    this.closedOnExec.delete(fd);
    this.#onClose(file);
    file.release();
  }

  /** Takes on the descriptors of a parent. */
  inherit(parent: DescriptorTable): void {
    this.limit = parent.limit;
    for (const [fd, file] of parent.files) this.files.set(fd, file.hold());
    for (const fd of parent.closedOnExec) this.closedOnExec.add(fd);
  }
}
