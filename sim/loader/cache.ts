/** Files that other threads and later runs use again. They may be deleted at any time. */
import { createHash } from 'node:crypto';
import { mkdir, readdir, readFile, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { writeWhole } from './whole-file.ts';

const msMax = 7 * 24 * 3600 * 1000;

/** The second one is for working directories that are read-only. */
const folders = (): string[] => [
  resolve('.skerry', 'cache'),
  join(tmpdir(), `skerry-cache-${process.getuid?.() ?? 'all'}`),
];

/** Writes a file to the cache, and returns its path. */
export async function cached(name: string, text: string): Promise<string> {
  const places = folders();
  for (let index = 0; ; index += 1) {
    const file = join(places[index]!, name);
    try {
      await mkdir(dirname(file), { recursive: true, mode: 0o700 });
      const present = await readFile(file, 'utf8').catch(() => undefined);
      if (present !== text) {
        await writeWhole(file, text);
        await forget(dirname(file));
      }
      return file;
    } catch (error) {
      if (index === places.length - 1) throw error;
    }
  }
}

/** The content of a file in the cache, if it is there. */
export async function fromCache(name: string): Promise<string | undefined> {
  for (const folder of folders()) {
    const text = await readFile(join(folder, name), 'utf8').catch(() => undefined);
    if (text !== undefined) return text;
  }
  return undefined;
}

/**
 * Computes a value that consists of plain data, or takes it from the cache.
 * @param title what the value is
 * @param source everything from which it follows, including the functions that compute it: they may change
 */
export async function remembered<T>(
  title: string,
  source: string,
  compute: () => T | Promise<T>,
): Promise<T> {
  const name = `${createHash('sha256').update(source).digest('hex').slice(0, 32)}-${title}.json`;
  const known = await fromCache(name);
  if (known !== undefined) return JSON.parse(known) as T;
  const value = await compute();
  // Without a place for it, it is computed again.
  await cached(name, JSON.stringify(value)).catch(() => {});
  return value;
}

/** Removes old files: every edit of a program leaves one behind. */
async function forget(folder: string): Promise<void> {
  for (const name of await readdir(folder)) {
    const file = join(folder, name);
    const age = await stat(file).then(
      ({ mtimeMs }) => Date.now() - mtimeMs,
      () => 0,
    );
    if (age > msMax) await rm(file, { force: true });
  }
}
