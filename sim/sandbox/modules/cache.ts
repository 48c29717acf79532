/** Files that other threads and later runs use again. They may be deleted at any time. */
import { createHash } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { threadId } from 'node:worker_threads';
import { packageRoot, runsFromSource } from '../../platform/installation.ts';
import { isPrivateFile, privateFolder } from '../../platform/private-folder.ts';

const msMax = 7 * 24 * 3600 * 1000;

/** The folders of the cache. The second is for working directories that are read-only, or that others can write to. */
const folders = (): string[] => [
  resolve('.skerry', 'cache'),
  join(tmpdir(), `skerry-cache-${process.getuid?.() ?? 'all'}`),
];

/** The real paths of the folders that this thread has checked. */
const checked = new Map<string, string | undefined>();

/** The possible paths for a file in the cache, the best first. Each folder is only created when it is needed. */
function* placesOf(name: string): Generator<string> {
  for (const path of folders()) {
    if (!checked.has(path)) checked.set(path, privateFolder(path));
    const folder = checked.get(path);
    if (folder !== undefined) yield join(folder, name);
  }
}

/** The content of a file in the cache, if it is there and no other account can have written it. */
function contentOf(file: string): string | undefined {
  try {
    return isPrivateFile(file) ? readFileSync(file, 'utf8') : undefined;
  } catch {
    return undefined;
  }
}

/** Writes a file to the cache, or to a new temporary folder if the cache cannot be used, and returns its path. */
export function cached(name: string, text: string): string {
  for (const file of placesOf(name)) if (contentOf(file) === text || store(file, text)) return file;
  const file = join(mkdtempSync(join(tmpdir(), 'skerry-cache-')), name);
  writeFileSync(file, text);
  return file;
}

/** The value in a file of the cache; undefined if it is missing or damaged. */
function recall<T>(name: string): { readonly value: T } | undefined {
  for (const file of placesOf(name)) {
    try {
      return { value: JSON.parse(contentOf(file) ?? '') as T };
    } catch {
      // The value is not cached in this folder.
    }
  }
  return undefined;
}

/** Returns the value. If it cannot be stored, it is simply computed again next time. */
function remember<T>(name: string, value: T): T {
  for (const file of placesOf(name)) if (store(file, JSON.stringify(value))) break;
  return value;
}

/**
 * Computes a value that consists of plain data, or takes it from the cache.
 * @param title what the value is
 * @param source everything that the value depends on, including the code that computes it
 */
export async function remembered<T>(
  title: string,
  source: string,
  compute: () => T | Promise<T>,
): Promise<T> {
  const name = `${createHash('sha256').update(source).digest('hex').slice(0, 32)}-${title}.json`;
  const known = recall<T>(name);
  return known === undefined ? remember(name, await compute()) : known.value;
}

/**
 * A synchronous version of `remembered` for the loader, which cannot wait.
 * @param source everything that the value depends on, besides this build of skerry
 */
export function rememberedSync<T>(title: string, source: string, compute: () => T): T {
  const hash = createHash('sha256').update(buildStamp()).update(source).digest('hex');
  const name = `${hash.slice(0, 32)}-${title}.json`;
  const known = recall<T>(name);
  return known === undefined ? remember(name, compute()) : known.value;
}

let stamp: string | undefined;

function buildStamp(): string {
  const translators = ['syntax', 'layout', 'typescript'].map((name) => `sim/sandbox/modules/${name}.ts`);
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
    // The folder may have been deleted since it was checked, and made again by someone else.
    if (privateFolder(dirname(file)) !== dirname(file)) return false;
    writeFileSync(unfinished, text, { mode: 0o600 });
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
