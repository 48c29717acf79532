/** Folders for cached code. Whoever can write such a file can run code as this user, so no other account may be able to. */
import { lstatSync, mkdirSync, realpathSync, type Stats } from 'node:fs';
import { dirname } from 'node:path';

const writableByOthers = 0o022;
/** In a folder with this bit, such as /tmp, only the owner of an entry can remove or rename it. */
const sticky = 0o1000;

/** Windows has neither user ids nor modes. */
const uid = process.getuid?.();

const isOnlyMine = (stats: Stats): boolean => stats.uid === uid && (stats.mode & writableByOthers) === 0;

const keepsItsEntries = (stats: Stats): boolean =>
  (stats.uid === uid || stats.uid === 0) &&
  ((stats.mode & writableByOthers) === 0 || (stats.mode & sticky) !== 0);

/**
 * Creates a folder if it is missing, and returns its real path. Returns undefined if it cannot be created, if an account other than this
 * one and root can change what is in it, or if one can replace it or a folder above it.
 */
export function privateFolder(path: string): string | undefined {
  try {
    mkdirSync(path, { recursive: true, mode: 0o700 });
    const folder = realpathSync(path);
    if (uid === undefined) return folder;
    for (let inner = folder; inner !== dirname(inner); inner = dirname(inner)) {
      if (!keepsItsEntries(lstatSync(dirname(inner)))) return undefined;
    }
    return isOnlyMine(lstatSync(folder)) ? folder : undefined;
  } catch {
    return undefined;
  }
}

/** Whether a file in a private folder exists and can be trusted. It may have been put there while the folder was still open to others. */
export function isPrivateFile(path: string): boolean {
  const stats = lstatSync(path, { throwIfNoEntry: false });
  return stats?.isFile() === true && (uid === undefined || isOnlyMine(stats));
}
