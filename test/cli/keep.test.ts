/** `skerry keep` and `skerry analyze bisect`, in a git repository whose third commit has a bug. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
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

const kept = join('scenarios', 'regressions', 'invented.yaml');

test('keep shrinks a failure, and reports take it and its test for one finding', slow, async () => {
  expect(await skerry('keep', failure, 'invented')).toMatchObject({ code: 0, out: `${kept}\n` });
  expect(await skerry('keep', failure, 'invented')).toMatchObject({ code: 64 });
  const { report } = await reported('run', 'scenarios', '--seeds', '3', '--reporter', 'json:all.json');
  expect(report.sweeps).toMatchObject([
    { expected: false, seeds: 1, medians: { operations: 1 } },
    { expected: false, seeds: 3 },
  ]);
  expect(report.groups.map(({ scenarios }) => scenarios)).toEqual([['regressions/invented', 'store']]);
  expect(readFileSync(join(folder, kept), 'utf8').split('\n').length).toBeLessThan(25);
  const merged = await reported('merge', 'all.json', '--reporter', 'html:all.html');
  expect(merged).toMatchObject({ code: 1, report: { groups: report.groups } });
});

test(
  'bisect takes a regression test that no commit contains, even one that expects to fail',
  slow,
  async () => {
    write(kept, `${readFileSync(join(folder, kept), 'utf8')}expect: failed\n`);
    const { code, out } = await skerry('analyze', 'bisect', kept, '--good', 'v1', '--seeds', '1');
    expect({ code, out }).toEqual({ code: 0, out: expect.stringContaining(culprit.slice(0, 7)) });
  },
);

test('bisect finds the commit, and leaves the working tree alone', slow, async () => {
  write('scenarios/store.mjs', 'work in progress');
  const { code, out } = await skerry('analyze', 'bisect', failure, '--good', 'v1');
  expect({ code, out }).toEqual({ code: 0, out: expect.stringContaining(culprit.slice(0, 7)) });
  expect(readFileSync(join(folder, 'scenarios/store.mjs'), 'utf8')).toBe('work in progress');
  expect(git('worktree', 'list').split('\n')).toHaveLength(1);
  expect(existsSync(join(folder, '.git', 'BISECT_LOG'))).toBe(false);
  write('scenarios/store.mjs', readOnlyStore('7'));
  for (const wrong of [['--good', 'v2'], ['--good', 'HEAD'], []]) {
    expect(await skerry('analyze', 'bisect', failure, ...wrong)).toMatchObject({ code: 64 });
  }
});
