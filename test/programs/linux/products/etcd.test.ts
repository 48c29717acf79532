/** etcd as an executable, which Go builds. Each sweep keeps one processor busy, so these run beside those of `../products.test.ts`. */
import { execSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { workplace } from '../../../cli/skerry.ts';

const { folder, start } = workplace('built');
const timeout = 1_200_000;

const skerry = (within: string, ...words: string[]) => start(words, {}, within).ended;

describe('a current etcd', () => {
  // The etcd of Debian 12 is so old that it has the stale read of the published bug 20418.
  const module = 'go.etcd.io/etcd/server/v3';
  const run = `machines.n.run=${join(folder, 'etcd/etcd')}`;
  beforeAll(() => {
    const steps = ['npm install --ignore-scripts', `go get ${module}@v3.7.5`, `go build -o etcd ${module}`];
    cpSync('test/programs/go/products/etcd', join(folder, 'etcd'), { recursive: true });
    execSync(steps.join(' && '), { cwd: join(folder, 'etcd'), stdio: 'pipe' });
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
    cpSync('test/programs/linux/products/etcd-members', join(folder, 'etcd-members'), { recursive: true });
    const { code, out } = await skerry('etcd-members', 'run', '--seeds', '6', '--no-shrink', '--set', run);
    expect([code, out], out).toEqual([0, expect.stringContaining('membership changes')]);
  });
});
