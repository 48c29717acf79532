/**
 * A file with one value that is replaced atomically. After a crash it contains the old value or the new one, never a
 * mixture, and the new one if `write` had resolved.
 *
 * Each write creates a complete new file and renames it. So it may be repeated after an error: it does not depend on
 * data of an earlier, failed sync.
 */

import type { Disk } from '../host.ts';
import { CorruptFile, checksum } from './checksum.ts';

/** Magic, length and checksum, each four bytes, little-endian. */
const headerBytes = 12;
const magic = 0x6c6c6563;

export class AtomicFile {
  readonly file: string;
  readonly #disk: Disk;
  /** Resolves when all earlier writes have succeeded or failed: they share one temporary file. */
  #last: Promise<void> = Promise.resolve();

  constructor(disk: Disk, file: string) {
    this.#disk = disk;
    this.file = file;
  }

  /**
   * The value, or null if there is none. It is durable when this resolves.
   * @throws CorruptFile the value is damaged, which a crash cannot cause
   * @throws DiskError
   */
  async read(): Promise<Uint8Array | null> {
    const size = await this.#disk.size(this.file);
    const bytes = await this.#disk.read(this.file, 0, size);
    const value = decode(bytes);
    if (value === null) {
      if (size > 0) throw new CorruptFile(this.file, 0);
      return null;
    }
    // If only the process crashed, the rename may not be durable yet. The content was, before the rename.
    await this.#disk.syncNames();
    return value;
  }

  /**
   * Replaces the value. Writes take effect in the order of the calls.
   * @throws DiskError after which the file contains the old value or the new one
   */
  write(value: Uint8Array): Promise<void> {
    const bytes = encode(value);
    const written = this.#last.then(() => this.#replace(bytes));
    this.#last = written.catch(() => {});
    return written;
  }

  async #replace(bytes: Uint8Array): Promise<void> {
    const draft = `${this.file}.new`;
    // The file may be left over from a crash, and longer. The header says how much of it is valid.
    await this.#disk.write(draft, 0, bytes);
    await this.#disk.sync(draft);
    await this.#disk.rename(draft, this.file);
    await this.#disk.syncNames();
  }
}

function encode(value: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(headerBytes + value.length);
  const header = new DataView(bytes.buffer);
  header.setUint32(0, magic, true);
  header.setUint32(4, value.length, true);
  header.setUint32(8, checksum(value, value.length), true);
  bytes.set(value, headerBytes);
  return bytes;
}

function decode(bytes: Uint8Array): Uint8Array | null {
  if (bytes.length < headerBytes) return null;
  const header = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const length = header.getUint32(4, true);
  if (header.getUint32(0, true) !== magic || headerBytes + length > bytes.length) return null;
  const value = bytes.slice(headerBytes, headerBytes + length);
  return checksum(value, length) === header.getUint32(8, true) ? value : null;
}
