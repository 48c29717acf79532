/**
 * An append-only log of byte records in one file, which can also be truncated at its end.
 *
 * Crashes. Records are written in *batches*: at most one batch is written and not yet synced, and it is the last one in
 * the file. A crash may lose any part of it. Recovery therefore cuts the file at the first bad record: nothing after
 * it was reported as durable. This is a *torn* end.
 *
 * Damage. Each record also says how many bytes were durable when its batch was written. If a good record vouches for
 * bytes that are bad now, the file was damaged after a sync, and `open` throws `CorruptFile`: cutting the file there
 * would forget durable records. Damage to the last batch cannot be told from a torn end.
 *
 * Failed syncs. After a failed `fsync`, the operating system may return data that it will never write, and the next
 * `fsync`, even by another process, succeeds without it (Rebello et al., *Can Applications Recover from fsync Failures?*,
 * USENIX ATC 2020). So `open` rewrites the last batch before it syncs. A journal is unusable after an error; `open` it
 * again.
 */

import type { Disk } from '../host.ts';
import { CorruptFile, checksum } from './checksum.ts';

/** Magic, length, bytes durable before the batch (two words), checksum; four bytes each, little-endian. */
const headerBytes = 20;
const magic = 0x6c616e6a;
/** Records start at multiples of this, which shortens the search for a good record behind a bad one. */
const alignment = 4;

export interface Recovered {
  readonly journal: Journal;
  readonly records: readonly Uint8Array[];
  /** Bytes of a torn end that were cut off; 0 after a clean stop. */
  readonly tornBytes: number;
}

export class Journal {
  readonly #disk: Disk;
  #file: string;
  /** The offset at which each record ends, for records that are in the file or being written to it. */
  readonly #ends: number[] = [];
  /** Records of the next batch. */
  #pending: Uint8Array[] = [];
  /** How many records of the file the next batch keeps; null for all. */
  #kept: number | null = null;
  /** The last batch that was started. */
  #batch: Promise<void> = Promise.resolve();
  /** The batch that starts when that one is durable. */
  #next: Promise<void> | null = null;
  /** Whether the name of the file is durable. */
  #named: boolean;

  private constructor(disk: Disk, file: string, named: boolean) {
    this.#disk = disk;
    this.#file = file;
    this.#named = named;
  }

  /**
   * Opens a journal, or starts one if there is no such file. The records that it returns are durable, even if the process
   * that wrote them died before it synced them.
   *
   * @throws CorruptFile records that had been durable are damaged
   * @throws DiskError
   */
  static async open(disk: Disk, file: string): Promise<Recovered> {
    const size = await disk.size(file);
    const bytes = await disk.read(file, 0, size);
    const found = scan(bytes);
    if (found.state === 'corrupt') throw new CorruptFile(file, found.end);
    const named = (await disk.list()).includes(file);
    if (found.end < size) await disk.truncate(file, found.end);
    if (found.vouched < found.end) {
      await disk.write(file, found.vouched, bytes.subarray(found.vouched, found.end));
    }
    if (named) {
      await disk.sync(file);
      await disk.syncNames();
    }
    const journal = new Journal(disk, file, named);
    let end = 0;
    for (const record of found.records) {
      end += spanOf(record.length);
      journal.#ends.push(end);
    }
    return { journal, records: found.records, tornBytes: size - found.end };
  }

