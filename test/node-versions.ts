import { execFile } from 'node:child_process';
import { tmpdir } from 'node:os';
import { promisify } from 'node:util';

/** The path of the newest Node of a major version, which npm downloads the first time. */
export async function nodeOfVersion(major: number): Promise<string> {
  const args = ['-y', '-p', `node@${major}`, 'node', '-p', 'process.execPath'];
  const { stdout } = await promisify(execFile)('npx', args, { cwd: tmpdir(), timeout: 300_000 });
  return stdout.trim().split('\n').at(-1)!;
}
