/** Advisory locks on files: those of flock(2) on a whole file, and those of fcntl(2) on ranges, which know nothing of each other. */
import { WaitQueue } from '../scheduling/wait.ts';

export interface FileLock {
  /** Its device and inode. */
  readonly file: string;
  /** A process, or an open file. */
  readonly owner: object;
  /** What `F_GETLK` reports as the holder. */
  readonly pid: number;
  readonly kind: 'shared' | 'exclusive' | 'none';
  readonly start: number;
  /** Infinite for all that follows. */
  readonly end: number;
}

export class LockTable {
  readonly releases = new WaitQueue();
  #locks: readonly FileLock[] = [];

  /** A lock of another owner that stands in the way. */
  conflictWith(wanted: FileLock): FileLock | undefined {
    const excludes = ({ kind }: FileLock) =>
      wanted.kind !== 'none' && [kind, wanted.kind].includes('exclusive');
    return this.#locks.find((lock) => lock.owner !== wanted.owner && overlap(lock, wanted) && excludes(lock));
  }

  /** Replaces what the owner has in that range. Returns false if there is a conflict. */
  set(wanted: FileLock): boolean {
    if (this.conflictWith(wanted) !== undefined) return false;
    const remainsOf = (lock: FileLock) =>
      lock.owner === wanted.owner && overlap(lock, wanted)
        ? [
            { ...lock, end: wanted.start },
            { ...lock, start: wanted.end },
          ]
        : lock;
    this.#locks = [...this.#locks.flatMap(remainsOf), wanted].filter(
      ({ kind, start, end }) => kind !== 'none' && start < end,
    );
    this.releases.notify();
    return true;
  }

  /** @param file returns the file whose locks are meant. Default: all files */
  release(owner: object, file?: () => string): void {
    const kept = this.#locks.filter(
      (lock) => lock.owner !== owner || (file !== undefined && lock.file !== file()),
    );
    if (kept.length === this.#locks.length) return;
    this.#locks = kept;
    this.releases.notify();
  }
}

const overlap = (left: FileLock, right: FileLock): boolean =>
  left.file === right.file && left.start < right.end && right.start < left.end;
