/**
 * Undoes writes that a power loss would have lost. Each file keeps some of its unsynced writes, from the oldest on. Creating, renaming,
 * truncating and removing files count as durable at once, so what is left is always a state that a real disk can be in.
 */
import { closeSync, fstatSync, ftruncateSync, openSync, statSync, writeSync } from 'node:fs';
import type { Workspace } from './workspace.ts';

/** Linux writes dirty pages back when they are 30 s old, and looks for them every 5 s. */
const writeBackUs = 35_000_000;

interface Write {
  readonly offset: number;
  readonly sizeBefore: number;
  readonly bytesBefore: Uint8Array;
  readonly atUs: number;
}

export class UnsyncedWrites {
  /** The unsynced writes of each file, by inode, in the order of each file's first such write. */
  readonly #files = new Map<bigint, Write[]>();

  add(inode: bigint, offset: number, sizeBefore: number, bytesBefore: Uint8Array, atUs: number): void {
    // An empty file has no past, even if an earlier file had its inode.
    if (sizeBefore === 0) this.#files.delete(inode);
    const writes = this.#files.get(inode) ?? [];
    writes.push({ offset, sizeBefore, bytesBefore, atUs });
    while (writes[0]!.atUs < atUs - writeBackUs) writes.shift();
    this.#files.set(inode, writes);
  }

  /** @param inode 0 for all files */
  sync(inode: bigint): void {
    if (inode === 0n) this.#files.clear();
    else this.#files.delete(inode);
  }

  /** Drops writes that were not synced, as `Instance.losePower` describes. */
  lose(workspace: Workspace, below: (limit: number) => number, nowUs: number): number {
    let lost = 0;
    // Files are visited in the order of their names, because inodes differ from run to run.
    for (const name of [...workspace.entries()].map(([entryName]) => entryName).sort()) {
      const path = `${workspace.data}/${name}`;
      const stats = statSync(path, { bigint: true });
      const writes = this.#files.get(stats.ino)?.filter(({ atUs }) => atUs >= nowUs - writeBackUs) ?? [];
      if (writes.length === 0 || !stats.isFile()) continue;
      // Mostly, nothing has reached the disk.
      const kept = below(4) === 3 ? below(writes.length + 1) : 0;
      undo(path, writes.slice(kept));
      lost += writes.length - kept;
    }
    this.#files.clear();
    return lost;
  }
}

function undo(path: string, writes: readonly Write[]): void {
  const fd = openSync(path, 'r+');
  try {
    let { size } = fstatSync(fd);
    for (const { offset, sizeBefore, bytesBefore } of writes.toReversed()) {
      writeSync(fd, bytesBefore, 0, bytesBefore.length, offset);
      size = Math.min(size, sizeBefore);
    }
    ftruncateSync(fd, size);
  } finally {
    closeSync(fd);
  }
}
