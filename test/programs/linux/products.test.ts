/** The guide, and published systems as executables. They need Cargo, Go, and the package of ZooKeeper, which `.ci/release` installs. */
import { execFileSync, execSync } from 'node:child_process';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'shell-quote';
import { beforeAll, describe, expect, test } from 'vitest';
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

describe('a current etcd', () => {
  // The etcd of Debian 12 is so old that it has the stale read of the published bug 20418.
  const module = 'go.etcd.io/etcd/server/v3';
  const run = `machines.n.run=${join(folder, 'etcd/etcd')}`;
  beforeAll(() => {
    const steps = ['npm install --ignore-scripts', `go get ${module}@v3.7.5`, `go build -o etcd ${module}`];
    execSync(steps.join(' && '), { cwd: copy('test/programs/go/products/etcd', 'etcd'), stdio: 'pipe' });
  }, timeout);

  test('passes, and each of its seeds repeats', { timeout }, async () => {
    const { code, out } = await skerry(
      'etcd',
      'run',
      '--seeds',
      '10',
      '--no-shrink',
      '--check-determinism',
      '--set',
      run,
    );
    expect(code, out).toBe(0);
  });

  test('passes while its members change', { timeout }, async () => {
    copy('test/programs/linux/products/etcd-members', 'etcd-members');
    const { code, out } = await skerry('etcd-members', 'run', '--seeds', '6', '--no-shrink', '--set', run);
    expect([code, out], out).toEqual([0, expect.stringContaining('membership changes')]);
  });
});
