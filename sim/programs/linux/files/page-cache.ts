/**
 * The pages of a file on the simulated disk that programs have mapped. They live in a real file in memory, so that processes share them as
 * they do on Linux. What a program stores there becomes an unsynced write when somebody could notice: at a read or a sync, every few seconds,
 * and when the machine goes down.
 */
import { closeSync, ftruncateSync, readSync, writeSync } from 'node:fs';
import type { ContentChange, FileContent } from '../../../engine/world/disk/file-content.ts';
import { pageBytes, pageEnd, pageStart } from '../abi/structs.ts';
import type { MemoryFile, Zygote } from '../managed/zygote.ts';

/** Up to this size, comparing is cheaper than asking where the holes are. */
const chunkBytes = 1 << 20;
const zeros = Buffer.alloc(pageBytes);

export class PageCache {
  readonly memoryFile: MemoryFile;
  /** Whether a mapping could change it. */
  isWritable = false;
  /** What it held when its changes were last taken. The disk may differ from that, if a fault has damaged it. */
  readonly #known: FileContent;
  readonly #zygote: Zygote;

  constructor(zygote: Zygote, content: FileContent) {
    this.#zygote = zygote;
    this.#known = content.copy();
    this.memoryFile = zygote.createMemoryFile();
    ftruncateSync(this.memoryFile.fd, content.length);
    for (const { offset, bytes } of content.storedParts()) {
      let end = bytes.length;
      while (end >= pageBytes && zeros.equals(bytes.subarray(end - pageBytes, end))) end -= pageBytes;
      writeSync(this.memoryFile.fd, bytes, 0, end, offset);
    }
  }

  /** Follows a change that a system call has made to the file. */
  apply(change: ContentChange): void {
    this.#known.apply(change);
    if ('length' in change) ftruncateSync(this.memoryFile.fd, change.length);
    else writeSync(this.memoryFile.fd, change.bytes, 0, change.bytes.length, change.offset);
  }

  /** The pages in a range that mappings have changed since the last call. */
  takeChanges(from = 0, to = Number.POSITIVE_INFINITY): { offset: number; bytes: Uint8Array }[] {
    const [start, end] = [
      pageStart(from),
      Math.min(pageEnd(Math.min(to, this.#known.length)), this.#known.length),
    ];
    if (!this.isWritable || start >= end) return [];
    const filled =
      end - start <= chunkBytes ? [[start, end] as const] : this.#zygote.filledRangesOf(this.memoryFile);
    const changes = filled.flatMap((range) =>
      this.#changesIn(Math.max(start, range[0]), Math.min(end, range[1])),
    );
    for (const change of changes) this.#known.apply(change);
    return changes;
  }

  close(): void {
    closeSync(this.memoryFile.fd);
  }

  #changesIn(start: number, end: number) {
    const changes: { offset: number; bytes: Uint8Array }[] = [];
    for (let offset = start; offset < end; offset += chunkBytes) {
      const now = Buffer.allocUnsafe(Math.min(chunkBytes, end - offset));
      readSync(this.memoryFile.fd, now, 0, now.length, offset);
      const before = this.#known.view(offset, now.length);
      for (let at = now.equals(before) ? now.length : 0; at < now.length; at += pageBytes) {
        const page = now.subarray(at, at + pageBytes);
        if (!page.equals(before.subarray(at, at + pageBytes)))
          changes.push({ offset: offset + at, bytes: new Uint8Array(page) });
      }
    }
    return changes;
  }
}
