/** Files that other threads and later runs use again. They may be deleted at any time. */
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { mkdir, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { threadId } from 'node:worker_threads';
import { packageRoot, runsFromSource } from '../installation.ts';
import { writeWhole } from './whole-file.ts';

const msMax = 7 * 24 * 3600 * 1000;

/** The folders of the cache. The second is for working directories that are read-only. */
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
        forget(dirname(file));
      }
      return file;
    } catch (error) {
      if (index === places.length - 1) throw error;
    }
  }
}

/** The content of a file in the cache, if it is there. */
async function fromCache(name: string): Promise<string | undefined> {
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
  // If the value cannot be stored, it is simply computed again next time.
  await cached(name, JSON.stringify(value)).catch(() => {});
  return value;
}

/**
 * A synchronous version of `remembered` for the loader, which cannot wait.
 * @param source everything from which the value follows, besides this build of skerry
 */
export function rememberedSync<T>(title: string, source: string, compute: () => T): T {
  const hash = createHash('sha256').update(buildStamp()).update(source).digest('hex');
  const files = folders().map((folder) => join(folder, `${hash.slice(0, 32)}-${title}.json`));
  for (const file of files) {
    try {
      return JSON.parse(readFileSync(file, 'utf8')) as T;
    } catch {
      // The value is not cached in this folder.
    }
  }
  const value = compute();
  files.some((file) => store(file, JSON.stringify(value)));
  return value;
}

let stamp: string | undefined;

function buildStamp(): string {
  const translators = ['syntax', 'layout', 'typescript'].map((name) => `sim/loader/${name}.ts`);
  stamp ??= createHash('sha256')
    .update(
      Buffer.concat(
        (runsFromSource ? translators : ['dist/job.js']).map((name) =>
          readFileSync(new URL(name, packageRoot)),
        ),
      ),
    )
    .digest('hex');
  return stamp;
}

/** The folders from which this thread has removed old files. */
const tidied = new Set<string>();

/** Returns false if the file cannot be written. */
function store(file: string, text: string): boolean {
  const unfinished = `${file}.${process.pid}-${threadId}.tmp`;
  try {
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
    writeFileSync(unfinished, text);
    renameSync(unfinished, file);
    forget(dirname(file));
    return true;
  } catch {
    return false;
  }
}

/** Removes old files: every edit of a program leaves one behind. */
function forget(folder: string): void {
  if (tidied.has(folder)) return;
  tidied.add(folder);
  for (const name of readdirSync(folder)) {
    const file = join(folder, name);
    const stats = statSync(file, { throwIfNoEntry: false });
    if (stats?.isFile() && Date.now() - stats.mtimeMs > msMax) rmSync(file, { force: true });
  }
}
