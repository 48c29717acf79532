/**
 * The content of one file: what is durable, what readers see, and the changes in between.
 *
 * A sync that lies leaves these changes unsynced, but remembers that it claimed them. A sync that fails drops the
 * writes that it should have made durable: readers still see them, but no later sync writes them. Linux behaves like
 * this, because its page cache marks pages as clean that it failed to write (Rebello et al., *Can Applications Recover
 * from fsync Failures?*, USENIX ATC 2020, §3). Truncations are metadata and stay for the next sync. For an ordinary
 * program, a later write to such a page makes all of it dirty again.
 */
import { invariant } from '../../kernel/invariant.ts';
import { type ContentChange, FileContent } from './file-content.ts';

/** What a sync does in the end. `lies`: it reports success, but makes nothing durable. */
export type SyncOutcome = 'honest' | 'lies' | 'fails';

/** `to` is exclusive. */
export interface ByteRange {
  readonly from: number;
  readonly to: number;
}

/** Linux writes files back in whole pages. */
const pageBytes = 4096;

export class StoredFile {
  durable = new FileContent();
  /** The content as readers see it, whether or not it is durable. */
  current = new FileContent();
  /** The changes that are not durable yet, oldest first. */
  unsynced: ContentChange[] = [];
  /** The name that the file had before the run, as long as its content is the same. */
  installedAs: string | undefined;
  /** Grows whenever the content may have changed. */
  version = 0;
  /** The time of its last change, if an ordinary program has made one. */
  modifiedMs: number | undefined;
  /** Whether it is written back in whole pages, like the files of ordinary programs. */
  hasPageCache = false;
  /** How many syncs have dropped writes. Each open file compares this with the count that it has seen, like Linux's `errseq_t`. */
  syncFailures = 0;

  /** Its latest rename, and the last change that was not durable at that time, if there was one. */
  #rename:
    | { readonly from: string; readonly to: string; readonly after: ContentChange | undefined }
    | undefined;
  /** The last change that a lying sync claimed. */
  #claimed: ContentChange | undefined;
  /** The changes in `unsynced` that a sync of a range has made safe. They stay there until all earlier changes are settled, to keep their order. */
  #safe: WeakSet<ContentChange> | undefined;
  /** Whether readers see writes that a failed sync has dropped. */
  #hasDropped = false;
  /** The numbers of the pages with dropped writes that have not been written to since. Empty without `hasPageCache`. */
  #droppedPages: Set<number> | undefined;
  /** For a change that was dropped from the middle of `unsynced`, the one before it. Syncs that were to end with it end there. */
  #predecessors: WeakMap<ContentChange, ContentChange | undefined> | undefined;
  /** The range of the writes that the last sync made durable. */
  #lastStart = 0;
  #lastEnd = 0;
  /** The original bytes where corruption can be undone. */
  #originals: { readonly offset: number; readonly bytes: Uint8Array }[] = [];

