/** The bytes of a file. Most are never read before they are replaced, so changes are only applied when someone looks. */

/** A change to the content of a file. The bytes of a change are never modified. */
export type ContentChange =
  | { readonly offset: number; readonly bytes: Uint8Array }
  /** A truncation. */
  | { readonly length: number };

/** Pending changes are applied once there are this many, which limits the memory of a file that is overwritten repeatedly. */
const pendingMax = 64;
const noBytes = new Uint8Array(0);

export class FileContent {
  length = 0;
  /** The content before the pending changes. It is zero from `#bufferLength` on. */
  #buffer: Uint8Array = noBytes;
  /** Whether others use the buffer too, so that it must be copied before it is changed. */
  #isShared = false;
  #bufferLength = 0;
  #pending: ContentChange[] = [];

  /** @param bytes are neither copied nor changed, so the files of a project are in memory only once for all machines and runs */
  static sharing(bytes: Uint8Array): FileContent {
    const content = new FileContent();
    content.length = content.#bufferLength = bytes.length;
    // The method `slice` of a subclass may not copy.
    content.#buffer = new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
    content.#isShared = true;
    return content;
  }

  read(offset: number, length: number): Uint8Array {
    return this.#bytes().slice(Math.min(offset, this.length), Math.min(offset + length, this.length));
  }

  /** Like `read`, without a copy. The result must not be changed, and is valid until the file changes. */
  view(offset: number, length: number): Uint8Array {
    return this.#bytes().subarray(Math.min(offset, this.length), Math.min(offset + length, this.length));
  }

  apply(change: ContentChange): void {
    this.length =
      'bytes' in change ? Math.max(this.length, change.offset + change.bytes.length) : change.length;
    if (this.#pending.push(change) === pendingMax) this.#bytes();
  }

  /** Like a write that cannot extend the file: what would be beyond its end is ignored. */
  overwrite(offset: number, bytes: Uint8Array): void {
    this.#unshare();
    if (offset < this.length) this.#bytes().set(bytes.subarray(0, this.length - offset), offset);
  }

  copy(): FileContent {
    const copy = new FileContent();
    copy.length = this.length;
    copy.#buffer = this.#buffer;
    copy.#isShared = this.#isShared = true;
    copy.#bufferLength = this.#bufferLength;
    copy.#pending = [...this.#pending];
    return copy;
  }

  /** The buffer with all changes. */
  #bytes(): Uint8Array {
    if (this.#pending.length === 0) return this.#buffer;
    this.#unshare();
    for (const change of this.#pending) {
      if ('bytes' in change) {
        this.#resize(Math.max(this.#bufferLength, change.offset + change.bytes.length));
        this.#buffer.set(change.bytes, change.offset);
      } else this.#resize(change.length);
    }
    this.#pending = [];
    return this.#buffer;
  }

  #unshare(): void {
    if (this.#isShared) this.#buffer = this.#buffer.slice(0, this.#bufferLength);
    this.#isShared = false;
  }

  #resize(length: number): void {
    if (length < this.#bufferLength) this.#buffer.fill(0, length, this.#bufferLength);
    if (length > this.#buffer.length) {
      const grown = new Uint8Array(Math.max(length, this.length, this.#buffer.length * 2));
      grown.set(this.#buffer);
      this.#buffer = grown;
    }
    this.#bufferLength = length;
  }
}
