/** `skerry keep` and `skerry bisect`, in a git repository whose third commit has a bug. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { readFailure } from '../../sim/runner/failure-file.ts';
import { failureIn, readOnlyStore, scenario, workplace } from './skerry.ts';

const { folder, write, skerry, reported } = workplace();
const slow = { timeout: 120_000 };

const git = (...words: string[]): string =>
  execFileSync('git', ['-c', 'user.name=Ann', '-c', 'user.email=ann@example.org', ...words], {
    cwd: folder,
    encoding: 'utf8',
  }).trim();

function commit(subject: string): string {
  git('add', '--all');
  git('commit', '--quiet', '--message', subject);
  return git('rev-parse', 'HEAD');
}

let culprit = '';
let failure = '';

beforeAll(async () => {
  git('init', '--quiet');
  write('.gitignore', '.skerry\n');
  write('scenarios/store.mjs', readOnlyStore('null'));
  write('scenarios/store.yaml', scenario('./store.mjs', { nodes: '1' }));
  commit('a store');
  git('tag', 'v1');
  write('readme.md', 'A store.');
  commit('describe it');
  write('scenarios/store.mjs', readOnlyStore('7'));
  culprit = commit('answer faster');
  write('readme.md', 'A fast store.');
  commit('praise it');
  const { report } = await reported('run', 'scenarios', '--seed', '1', '--no-shrink');
  failure = failureIn(report);
}, 60_000);

test('keep shrinks a failure; later reports know it', slow, async () => {
  const kept = join('scenarios', 'regressions', 'invented.json');
  expect(await skerry('keep', failure, 'invented', '--expect', 'failed')).toMatchObject({
    code: 0,
    out: `${kept}\n`,
  });
  const { shrunk, expect: expected } = await readFailure(join(folder, kept));
  expect(shrunk!.after.operations).toBeLessThan(shrunk!.before.operations);
  expect(expected).toBe('failed');
  expect(await skerry('keep', failure, 'invented')).toMatchObject({ code: 64 });
  const { report } = await reported('run', 'scenarios', '--seeds', '3', '--reporter', 'json:all.json');
  expect(report.sweeps).toMatchObject([
    { expected: true, seeds: 1 },
    { expected: false, seeds: 3 },
  ]);
  expect(report.groups).toMatchObject([{ check: 'linearizable', faults: [], known: kept }]);
  // Its page needs the program, which is not in the folder of the regression test.
  expect(await skerry('merge', 'all.json', '--reporter', 'html:all.html')).toMatchObject({ code: 1 });
});

test('bisect finds the commit, and leaves the working tree alone', slow, async () => {
  write('scenarios/store.mjs', 'work in progress');
  const { code, out } = await skerry('bisect', failure, '--good', 'v1');
  expect({ code, out }).toEqual({ code: 0, out: expect.stringContaining(culprit.slice(0, 7)) });
  expect(readFileSync(join(folder, 'scenarios/store.mjs'), 'utf8')).toBe('work in progress');
  expect(git('worktree', 'list').split('\n')).toHaveLength(1);
  expect(existsSync(join(folder, '.git', 'BISECT_LOG'))).toBe(false);
  write('scenarios/store.mjs', readOnlyStore('7'));
  for (const wrong of [['--good', 'v2'], ['--good', 'HEAD'], []]) {
    expect(await skerry('bisect', failure, ...wrong)).toMatchObject({ code: 64 });
  }
});
