/** The guide, and ZooKeeper as an executable. They need Cargo and the package of ZooKeeper, which `.ci/release` installs. */
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'shell-quote';
import { expect, test } from 'vitest';
import { workplace } from '../../cli/skerry.ts';
import { commandsOf, fencesOf } from '../../reports/fences.ts';

const { folder, start } = workplace('built');
const timeout = 1_200_000;

const skerry = (within: string, ...words: string[]) => start(words, {}, within).ended;

function copy(source: string, name: string): string {
  cpSync(source, join(folder, name), { recursive: true });
  return join(folder, name);
}

test.each(commandsOf(fencesOf(readFileSync('docs/guides/executables.md', 'utf8'))))(
  'the guide: $line',
  { timeout },
  async ({ line, output }) => {
    copy('examples/tokio-store', 'tokio-store');
    const { code, out } = await skerry('tokio-store', ...(parse(line).slice(2) as string[]));
    expect(code, out).toBe(output.startsWith('✗') ? 1 : 0);
    expect(out).toMatch(/linearizable/i);
  },
);

test('the lock on ZooKeeper passes', { timeout }, async () => {
  const cwd = copy('examples/zookeeper-lock', 'zookeeper-lock');
  execFileSync('sh', ['-c', 'python3 -m venv .venv && .venv/bin/pip install kazoo'], { cwd });
  const { code, out } = await skerry('zookeeper-lock', 'run', '--bail', '--no-shrink');
  expect(code, out).toBe(0);
});
