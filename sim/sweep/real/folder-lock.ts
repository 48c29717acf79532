/**
 * Makes sure that one process at a time uses a folder. Each process writes its own lock file and then looks for
 * those of others. Of two processes that start at the same time, at least one sees the other's file and gives up. A lock
 * file names its process, so any process may remove the file of a dead one.
 */
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';

/** Programs cannot create files with this name. */
const prefix = '~lock-';
const lockName = `${prefix}${process.pid}-${randomUUID().slice(0, 8)}`;

/** Another process uses the folder. */
export class FolderInUse extends Error {
  override readonly name = 'FolderInUse';
  readonly pid: number;
  constructor(folder: string, pid: number) {
    super(`${folder} is in use by process ${pid}`);
    this.pid = pid;
  }
}

const Mark = z.object({ pid: z.int(), life: z.string() });
type Mark = z.infer<typeof Mark>;

/**
 * Creates the folder if necessary, and locks it. Ignores locks of processes that have ended.
 * @returns a function that releases the lock
 * @throws FolderInUse a running process holds the lock; otherwise the system's error if the folder cannot be written
 */
export async function lockFolder(folder: string): Promise<() => Promise<void>> {
  await mkdir(folder, { recursive: true });
  const file = join(folder, lockName);
  const mark: Mark = { pid: process.pid, life: lifeOf(process.pid) };
  await writeFile(file, JSON.stringify(mark), { flag: 'wx' }).catch((error: NodeJS.ErrnoException) => {
    throw error.code === 'EEXIST' ? new FolderInUse(folder, process.pid) : error;
  });
  const unlock = () => rm(file, { force: true });
  try {
    const others = (await readdir(folder)).filter((name) => name.startsWith(prefix) && name !== lockName);
    for (const name of others) await expectDead(folder, name);
  } catch (error) {
    await unlock();
    throw error;
  }
  return unlock;
}

/** Removes the lock of a process that has ended. */
async function expectDead(folder: string, name: string): Promise<void> {
  const file = join(folder, name);
  const text = await readFile(file, 'utf8').catch(() => undefined);
  if (text === undefined) return; // released in the meantime
  const pid = Number(/^~lock-(\d+)/.exec(name)?.[1] ?? 0);
  if (isAlive(readMark(text) ?? { pid, life: undefined })) throw new FolderInUse(folder, pid);
  await rm(file, { force: true });
}

function readMark(text: string): Mark | undefined {
  try {
    return Mark.parse(JSON.parse(text));
  } catch {
    return undefined; // incomplete: the process died while writing, or is still writing
  }
}

/** The system reuses process ids, so the start time must match too, where it is known. */
function isAlive({ pid, life }: { readonly pid: number; readonly life: string | undefined }): boolean {
  try {
    process.kill(pid, 0);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EPERM') return false;
  }
  return life === undefined || lifeOf(pid) === life;
}

/** Identifies a process beyond its id: boot id of the machine and start time, on Linux. */
function lifeOf(pid: number): string {
  try {
    const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
    // The program name, in parentheses, may contain anything; the start time is the 20th word after it.
    const start = readFileSync(`/proc/${pid}/stat`, 'utf8').split(')').at(-1)!.trim().split(' ')[19];
    return `${boot} ${start}`;
  } catch {
    return '';
  }
}
