/** How a computer without the real servers gets the embedded engines, and how a team shares a scenario. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import type { Machines } from '../../sim/engine/scenario/machines/spec.ts';
import { containerCommands } from '../../sim/programs/databases/container.ts';
import { commandsToInstall } from '../../sim/programs/databases/embedded/engine.ts';
import { installCommand } from '../../sim/sandbox/modules/package-manager.ts';
import { withEngineOverride } from '../../sim/sweep/load/engine-override.ts';
import { hasPackages, inPackages, withoutPackages } from '../packages/installed.ts';

const pathOf = (path: string) => fileURLToPath(new URL(path, import.meta.url));
const service = {
  'package.json': '{ "type": "module" }',
  'schema.sql': 'create table booking (seat text);',
  'server.js': /^```js file=server\.js\n(.*?)^```/ms.exec(
    readFileSync(pathOf('../../web/docs/quick-start.md'), 'utf8'),
  )![1]!,
};

afterEach(() => vi.unstubAllEnvs());

function projectWith(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(tmpdir(), 'skerry-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

const skerryOn = (platform: string, cwd: string, ...args: string[]) =>
  spawnSync(
    process.execPath,
    // Optimizing the WebAssembly of PGlite takes longer than it saves in these short runs.
    ['--liftoff-only', '--require', pathOf('fixtures/pretend.cjs'), pathOf('../../dist/skerry.js'), ...args],
    {
      cwd,
      encoding: 'utf8',
      // Without a PATH, Linux has no servers either.
      env: { ...process.env, PRETENDED_PLATFORM: platform, PATH: '' },
    },
  );

const scenarioIn = (folder: string) => readFileSync(join(folder, 'skerry.yaml'), 'utf8');

test('on Linux without the servers, init offers the embedded engine and the container', () => {
  const folder = projectWith({ ...service, 'yarn.lock': '' });
  const { status, stdout } = skerryOn('linux', folder, 'init');
  expect(status).toBe(2);
  expect(stdout).toContain('yarn add --dev @electric-sql/pglite@');
  expect(stdout).toContain('docker build');
  expect(scenarioIn(folder)).toContain('engine: embedded');
});

test("init never gives the weaker engine to a team's existing scenario", () => {
  const folder = projectWith({ ...service, 'server.js': "import 'pg';", 'node_modules/pg/index.js': '' });
  vi.stubEnv('SKERRY_ENGINE', 'embedded');
  skerryOn('darwin', folder, 'init');
  vi.unstubAllEnvs();
  expect(skerryOn('darwin', folder, 'init').stderr).toContain('SKERRY_ENGINE=embedded');
  expect(scenarioIn(folder)).not.toContain('embedded');
});

test.skipIf(!hasPackages)(`the README's race condition is found on macOS (${withoutPackages})`, () => {
  const folder = projectWith(service);
  symlinkSync(inPackages('node_modules'), join(folder, 'node_modules'));
  expect(skerryOn('darwin', folder, 'init').status).toBe(0);
  const { status, stdout } = skerryOn('darwin', folder, 'run', '--bail', '--no-shrink', '--jobs', '1');
  expect(status).toBe(1);
  expect(stdout).toContain('insert into booking');
  expect(stdout).not.toContain('implicit commit');
  vi.stubEnv('SKERRY_ENGINE', 'installed');
  expect(skerryOn('darwin', folder, 'run').status).toBe(64);

  const file = /\.skerry\/failures\/\S+\.json/.exec(stdout)![0];
  const { stderr } = skerryOn('darwin', folder, 'replay', file, '--no-shrink');
  expect(stderr).toContain('SKERRY_ENGINE does not apply to failure files');
  expect(stderr).not.toContain('has changed');
});

test('SKERRY_ENGINE overrides the scenario, and --set overrides both', () => {
  const machines: Machines = {
    db: { kind: 'service', service: 'postgres', engine: 'embedded', init: [], settings: {} },
  };
  vi.stubEnv('SKERRY_ENGINE', 'installed');
  expect(withEngineOverride([], machines)).toEqual(['machines.db.engine=installed']);
  expect(withEngineOverride(['machines.db.engine=embedded'], machines)).toEqual([
    'machines.db.engine=embedded',
  ]);
  vi.stubEnv('SKERRY_ENGINE', 'real');
  expect(() => withEngineOverride([], machines)).toThrow('SKERRY_ENGINE');
});

test.each([
  [{ 'bun.lock': '' }, '.', 'bun add --dev a'],
  [{ 'pnpm-workspace.yaml': '' }, '.', 'pnpm add --save-dev --workspace-root a'],
  [
    { 'package.json': '{ "packageManager": "pnpm@10.0.0" }', 'yarn.lock': '' },
    'api',
    'pnpm add --save-dev a',
  ],
])('with %j, the command in %s is %s', (files, folder, expected) => {
  expect(installCommand(['a'], join(projectWith(files), folder))).toBe(expected);
});

test('next to ioredis 6, npm needs an override to install the embedded Redis', () => {
  const folder = projectWith({ 'node_modules/ioredis/package.json': '{ "version": "6.0.0" }' });
  expect(commandsToInstall(['redis'], folder)[0]).toBe('npm pkg set overrides.js-redis-server.ioredis=6');
});

test.each([
  [{ 'pnpm-workspace.yaml': '' }, true],
  [{ 'package.json': '{ "workspaces": ["apps/*"] }', 'package-lock.json': '' }, true],
  [{ 'package.json': '{}', 'package-lock.json': '' }, false],
  [{ 'pnpm-workspace.yaml': '', 'apps/api/package-lock.json': '' }, false],
])('with %j, the container of apps/api mounts the whole repository: %s', (files, isWhole) => {
  const root = projectWith(files);
  const mount = isWhole ? `${root}:/work -w /work/apps/api` : `"\${PWD}:/work"`;
  expect(containerCommands(join(root, 'apps/api'))[1]).toBe(`docker run --rm -it -v ${mount} skerry`);
});

test.skipIf(!hasPackages)(
  `a test that passes on an embedded engine warns of its limits (${withoutPackages})`,
  async () => {
    // The warning comes only once, and other tests in this process have used it up for the sources.
    const { assertHolds } = await import(pathOf('../../dist/main.js'));
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
    onTestFinished(() => warn.mockRestore());
    await assertHolds(inPackages('embedded/visits.yaml'), { seeds: 1, jobs: 1 });
    expect(warn.mock.calls).toEqual([[expect.stringContaining('embedded engine')]]);
  },
);