  /**
   * Corruption before this offset can be detected: newer synced data follows it, so a careful reader can tell that something is
   * missing. Corruption of the newest data looks like a write that never completed.
   */
  get detectableBefore(): number {
    return Math.min(this.#lastStart, this.durable.length);
  }

  /** How many bytes a program believes to be durable. */
  get claimedBytes(): number {
    let bytes = this.durable.length;
    for (const change of this.unsynced.slice(0, this.#claimedCount())) bytes += sizeOf(change);
    return bytes;
  }

  change(change: ContentChange): void {
    if ('length' in change) this.#truncated(change.length);
    else if (this.#originals.length > 0) this.#overwritten(change.offset, change.bytes.length);
    this.installedAs = undefined;
    this.version += 1;
    this.current.apply(change);
    this.unsynced.push(this.#withDroppedPages(change));
  }

  noteRename(from: string, to: string): void {
    this.#rename = { from, to, after: this.unsynced.at(-1) };
  }

  /**
   * The name under which a change in `unsynced` was made, if the file has been renamed since.
   * @param name its present name, which is the old one again if a power loss has undone the rename
   */
  formerName(name: string, change: ContentChange): string | undefined {
    const rename = this.#rename;
    const isOlder = rename?.to === name && this.unsynced.indexOf(change) < this.#countUpTo(rename.after);
    return isOlder ? rename.from : undefined;
  }

  /** Whether readers see dropped writes that no sync will make durable. Only known with `hasPageCache`. */
  get hasDroppedPages(): boolean {
    return (this.#droppedPages?.size ?? 0) > 0;
  }

  /** Whether a change in `unsynced` survives a power loss all the same. */
  isSafe(change: ContentChange): boolean {
    return this.#safe?.has(change) === true;
  }

  /**
   * Starts a sync of the current content. The returned function ends it.
   * @param range if given, only the length of the file and the pages of this range become durable, as with `msync` and `O_DSYNC`
   */
  beginSync(range?: ByteRange): (outcome: SyncOutcome) => void {
    const last = this.unsynced.at(-1);
    const covered = range && this.unsynced.filter((change) => touchesPages(change, range));
    return (outcome) => {
      if (covered !== undefined && outcome === 'honest') return this.#makeSafe(covered);
      if (covered !== undefined && outcome === 'fails') return this.#dropSome(new Set(covered));
      // A sync that overlapped this one may have taken some or all of the changes.
      const count = this.#countUpTo(last);
      if (count === 0) return;
      if (outcome === 'lies') {
        if (this.#claimedCount() < count) this.#claimed = last;
        return;
      }
      if (this.#claimedCount() <= count) this.#claimed = undefined;
      const synced = this.unsynced.splice(0, count);
      if (outcome === 'fails') this.#drop(synced);
      else this.#persist(synced);
    };
  }

  /**
   * Loses everything that is not durable, except for `survivors`.
   *
   * @param survivors some of the unsynced changes, or parts of them, in their order
   * @param changesLost whether any change is missing from `survivors`
   * @returns how many bytes were lost that a lying sync had claimed
   */
  losePower(survivors: readonly ContentChange[], changesLost: boolean): number {
    const claimed = this.unsynced.slice(0, this.#claimedCount());
    let claimedBytesLost = 0;
    for (const change of claimed) claimedBytesLost += sizeOf(change);
    for (const change of survivors) {
      this.durable.apply(change);
      if (claimed.some((whole) => isPart(change, whole))) claimedBytesLost -= sizeOf(change);
    }
    this.unsynced = [];
    this.version += 1;
    this.#claimed = undefined;
    invariant(claimedBytesLost >= 0, 'no more survives a power loss than was written');
    if (changesLost || this.#hasDropped) this.current = this.durable.copy();
    this.#hasDropped = false;
    this.#droppedPages = undefined;
    invariant(this.current.length === this.durable.length, 'readers see what is durable after a power loss');
    return claimedBytesLost;
  }

  /**
   * Changes stored bytes without a write, as decay does. Unless it is `permanent`, the corruption is undone when it
   * could no longer be detected, because the newer data behind it is truncated.
   */
  corrupt(offset: number, bytes: Uint8Array, permanent: boolean): void {
    this.installedAs = undefined;
    this.version += 1;
    if (!permanent) this.#originals.push({ offset, bytes: this.current.read(offset, bytes.length) });
    this.current.overwrite(offset, bytes);
    this.durable.overwrite(offset, bytes);
  }

  copy(): StoredFile {
    const copy = new StoredFile();
    copy.restore(this);
    return copy;
  }

  /** Takes on the content of a copy, including which parts of it are durable. */
  restore(copy: StoredFile): void {
    this.durable = copy.durable.copy();
    this.current = copy.current.copy();
    this.unsynced = [...copy.unsynced];
    this.version = copy.version;
    this.modifiedMs = copy.modifiedMs;
    this.#hasDropped = copy.#hasDropped;
    this.#droppedPages = copy.#droppedPages && new Set(copy.#droppedPages);
    this.#safe = copy.#safe && new WeakSet(copy.unsynced.filter((change) => copy.isSafe(change)));
  }

  #makeSafe(changes: readonly ContentChange[]): void {
    this.#safe ??= new WeakSet();
    for (const change of changes) this.#safe.add(change);
    const firstAtRisk = this.unsynced.findIndex((change) => !this.isSafe(change));
    const count = firstAtRisk < 0 ? this.unsynced.length : firstAtRisk;
    if (this.#claimedCount() <= count) this.#claimed = undefined;
    this.#persist(this.unsynced.splice(0, count));
  }

  #persist(synced: readonly ContentChange[]): void {
    let [start, end] = [Number.POSITIVE_INFINITY, 0];
    for (const change of synced) {
      this.durable.apply(change);
      if ('length' in change) continue;
      start = Math.min(start, change.offset);
      end = Math.max(end, change.offset + change.bytes.length);
    }
    if (this.unsynced.length === 0 && !this.#hasDropped)
      invariant(this.durable.length === this.current.length, 'a file without unsynced changes is durable');
    if (end === 0) return;
    // A truncation that came during the sync may remove the new data again.
    const isTruncated = this.unsynced.some((change) => 'length' in change && change.length < end);
    this.#lastStart = isTruncated ? 0 : start;
    this.#lastEnd = end;
  }

  #drop(changes: readonly ContentChange[]): void {
    this.unsynced.unshift(...changes.filter((change) => !this.#isDroppable(change)));
    this.#noteDropped(changes.filter((change) => this.#isDroppable(change)));
  }

  /** Drops these changes as far as they are still unsynced, and keeps the others in their order. */
  #dropSome(changes: ReadonlySet<ContentChange>): void {
    const kept: ContentChange[] = [];
    const dropped: ContentChange[] = [];
    this.#predecessors ??= new WeakMap();
    for (const change of this.unsynced) {
      if (changes.has(change) && this.#isDroppable(change)) {
        dropped.push(change);
        this.#predecessors.set(change, kept.at(-1));
      } else kept.push(change);
    }
    this.unsynced = kept;
    this.#noteDropped(dropped);
  }

  #isDroppable(change: ContentChange): boolean {
    return 'bytes' in change && !this.isSafe(change);
  }

  #noteDropped(writes: readonly ContentChange[]): void {
    if (writes.length === 0) return;
    this.#hasDropped = true;
    this.syncFailures += 1;
    if (!this.hasPageCache) return;
    this.#droppedPages ??= new Set();
    for (const page of writes.flatMap(pagesOf)) this.#droppedPages.add(page);
  }

  /** Widens a write that `current` already has to whole pages, if it touches one with dropped writes. */
  #withDroppedPages(change: ContentChange): ContentChange {
    const dropped = this.#droppedPages;
    if (dropped === undefined) return change;
    const pages = pagesOf(change);
    if (!pages.some((page) => dropped.has(page))) return change;
    for (const page of pages) dropped.delete(page);
    const offset = pages[0]! * pageBytes;
    return { offset, bytes: this.current.read(offset, pages.length * pageBytes) };
  }

  #truncated(length: number): void {
    if (length >= this.#lastEnd) return;
    this.#lastStart = 0;
    for (const { offset, bytes } of this.#originals.reverse()) {
      this.current.overwrite(offset, bytes);
      this.durable.overwrite(offset, bytes);
    }
    this.#originals = [];
  }

  /** New data has replaced corrupt bytes: there is nothing to undo any more. */
  #overwritten(offset: number, length: number): void {
    this.#originals = this.#originals.filter(
      (original) => original.offset + original.bytes.length <= offset || original.offset >= offset + length,
    );
  }

  #claimedCount(): number {
    return this.#countUpTo(this.#claimed);
  }

  /** How many of the unsynced changes are no later than this one. */
  #countUpTo(change: ContentChange | undefined): number {
    let last = change;
    while (last !== undefined && this.#predecessors?.has(last)) last = this.#predecessors.get(last);
    return last === undefined ? 0 : this.unsynced.indexOf(last) + 1;
  }
}

const sizeOf = (change: ContentChange): number => ('bytes' in change ? change.bytes.length : 0);

/** The numbers of the pages that a write touches. */
function pagesOf(change: ContentChange): number[] {
  if ('length' in change || change.bytes.length === 0) return [];
  const first = Math.floor(change.offset / pageBytes);
  const end = Math.ceil((change.offset + change.bytes.length) / pageBytes);
  return Array.from({ length: end - first }, (_, index) => first + index);
}

function touchesPages(change: ContentChange, { from, to }: ByteRange): boolean {
  if ('length' in change) return true;
  const [start, end] = [from - (from % pageBytes), Math.ceil(to / pageBytes) * pageBytes];
  return change.offset < end && change.offset + change.bytes.length > start;
}

function isPart(part: ContentChange, whole: ContentChange): boolean {
  if (part === whole) return true;
  return 'bytes' in part && 'bytes' in whole && part.bytes.buffer === whole.bytes.buffer;
}
