/** How `skerry init` gives a service the embedded engines on a computer without the real servers. */

import { spawnSync } from 'node:child_process';
import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, expect, test, vi } from 'vitest';
import { hasPackages, inPackages, withoutPackages } from '../../../test/packages/installed.ts';
import { projectOf } from '../../../test/programs/process/projects.ts';

const pathOf = (path: string) => fileURLToPath(new URL(path, import.meta.url));
const service = {
  'package.json': '{ "type": "module" }',
  'schema.sql': 'create table booking (seat text);',
  'server.js': /^```js file=server\.js\n(.*?)^```/ms.exec(
    readFileSync(pathOf('../../docs/quick-start.md'), 'utf8'),
  )![1]!,
};

afterEach(() => vi.unstubAllEnvs());

const skerryOn = (platform: string, cwd: string, ...args: string[]) =>
  spawnSync(
    process.execPath,
    // Optimizing the WebAssembly of PGlite takes longer than it saves in these short runs.
    [
      '--liftoff-only',
      '--require',
      pathOf('../../../test/platform/fixtures/pretend.cjs'),
      pathOf('../../../dist/skerry.js'),
      ...args,
    ],
    {
      cwd,
      encoding: 'utf8',
      // Without a PATH, Linux has no servers either.
      env: { ...process.env, PRETENDED_PLATFORM: platform, PATH: '' },
    },
  );

const scenarioIn = (folder: string) => readFileSync(join(folder, 'skerry.yaml'), 'utf8');

test('on Linux without the servers, init offers the embedded engine and the container', () => {
  const folder = projectOf({ ...service, 'yarn.lock': '' });
  const { status, stdout } = skerryOn('linux', folder, 'init');
  expect(status).toBe(2);
  expect(stdout).toContain('yarn add --dev @electric-sql/pglite@');
  expect(stdout).toContain('docker build');
  expect(scenarioIn(folder)).toContain('engine: embedded');
});

test("init never gives the weaker engine to a team's existing scenario", () => {
  const folder = projectOf({ ...service, 'server.js': "import 'pg';", 'node_modules/pg/index.js': '' });
  vi.stubEnv('SKERRY_ENGINE', 'embedded');
  skerryOn('darwin', folder, 'init');
  vi.unstubAllEnvs();
  expect(skerryOn('darwin', folder, 'init').stderr).toContain('SKERRY_ENGINE=embedded');
  expect(scenarioIn(folder)).not.toContain('embedded');
});

test.skipIf(!hasPackages)(`the README's race condition is found on macOS (${withoutPackages})`, () => {
  const folder = projectOf(service);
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
