/** Temporary folders that are removed when this thread ends, in whatever way. On Windows, they stay if it is killed. */
import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, rmSync } from 'node:fs';
import type { Socket } from 'node:net';

/**
 * A script that removes the folder when its standard input ends, which happens when this thread ends. The second
 * attempt is for a server that was still writing.
 */
const janitorScript = 'cat > /dev/null; rm -rf "$0" || { sleep 1; rm -rf "$0"; }';

/** @param prefix an absolute path, to which random characters are added */
export function createTemporaryFolder(prefix: string): string {
  const folder = prefix + randomBytes(6).toString('base64url');
  // The janitor starts first, because this process may be killed as soon as the folder exists.
  const janitor = process.platform === 'win32' ? undefined : startJanitor(folder);
  try {
    mkdirSync(folder, { mode: 0o700 });
  } catch (error) {
    // Whatever has that name is not ours to remove.
    if (janitor?.pid !== undefined) janitor.kill('SIGKILL');
    throw error;
  }
  if (janitor === undefined) removeOnExit(folder);
  return folder;
}

function removeOnExit(folder: string): void {
  process.once('exit', () => {
    try {
      rmSync(folder, { recursive: true, force: true });
    } catch {
      // Windows does not delete files that are still open.
    }
  });
}

function startJanitor(folder: string): ChildProcess {
  const janitor = spawn('/bin/sh', ['-c', janitorScript, folder], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  // On a system without this shell, the folder stays.
  janitor.on('error', () => {}).unref();
  (janitor.stdin as Socket).unref();
  return janitor;
}
