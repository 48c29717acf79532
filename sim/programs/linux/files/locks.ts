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
  /** The locks for which processes are waiting. */
  readonly awaited = new Set<FileLock>();
  /** In the order of their starts. */
  #locks: readonly FileLock[] = [];

  /** A lock of another owner that stands in the way. */
  conflictWith(wanted: FileLock): FileLock | undefined {
    const excludes = ({ kind }: FileLock) =>
      wanted.kind !== 'none' && [kind, wanted.kind].includes('exclusive');
    return this.#locks.find((lock) => lock.owner !== wanted.owner && overlap(lock, wanted) && excludes(lock));
  }

  /** Whether the holder of an awaited lock is itself waiting, directly or through others, for the one who wants it. */
  isDeadlocked(wanted: FileLock): boolean {
    let next = this.awaited.has(wanted) ? wanted : undefined;
    for (let steps = 0; next !== undefined && steps < this.awaited.size; steps += 1) {
      const holder: object | undefined = this.conflictWith(next)?.owner;
      if (holder === wanted.owner) return true;
      next = [...this.awaited].find(({ owner }) => owner === holder);
    }
    return false;
  }

  /** Replaces what the owner has in that range, and joins it with neighbours of its kind. Returns false if there is a conflict. */
  set(wanted: FileLock): boolean {
    if (this.conflictWith(wanted) !== undefined) return false;
    const joined = { ...wanted };
    const remainsOf = (lock: FileLock) => {
      const reach = lock.kind === wanted.kind ? 1 : 0;
      if (lock.owner !== wanted.owner || !overlap(lock, wanted, reach)) return lock;
      if (lock.kind !== wanted.kind)
        return [
          { ...lock, end: wanted.start },
          { ...lock, start: wanted.end },
        ];
      joined.start = Math.min(joined.start, lock.start);
      joined.end = Math.max(joined.end, lock.end);
      return [];
    };
    this.#locks = [...this.#locks.flatMap(remainsOf), joined]
      .filter(({ kind, start, end }) => kind !== 'none' && start < end)
      .sort((left, right) => left.start - right.start);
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

/** @param reach 1 if it is enough that they touch */
const overlap = (left: FileLock, right: FileLock, reach = 0): boolean =>
  left.file === right.file && left.start < right.end + reach && right.start < left.end + reach;
