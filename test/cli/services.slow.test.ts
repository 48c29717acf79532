/** What real servers leave behind, and what the program says when they cannot run. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  watch,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { hasServers, withoutServers } from '../programs/databases/servers.ts';
import { forRelease, isRelease } from '../release.ts';
import { main } from './skerry.ts';

const scenario = `schema: 1
name: idle servers
machines: { db: { service: postgres }, cache: { service: redis } }
workload: { type: none, clients: 1 }
atLeast: { operations: 0 }
duration: 2s
recovery: 1s
`;

const isRoot = process.getuid?.() === 0;

/** The folders of the packages that a user would install. The tools for development are many times as large. */
function dependencies(): string[] {
  const { packages } = JSON.parse(readFileSync('package-lock.json', 'utf8'));
  return Object.keys(packages).filter(
    (path) => path.lastIndexOf('node_modules/') === 0 && !packages[path].dev && existsSync(path),
  );
}

/** Node and skerry, or copies of them in a folder if an account cannot reach them, as in the home of root. */
function programFor(account: object, folder: string): string[] {
  const program = [process.execPath, main];
  const [node, skerry] = program.map(
    (file) => spawnSync('test', ['-r', file], { cwd: folder, ...account }).status === 0 && file,
  );
  const copy = join(folder, 'installed');
  mkdirSync(copy);
  if (!node) execFileSync('cp', [process.execPath, join(copy, 'node')]);
  if (!skerry)
    execFileSync('cp', ['-R', '--parents', 'dist', 'sim', 'package.json', ...dependencies(), copy]);
  execFileSync('chmod', ['-R', 'a+rX', copy]);
  return [node || join(copy, 'node'), skerry || join(copy, 'dist/skerry.js')];
}

/** A project, and a temporary folder of its own. */
function project() {
  const folder = mkdtempSync(join(tmpdir(), 'skerry-servers-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const temporary = join(folder, 'tmp');
  mkdirSync(temporary);
  for (const path of [folder, temporary]) chmodSync(path, 0o777);
  writeFileSync(join(folder, 'idle.yaml'), scenario);
  const start = (
    seeds: number,
    env: object = {},
    { wrapper = [] as string[], account = {}, program = [process.execPath, main] } = {},
  ) => {
    const [command, ...args] = [
      ...wrapper,
      ...program,
      'run',
      'idle.yaml',
      '--seeds',
      `${seeds}`,
      '--jobs',
      '2',
    ];
    const child = spawn(command!, args, {
      cwd: folder,
      env: { ...process.env, TMPDIR: temporary, ...env },
      detached: true,
      ...account,
    });
    let output = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += chunk));
    return { pid: child.pid!, ended: once(child, 'close').then(([status]) => ({ status, output })) };
  };
  const folders = () => readdirSync(temporary).filter((name) => name.startsWith('skerry-services'));
  return { folder, temporary, start, servers: () => processesIn(temporary), folders };
}

/** The processes whose working directory is in a folder. */
function processesIn(folder: string): string[] {
  return readdirSync('/proc').filter((pid) => {
    try {
      return readlinkSync(`/proc/${pid}/cwd`).startsWith(folder);
    } catch {
      return false;
    }
  });
}

const segments = () => readFileSync('/proc/sysvipc/shm', 'utf8');

describe.skipIf(!hasServers)(`real servers (${withoutServers})`, () => {
  // A killed program cannot clean up, which makes that the harder case.
  test.for(['SIGKILL', ...forRelease('SIGINT')])(
    'leave no process, file or shared memory after %s',
    async (signal) => {
      const { start, servers, folders } = project();
      const before = segments();
      const { pid, ended } = start(100_000);
      await expect.poll(() => servers().length, { timeout: 100_000, interval: 20 }).toBeGreaterThan(4);
      // To the whole group, as a terminal sends it.
      process.kill(-pid, signal);
      await ended;
      await expect.poll(() => [...servers(), ...folders()], { timeout: 10_000 }).toEqual([]);
      expect(segments()).toBe(before);
    },
  );

  test('leave no folder if the program is killed at the moment that it creates one', async () => {
    const { start, temporary, folders } = project();
    const watcher = watch(temporary);
    onTestFinished(() => watcher.close());
    const { pid, ended } = start(100_000);
    const created = new Promise((resolve) =>
      watcher.on('change', () => folders().length > 0 && resolve('created')),
    );
    expect(await Promise.race([created, ended])).toBe('created');
    process.kill(-pid, 'SIGKILL');
    await ended;
    await expect.poll(folders).toEqual([]);
  });

  test('run for an ordinary user without a home', async () => {
    const { start, folder, folders } = project();
    const idOf = (option: string) => Number(execFileSync('id', [option, 'nobody']));
    const account = isRoot ? { uid: idOf('-u'), gid: idOf('-g') } : {};
    const program = programFor(account, folder);
    expect(
      await start(isRelease ? 2 : 1, { HOME: '/dev/null', XDG_CACHE_HOME: '' }, { account, program }).ended,
    ).toMatchObject({
      status: 0,
    });
    await expect.poll(folders).toEqual([]);
  });

  test('without a compiler, say how to get one', async () => {
    const { start, folder } = project();
    const { status, output } = await start(1, { CC: 'no-such-compiler', XDG_CACHE_HOME: folder }).ended;
    expect(output).toMatch(/no-such-compiler.*install GCC 16/s);
    expect(status).toBe(64);
  });

  test('are not started through a script, which would keep the library from them', async () => {
    const { start, folder } = project();
    writeFileSync(join(folder, 'postgres'), '#!/bin/sh\necho "postgres (PostgreSQL) 17.1"\n', {
      mode: 0o755,
    });
    const { status, output } = await start(1, { PATH: `${folder}:${process.env.PATH}` }).ended;
    expect(output).toContain(join(folder, 'postgres'));
    expect(status).toBe(64);
  });

  test('that are missing, say how to get them', async () => {
    const { start, folder } = project();
    for (const name of ['getconf', 'id', 'mkfifo', 'cat', 'rm'])
      symlinkSync(`/usr/bin/${name}`, join(folder, name));
    writeFileSync(join(folder, 'idle.yaml'), scenario.replace('db: { service: postgres }, ', ''));
    const { status, output } = await start(1, { PATH: folder }).ended;
    expect(output).toContain('apt-get install redis-server');
    expect(status).toBe(64);
  });
});
