/** Sweeps that run in parts, on several machines, or after an interruption. */

import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeAll, expect, test } from 'vitest';
import type { JsonReport } from '../../reports/formats/json.ts';
import { isRelease } from '../release.ts';
import { check } from '../results.ts';
import { forgetfulPair } from '../testing/forgetful.ts';
import { type Ended, readOnlyStore, scenario, workplace } from './skerry.ts';

const { folder, write, skerry, start } = workplace();

/** A report without its times, which are never the same. */
const reportIn = (name: string): JsonReport =>
  JSON.parse(readFileSync(join(folder, name), 'utf8'), (key, value) => (key === 'wallMs' ? 0 : value));

write('small.yaml', scenario('raft', { duration: '1s', recovery: '1s' }));
const command = ['run', 'small.yaml', '--seeds', isRelease ? '100' : '40', '--reporter'];

let whole: Ended;
beforeAll(async () => {
  whole = await skerry(...command, 'json:whole.json');
});

test('after kill -9, the same command continues; a finished one starts afresh', {
  timeout: 60_000,
}, async () => {
  const { child, ended } = start([...command, 'json:killed.json']);
  const journal = join(folder, 'killed.json.journal');
  while (!existsSync(journal) || readFileSync(journal).length < 3000) await sleep(20);
  child.kill('SIGKILL');
  await ended;
  expect(existsSync(join(folder, 'killed.json'))).toBe(false);
  const { code, error } = await skerry(...command, 'json:killed.json');
  expect(code).toBe(whole.code);
  expect(error).toContain('killed.json.journal');
  expect(reportIn('killed.json')).toEqual(reportIn('whole.json'));
  expect(existsSync(journal)).toBe(false);
});

test('merge combines shards into the report of one machine, with a page', { timeout: 60_000 }, async () => {
  for (const shard of ['1/2', '2/2']) {
    expect(await skerry(...command, `json:part-${shard[0]}.json`, '--shard', shard)).toMatchObject({
      code: 0,
    });
  }
  rmSync(join(folder, '.skerry'), { recursive: true, force: true });
  const merged = await skerry(
    'merge',
    'part-2.json',
    'part-1.json',
    '--reporter',
    'json:all.json',
    '--reporter',
    'html:all.html',
  );
  expect(merged.code).toBe(0);
  expect(reportIn('all.json').results).toEqual(reportIn('whole.json').results);
  expect(readFileSync(join(folder, 'all.html'), 'utf8')).toContain('<html');
  expect(await skerry('merge', 'part-2.json')).toMatchObject({ code: 2 });
});

test('compare leaves out the combinations that a protocol does not offer, but no value', {
  timeout: 60_000,
}, async () => {
  const compare = (levels: string) =>
    skerry(
      ...['analyze', 'compare', 'small.yaml', '--set', 'nodes=3', '--seeds', '1', '--reporter', 'json'],
      ...['--by', 'protocol=raft,replication/leaderless', '--by', `options.consistency=${levels}`],
    );
  const { out } = await compare('causal,quorum');
  const { rows } = JSON.parse(out) as { rows: readonly { fault: string; subject: string }[] };
  expect(rows.filter(({ fault }) => fault === 'none').map(({ subject }) => subject)).toEqual([
    'raft, causal',
    'replication/leaderless, quorum',
  ]);
  const { code, error } = await compare('causal,quorum,weak');
  expect(code).toBe(64);
  expect(error).toContain('"weak"');
});

test('reporters of recorded runs also get one if nothing fails', { timeout: 60_000 }, async () => {
  const { code } = await skerry('run', 'small.yaml', '--seeds', '2', '--reporter', 'prometheus:metrics.txt');
  expect(code).toBe(0);
  const lines = readFileSync(join(folder, 'metrics.txt'), 'utf8').split('\n');
  expect(lines.filter((line) => line.startsWith('skerry_available_ratio')).length).toBeGreaterThan(5);
  expect(lines.some((line) => /^skerry_state\{.*name="lags\.n\d\.lagMs"/.test(line))).toBe(true);
});

// It waits in real time. `announcements.test.ts` and `test/sweep/findings/triage.slow.test.ts` have the rule.
if (isRelease)
  test('a failure is shown while its sweep is still running', async () => {
    write('wrong.ts', readOnlyStore('1'));
    const file = write('wrong.yaml', scenario('./wrong.ts', { nodes: '1' }));
    const { child, ended } = start(['run', file, '--seeds', '1000000', '--jobs', '1']);
    let said = '';
    child.stderr!.on('data', (text) => {
      said += text;
    });
    await expect.poll(() => said).toMatch(/fails with seed \d/);
    child.kill('SIGKILL');
    expect(said).toContain('read of an unwritten value');
    expect((await ended).out).toBe('');
  });

test('the failure file of a protocol that only its test has is shown with the command that repeats it, and never passes', async () => {
  const program = () => () => Promise.reject(new Error('the bug'));
  const protocol = { ...forgetfulPair, roles: { node: { prefix: 'n', count: 1, program } } };
  const { failure, commands } = await check({ protocol }, { seeds: 1, shrink: false });
  const file = resolve(failure!.file!);
  const [replayed, run] = await Promise.all([skerry('replay', file), skerry('run', file)]);
  expect([replayed.code, run.code]).toEqual([2, 64]);
  expect(replayed.out).toContain('the bug');
  for (const text of [replayed.out, run.error]) expect(text).toContain(commands[0]!.command);
});
