/** Keeps the images that `init` has produced, so that other threads and later commands need not run it again. */
import { readdirSync, rmSync, statSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { isPrivateFile } from '../../platform/private-folder.ts';
import { cacheFolder, writeAtomically } from '../../platform/user-cache.ts';
import type { Image } from './engine.ts';
import { readImageFile, writeImageFile } from './real/image-file.ts';
import { foldersOfProcess, temporaryFolder, writingFiles } from './real/temporary.ts';

export interface Prepared {
  /** By the names of their databases. */
  readonly images: Readonly<Record<string, Image>>;
  /** The real files that migration programs have read. */
  readonly files: readonly string[];
  readonly filesHash: string;
}

/** A key changes with everything from which its images follow. */
export interface ImageStore {
  read(key: string): Prepared | undefined;
  write(key: string, prepared: Prepared): void;
}

const prefix = 'image-';

/** The images of the last few scenarios of this thread. */
const recent = new Map<string, Prepared>();
const recentMax = 4;

/** Builds images unless this thread or the store has them. */
export async function storedImages(
  key: string,
  build: () => Promise<Prepared>,
  store: ImageStore | undefined,
): Promise<Prepared> {
  let prepared = recent.get(key) ?? store?.read(key);
  if (prepared === undefined) {
    prepared = await build();
    store?.write(key, prepared);
  }
  recent.delete(key);
  recent.set(key, prepared);
  if (recent.size > recentMax) recent.delete(recent.keys().next().value!);
  return prepared;
}

const writeTo = (folder: string, key: string, prepared: Prepared): void =>
  writeAtomically(join(folder, prefix + key), (path) => writeImageFile(path, prepared));

/** Lasts as long as this process, whose main thread loads a scenario before its workers do. It needs Linux. */
export const processStore: ImageStore = {
  read(key) {
    for (const folder of foldersOfProcess()) {
      try {
        return readImageFile(join(folder, prefix + key));
      } catch {
        // The thread of this folder has not built the image, or has ended.
      }
    }
    return undefined;
  },
  write: (key, prepared) => writingFiles(() => writeTo(temporaryFolder(), key, prepared)),
};

/** The user's cache. Beyond `bytesMax`, the least recently used images are removed. */
export const cacheStore = (bytesMax = 2 ** 28): ImageStore => ({
  read(key) {
    const path = join(cacheFolder(), prefix + key);
    try {
      if (isPrivateFile(path)) {
        utimesSync(path, new Date(), new Date());
        return readImageFile(path);
      }
    } catch {
      // The file is damaged, or another command has just removed it.
    }
    return processStore.read(key);
  },
  write(key, prepared) {
    try {
      evict(cacheFolder(), bytesMax);
      writeTo(cacheFolder(), key, prepared);
    } catch {
      // A full cache must not stop a run.
      processStore.write(key, prepared);
    }
  },
});

function evict(folder: string, bytesMax: number): void {
  const files = readdirSync(folder)
    .filter((name) => name.startsWith(prefix))
    .flatMap((name) => {
      const stats = statSync(join(folder, name), { throwIfNoEntry: false });
      return stats === undefined ? [] : { name, stats };
    });
  let bytes = 0;
  for (const { name, stats } of files.sort((left, right) => right.stats.mtimeMs - left.stats.mtimeMs)) {
    bytes += stats.size;
    if (bytes > bytesMax) rmSync(join(folder, name), { force: true });
  }
}
