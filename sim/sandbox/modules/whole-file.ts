/** Reads and writes files as a whole. */
import { mkdir, realpath, rename, rm, stat, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { readTextSync } from '../../platform/text.ts';

/** Empty if it cannot be read: code may be generated, or only be on a simulated disk or on another computer. */
export function readSource(file: string): string {
  try {
    return readTextSync(file);
  } catch {
    return '';
  }
}

/**
 * Writes a file atomically: readers see either the old content or the new one, even after a crash.
 * Devices and pipes are written directly.
 * @throws the system's error if the file cannot be written
 */
export async function writeWhole(path: string, parts: string | Iterable<string>): Promise<void> {
  const contents = typeof parts === 'string' ? parts : inBlocks(parts);
  const found = await stat(path).catch(() => undefined);
  if (found !== undefined && !found.isFile()) return writeFile(path, contents);
  // Writes to the target of a symbolic link, so that the link stays a link.
  const file = found === undefined ? path : await realpath(path);
  const unfinished = `${file}.${process.pid}-${crypto.randomUUID().slice(0, 8)}.tmp`;
  try {
    await writeFile(unfinished, contents);
    await rename(unfinished, file);
  } catch (error) {
    await rm(unfinished, { force: true });
    throw error;
  }
}

/** Like `writeWhole`, but creates the folder of the file if necessary. */
export async function writeWithFolder(path: string, parts: string | Iterable<string>): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  await writeWhole(path, parts);
}

const blockLength = 100_000;

/** Joins small parts into larger blocks, because each write costs a system call. */
function* inBlocks(parts: Iterable<string>): Iterable<string> {
  let block = '';
  for (const part of parts) {
    block += part;
    if (block.length < blockLength) continue;
    yield block;
    block = '';
  }
  yield block;
}
