/** A pinned seed that no longer fails makes no command miss a known bug. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { skerryHere } from './skerry.ts';

const home = process.cwd();
const folder = mkdtempSync(join(tmpdir(), 'skerry-pins-'));
afterAll(() => {
  process.chdir(home);
  rmSync(folder, { recursive: true });
});

test('run and replay search on, unless the seeds are given', async () => {
  process.chdir(folder);
  // Without faults, the bug cannot show. A regression test runs nothing but its pin by default.
  writeFileSync(
    'stale.yaml',
    'extends: faults/kill-lose-all\nregression: linearizable\nseeds: [1+fault-free]\nexpect: failed\n' +
      'duration: 3s\n',
  );
  expect((await skerryHere('run', 'stale.yaml', '--seed', '1+fault-free')).code).toBe(1);
  expect((await skerryHere('run', 'stale.yaml')).code).toBe(0);
  expect((await skerryHere('replay', 'stale.yaml', '--no-shrink')).code).toBe(1);
});
