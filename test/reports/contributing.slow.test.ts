/** Replays the first change of CONTRIBUTING.md in a copy of the repository. */

import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { commandsOf, fencesOf, writeFences } from './fences.ts';

const guide = readFileSync('CONTRIBUTING.md', 'utf8');

test('the guide has at most 1,200 words', () => {
  expect(guide.split(/\s+/).length).toBeLessThanOrEqual(1200);
});

test('the test of the first change fails before it, and passes after it', () => {
  const folder = mkdtempSync(join(tmpdir(), 'skerry-contributing-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const isNeeded = (path: string) => !/^test[/\\][^.]/.test(path) || /^test[/\\][^/\\]+\.c?[jt]s$/.test(path);
  for (const path of ['package.json', 'tsconfig.json', 'vitest.config.ts', 'protocols', 'sim', 'test'])
    cpSync(path, join(folder, path), { recursive: true, filter: isNeeded });
  symlinkSync(resolve('node_modules'), join(folder, 'node_modules'), 'dir');

  const fences = fencesOf(guide);
  let written = 0;
  const statuses = commandsOf(fences).map(({ line, output, after }) => {
    writeFences(fences.slice(written, after), folder);
    written = after;
    const env = { ...process.env, NO_COLOR: '1', SKERRY_SLOW: undefined, VITEST: undefined };
    const { status, stdout, stderr } = spawnSync(line, { cwd: folder, env, shell: true, encoding: 'utf8' });
    expect(stdout + stderr).toContain(output.replaceAll('…', '').trim());
    return status;
  });
  expect(statuses).toEqual([1, 0]);
});
