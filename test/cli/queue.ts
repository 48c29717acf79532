/** A Redis server for the queue of a sweep. */

import { spawn, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { freePorts } from '../contract/node.ts';

export const hasRedis = spawnSync('redis-server', ['--version']).status === 0;
export const [port] = await freePorts(1);
export const url = `redis://127.0.0.1:${port}`;

/** Resolves with a function that kills the server. */
export async function startRedis(cwd: string): Promise<() => void> {
  const redis = spawn('redis-server', ['--port', String(port), '--save', '', '--appendonly', 'no'], { cwd });
  const exited = new Promise((resolve) => redis.on('exit', resolve));
  await new Promise<void>((resolve) => {
    redis.stdout.on('data', (text) => String(text).includes('Ready to accept') && resolve());
  });
  return async () => {
    redis.kill('SIGKILL');
    await exited;
  };
}

/** A JSON report without the real times of its runs. */
export const timelessReport = (path: string) =>
  JSON.parse(readFileSync(path, 'utf8'), (key, value) => (key === 'wallMs' ? 0 : value));