  /**
   * Starts a journal in a new file, which gets its final name by `rename`. Its first records are a batch of their own, so
   * that the next batch vouches for them.
   *
   * @param free when it resolves, writing begins; until then there may still be a file with this name
   */
  static create(disk: Disk, file: string, records: readonly Uint8Array[], free: Promise<void>): Journal {
    const journal = new Journal(disk, file, true);
    const bytes = encodeBatch(records, 0, journal.#ends);
    journal.#batch = free.then(() => journal.#store(0, bytes));
    return journal;
  }

  get file(): string {
    return this.#file;
  }

  /** The number of records, durable or not. */
  get length(): number {
    return (this.#kept ?? this.#ends.length) + this.#pending.length;
  }

  /** Adds a record, which is durable after the next `sync`. The caller must not change the bytes afterwards. */
  append(record: Uint8Array): void {
    this.#pending.push(record);
  }

  /** Removes all but the first `length` records. The removal is durable after the next `sync`. */
  truncate(length: number): void {
    const standing = this.#kept ?? this.#ends.length;
    if (length >= standing) {
      this.#pending.length = Math.min(this.#pending.length, length - standing);
    } else {
      this.#pending.length = 0;
      this.#kept = length;
    }
  }

  /**
   * Resolves when all changes made before this call are durable. Calls that are made while a batch is being written share
   * the next one. After an error all later calls reject with it.
   *
   * @throws DiskError
   */
  sync(): Promise<void> {
    if (this.#pending.length === 0 && this.#kept === null) return this.#batch;
    this.#next ??= this.#batch.then(() => this.#write());
    return this.#next;
  }

  /**
   * Renames the file, replacing any other file of that name. Durable when it resolves. No `sync` may be in progress.
   *
   * @throws DiskError
   */
  async rename(file: string): Promise<void> {
    await this.#disk.rename(this.#file, file);
    this.#file = file;
    await this.#disk.syncNames();
  }

  async #write(): Promise<void> {
    this.#batch = this.#next!;
    this.#next = null;
    const records = this.#pending;
    const kept = this.#kept;
    this.#pending = [];
    this.#kept = null;
    if (kept !== null) this.#ends.length = kept;
    const start = this.#ends.at(-1) ?? 0;
    // Before anything is awaited: `truncate` must know of these records while they are being written.
    const bytes = encodeBatch(records, start, this.#ends);
    if (kept !== null) await this.#cut(start);
    if (records.length > 0) await this.#store(start, bytes);
  }

  async #store(start: number, bytes: Uint8Array): Promise<void> {
    await this.#disk.write(this.#file, start, bytes);
    await this.#disk.sync(this.#file);
    if (!this.#named) {
      await this.#disk.syncNames();
      this.#named = true;
    }
  }

  /** Synced by itself: if a crash undid the cut but not a later write, old records would follow new ones. */
  async #cut(end: number): Promise<void> {
    await this.#disk.truncate(this.#file, end);
    await this.#disk.sync(this.#file);
  }
}

/** How many bytes of the file a record of this length takes. */
function spanOf(length: number): number {
  return Math.ceil((headerBytes + length) / alignment) * alignment;
}

/** Encodes `records` for offset `start`, up to which the file is durable, and adds their ends to `ends`. */
function encodeBatch(records: readonly Uint8Array[], start: number, ends: number[]): Uint8Array {
  let size = 0;
  for (const record of records) size += spanOf(record.length);
  const bytes = new Uint8Array(size);
  let at = 0;
  for (const record of records) {
    setWord(bytes, at, magic);
    setWord(bytes, at + 4, record.length);
    setWord(bytes, at + 8, start >>> 0);
    setWord(bytes, at + 12, Math.floor(start / 2 ** 32));
    bytes.set(record, at + headerBytes);
    setWord(bytes, at + 16, sumOf(bytes, at, record.length, start + at));
    at += spanOf(record.length);
    ends.push(start + at);
  }
  return bytes;
}

/** Little-endian. Creating a `DataView` would take longer than encoding a small batch. */
function setWord(bytes: Uint8Array, at: number, word: number): void {
  for (let byte = 0; byte < 4; byte++) bytes[at + byte] = word >>> (8 * byte);
}

/** Covers length, durable mark, payload and offset, so that a record copied to another place is bad. */
function sumOf(bytes: Uint8Array, at: number, length: number, place: number): number {
  const header = checksum(bytes, place >>> 0, at + 4, at + 16);
  return checksum(bytes, header, at + headerBytes, at + headerBytes + length);
}

export interface Scan {
  readonly records: readonly Uint8Array[];
  /** Offset at which the good records end. */
  readonly end: number;
  /** How many bytes the last good record says were durable before its batch. */
  readonly vouched: number;
  readonly state: 'clean' | 'torn' | 'corrupt';
}

/** Reads the records of a journal file, and finds out how it ends. */
export function scan(bytes: Uint8Array): Scan {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const records: Uint8Array[] = [];
  let [end, vouched] = [0, 0];
  for (
    let length = goodRecordAt(bytes, view, end);
    length !== null;
    length = goodRecordAt(bytes, view, end)
  ) {
    records.push(bytes.slice(end + headerBytes, end + headerBytes + length));
    vouched = durableAt(view, end);
    end += spanOf(length);
  }
  if (end === bytes.length) return { records, end, vouched, state: 'clean' };
  for (let at = end + alignment; at + headerBytes <= bytes.length; at += alignment) {
    if (goodRecordAt(bytes, view, at) === null) continue;
    if (durableAt(view, at) > end) return { records, end, vouched, state: 'corrupt' };
  }
  return { records, end, vouched, state: 'torn' };
}

/** How many bytes were durable when the batch of the record at `at` was written. */
function durableAt(view: DataView, at: number): number {
  return view.getUint32(at + 8, true) + view.getUint32(at + 12, true) * 2 ** 32;
}

/** The length of the record at `at`, or null if there is no complete, undamaged record. */
function goodRecordAt(bytes: Uint8Array, view: DataView, at: number): number | null {
  if (at + headerBytes > bytes.length || view.getUint32(at, true) !== magic) return null;
  const length = view.getUint32(at + 4, true);
  if (at + spanOf(length) > bytes.length) return null;
  return sumOf(bytes, at, length, at) === view.getUint32(at + 16, true) ? length : null;
}
