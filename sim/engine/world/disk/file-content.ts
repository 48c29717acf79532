/**
 * The bytes of a file. Most are never read before they are replaced, so changes are only applied when someone looks. What was never
 * written takes no memory.
 */
import { invariant } from '../../kernel/invariant.ts';

/** A change to the content of a file. The bytes of a change are never modified. */
export type ContentChange =
  | { readonly offset: number; readonly bytes: Uint8Array }
  /** A truncation. */
  | { readonly length: number };

/** Pending changes are applied once there are this many, which limits the memory of a file that is overwritten repeatedly. */
const pendingMax = 64;
const blockBytes = 1 << 20;
const noBytes = new Uint8Array(0);

export class FileContent {
  length = 0;
  /** The content before the pending changes. Where a block is missing or short, the file has zeros. */
  #blocks: Uint8Array[] = [];
  /** Which blocks no other file uses. The others must be copied before they are changed. */
  #isExclusive: boolean[] = [];
  #pending: ContentChange[] = [];

  /** @param bytes are neither copied nor changed, so the files of a project are in memory only once for all machines and runs */
  static sharing(bytes: Uint8Array): FileContent {
    const content = new FileContent();
    content.length = bytes.length;
    // The method `slice` of a subclass may not copy.
    const plain = new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
    for (let at = 0; at < bytes.length; at += blockBytes)
      content.#blocks.push(plain.subarray(at, at + blockBytes));
    return content;
  }

  read(offset: number, length: number): Uint8Array {
    return this.view(offset, length).slice();
  }

  /** Like `read`, usually without a copy. The result must not be changed, and is valid until the file changes. */
  view(offset: number, length: number): Uint8Array {
    this.#applyPending();
    const count = Math.max(0, Math.min(length, this.length - offset));
    const first = this.#storedAt(offset, count);
    if (first.length === count) return first;
    const bytes = new Uint8Array(count);
    for (let done = 0; done < count; done += blockBytes - ((offset + done) % blockBytes))
      bytes.set(this.#storedAt(offset + done, count - done), done);
    return bytes;
  }

  /** Views of the parts that take memory, in their order. All other bytes are zero. */
  storedParts(): { readonly offset: number; readonly bytes: Uint8Array }[] {
    this.#applyPending();
    const offsets = Object.keys(this.#blocks).map((index) => Number(index) * blockBytes);
    return offsets.map((offset) => ({ offset, bytes: this.#storedAt(offset, this.length - offset) }));
  }

  apply(change: ContentChange): void {
    this.length =
      'bytes' in change ? Math.max(this.length, change.offset + change.bytes.length) : change.length;
    invariant(Number.isInteger(this.length) && this.length >= 0, 'a file has a whole number of bytes');
    if (this.#pending.push(change) === pendingMax) this.#applyPending();
  }

  /** Like a write that cannot extend the file: what would be beyond its end is ignored. */
  overwrite(offset: number, bytes: Uint8Array): void {
    this.#applyPending();
    if (offset < this.length) this.#write(offset, bytes.subarray(0, this.length - offset));
  }

  copy(): FileContent {
    const copy = new FileContent();
    copy.length = this.length;
    copy.#blocks = this.#blocks.slice();
    copy.#pending = [...this.#pending];
    this.#isExclusive = [];
    return copy;
  }

  /** As much of a range as its first block holds. */
  #storedAt(offset: number, length: number): Uint8Array {
    const start = offset % blockBytes;
    return this.#blocks[(offset - start) / blockBytes]?.subarray(start, start + length) ?? noBytes;
  }

  #applyPending(): void {
    if (this.#pending.length === 0) return;
    for (const change of this.#pending) {
      if ('bytes' in change) this.#write(change.offset, change.bytes);
      else this.#truncate(change.length);
    }
    this.#pending = [];
  }

  #write(offset: number, bytes: Uint8Array): void {
    invariant(offset >= 0, 'no write begins before its file');
    for (let done = 0; done < bytes.length;) {
      const start = (offset + done) % blockBytes;
      const count = Math.min(bytes.length - done, blockBytes - start);
      const block = this.#writableBlock((offset + done - start) / blockBytes, start + count);
      block.set(count === bytes.length ? bytes : bytes.subarray(done, done + count), start);
      done += count;
    }
  }

  #truncate(length: number): void {
    const count = Math.ceil(length / blockBytes);
    if (count > this.#blocks.length) return;
    this.#blocks.length = count;
    const [last, keptBytes] = [this.#blocks[count - 1], length - (count - 1) * blockBytes];
    if (last !== undefined) this.#blocks[count - 1] = last.subarray(0, keptBytes);
  }

  #writableBlock(index: number, lengthMin: number): Uint8Array {
    const old = this.#blocks[index] ?? noBytes;
    if (this.#isExclusive[index] && old.length >= lengthMin) return old;
    const wanted =
      old.length >= lengthMin
        ? old.length
        : Math.max(lengthMin, 2 * old.length, this.length - index * blockBytes);
    const block = new Uint8Array(Math.min(wanted, blockBytes));
    block.set(old);
    this.#isExclusive[index] = true;
    this.#blocks[index] = block;
    return block;
  }
}
