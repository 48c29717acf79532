/** `skerry keep` and the guide's recipe for `git bisect`, in a repository in which one commit adds a bug. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { isRelease } from '../release.ts';
import { fencesOf, writeFences } from '../reports/fences.ts';
import { failureIn, main, oneProcessor, readOnlyStore, scenario, workplace } from './skerry.ts';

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
  write('.gitignore', '.skerry\nnode_modules\n');
  write('scenarios/store.mjs', readOnlyStore('null'));
  write(
    'scenarios/store.yaml',
    scenario('./store.mjs', {
      nodes: '1',
      workload: '{ type: kv, clients: 2, rate: 20, keys: 1, puts: 0, cas: 0, deletes: 0 }',
    }),
  );
  commit('a store');
  git('tag', 'v1.0');
  for (const subject of ['break the build', 'fail to fix it']) {
    write('scenarios/store.mjs', subject);
    commit(subject);
  }
  write('scenarios/store.mjs', readOnlyStore('null'));
  commit('fix the build');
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

// It starts the program for each commit. `exit.slow.test.ts` has the exit codes on which the recipe rests.
if (isRelease)
  test('the recipe for git bisect finds the commit, and skips those that cannot run', slow, () => {
    const guide = readFileSync(new URL('../../docs/guides/replaying.md', import.meta.url), 'utf8');
    const fences = fencesOf(guide.slice(guide.indexOf('## Find the commit')));
    writeFences(fences, folder);
    write(kept, `${readFileSync(join(folder, kept), 'utf8')}expect: failed\n`);
    mkdirSync(join(folder, 'node_modules/.bin'), { recursive: true });
    symlinkSync(main, join(folder, 'node_modules/.bin/skerry'));
    const commands = fences[1]!.body
      .replaceAll('regressions/', 'scenarios/regressions/')
      .replace('lost-write', 'invented');
    const env = { ...process.env, NODE_OPTIONS: `--require ${JSON.stringify(oneProcessor)}` };
    const out = execFileSync('sh', ['-ec', `exec 2>&1\n${commands}`], { cwd: folder, encoding: 'utf8', env });
    expect(out).toContain('nothing was run');
    expect(out).toMatch(new RegExp(`${culprit} is the first '?bad'? commit`));
    expect(git('log', '-1', '--format=%s')).toBe('praise it');
  });
