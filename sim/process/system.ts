/** What a simulated process finds out about its machine: the modules `os` and `path`, and parts of `process`. */
import os from 'node:os';
import { type PlatformPath, posix, win32 } from 'node:path';
import type { Host } from '../../protocols/host.ts';

/** Relative paths start from the folder of the program's project, which is `/`. */
export const path: PlatformPath = {
  ...posix,
  win32,
  resolve: (...parts) => posix.resolve('/', ...parts),
  relative: (from, to) => posix.relative(posix.resolve('/', from), posix.resolve('/', to)),
};
Object.assign(path, { posix: path });

const memoryBytes = 4 * 2 ** 30;

export function createOs({ id, clock }: Host<never>): object {
  const cpu = { model: 'simulated', speed: 2000, times: { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 } };
  return {
    EOL: '\n',
    constants: os.constants,
    devNull: '/dev/null',
    hostname: () => id,
    homedir: () => '/root',
    tmpdir: () => '/tmp',
    platform: () => 'linux',
    type: () => 'Linux',
    release: () => '6.1.0',
    version: () => '#1 SMP',
    arch: () => 'x64',
    machine: () => 'x86_64',
    endianness: () => 'LE',
    cpus: () => [cpu],
    availableParallelism: () => 1,
    loadavg: () => [0, 0, 0],
    totalmem: () => memoryBytes,
    freemem: () => memoryBytes / 2,
    uptime: () => clock.elapsed() / 1000,
    networkInterfaces: () => ({}),
    getPriority: () => 0,
    setPriority: () => {},
    userInfo: () => ({ username: 'root', uid: 0, gid: 0, shell: '/bin/sh', homedir: '/root' }),
  };
}

/** Measurements of `process`, which would differ from run to run. */
export const usage = {
  memoryUsage: Object.assign(
    () => ({ rss: 2 ** 26, heapTotal: 2 ** 25, heapUsed: 2 ** 24, external: 2 ** 20, arrayBuffers: 2 ** 14 }),
    { rss: () => 2 ** 26 },
  ),
  cpuUsage: () => ({ user: 0, system: 0 }),
  resourceUsage: () => ({ userCPUTime: 0, systemCPUTime: 0, maxRSS: 2 ** 16 }),
};
