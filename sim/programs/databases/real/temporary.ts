/** The folder in which the servers of this thread keep their files. It is removed when the thread ends, in whatever way. */
import { execFileSync } from 'node:child_process';
import { chmodSync, readdirSync, readFileSync, statfsSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inherited } from '../../../platform/inherited.ts';
import { createTemporaryFolder } from '../../../platform/temporary-folder.ts';
import { DatabaseError } from '../engine.ts';

/** The process id that the first process of every server sees. */
export const firstPid = 100;

const memoryFolder = '/dev/shm';
/** The least space that `/dev/shm` must have to be used. In containers, it often has only 64 MB. */
const memoryBytesMin = 2 ** 30;

let folder: string | undefined;

export function temporaryFolder(): string {
  if (folder !== undefined) return folder;
  const created = createTemporaryFolder(join(parentFolder(), prefix()));
  // The account of the servers must be able to pass through this folder.
  chmodSync(created, 0o711);
  folder = created;
  return created;
}

/** The temporary folders of all threads of this process. */
export function foldersOfProcess(): string[] {
  const [parent, ownPrefix] = [parentFolder(), prefix()];
  return readdirSync(parent)
    .filter((name) => name.startsWith(ownPrefix))
    .map((name) => join(parent, name))
    .filter((path) => statSync(path, { throwIfNoEntry: false })?.uid === process.getuid?.());
}

/** Options of `spawn`. Postgres refuses to run as root, and no server should. */
export function serverAccount(): { readonly uid?: number; readonly gid?: number } {
  const idOf = (option: string) => Number(execFileSync('id', [option, 'nobody'], { encoding: 'utf8' }));
  return inherited('server account', () =>
    process.getuid?.() === 0 ? { uid: idOf('-u'), gid: idOf('-g') } : {},
  );
}

export const diskFull = (): DatabaseError =>
  new DatabaseError(
    `the temporary folder ${parentFolder()} is full`,
    'free up space there, or set TMPDIR to another folder',
  );

export function isNearlyFull(): boolean {
  const { bavail, bsize } = statfsSync(temporaryFolder());
  return bavail * bsize < 2 ** 20;
}

/** Runs a task that writes temporary files. */
export function writingFiles<T>(task: () => T): T {
  try {
    return task();
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'ENOSPC' || code === 'EDQUOT') throw diskFull();
    if (code === undefined) throw error;
    throw new DatabaseError(`its files cannot be written: ${message}`, 'set TMPDIR to another folder');
  }
}

function parentFolder(): string {
  if (process.env.TMPDIR !== undefined) return tmpdir();
  try {
    const { blocks, bsize } = statfsSync(memoryFolder);
    return blocks * bsize >= memoryBytesMin ? memoryFolder : tmpdir();
  } catch {
    return tmpdir();
  }
}

/** The prefix of this process's folders. Process ids are used again, but not with the same start time. */
function prefix(): string {
  if (process.platform !== 'linux') return `skerry-services-${process.pid}-`;
  const startTime = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1)!.split(' ')[19];
  return `skerry-services-${process.pid}-${startTime}-`;
}
