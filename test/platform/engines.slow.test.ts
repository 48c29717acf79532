import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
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
    expect(warn.mock.calls).toEqual([
      [expect.stringContaining('embedded engine')],
      [expect.stringContaining('graceful-shutdown had nothing to judge')],
    ]);
  },
);
