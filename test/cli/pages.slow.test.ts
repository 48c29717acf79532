/** Which commands write HTML pages, and where. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { Playback } from '../../reports/page/cluster/playback.ts';
import { fixture, scenario, skerryIn, workplace } from './skerry.ts';

const { folder, write, skerry } = workplace();
const isPage = (path: string) => readFileSync(join(folder, path), 'utf8').startsWith('<!doctype html>');

test('run writes a page for every failure, and one for all scenarios if asked', async () => {
  write('bad.yaml', scenario(fixture('throwing-handler')));
  const { code, out, error } = await skerry(
    'run',
    'bad.yaml',
    '--seeds',
    '1',
    '--no-shrink',
    '--reporter',
    'html',
  );
  expect(code).toBe(1);
  const [, page = 'none'] = / page: (\S+)$/m.exec(out) ?? [];
  expect(isPage(page)).toBe(true);
  expect(existsSync(join(folder, page.replace('.html', '.json')))).toBe(true);
  expect(error).toContain(join('.skerry', 'report.html'));
  expect(isPage('.skerry/report.html')).toBe(true);
});

test('a report can be written to .skerry before that folder exists', async () => {
  write('fresh/good.yaml', scenario(fixture('sound')));
  await skerryIn(join(folder, 'fresh'), [
    'run',
    'good.yaml',
    '--seed',
    '1',
    '--reporter',
    'html:.skerry/mine.html',
  ]);
  expect(isPage('fresh/.skerry/mine.html')).toBe(true);
});

test('replay writes one for a run without a failure, too', async () => {
  write('good.yaml', scenario(fixture('sound')));
  expect((await skerry('replay', 'good.yaml', '--seed', '1', '--reporter', 'html:good.html')).code).toBe(0);
  expect(isPage('good.html')).toBe(true);
});

test('replay and check write theirs where they are told', async () => {
  const replayed = await skerry(
    'replay',
    'presets/redlock-pause',
    '--seed',
    '1',
    '--no-shrink',
    '--reporter',
    'html:a.html',
  );
  expect(replayed.code).toBe(1);
  expect(isPage('a.html')).toBe(true);
  const events = [
    { process: 0, type: 'invoke', f: 'get', key: 'x' },
    { process: 0, type: 'ok', f: 'get', key: 'x', value: 1 },
  ];
  write('h.jsonl', events.map((event) => JSON.stringify(event)).join('\n'));
  const checked = await skerry('check', 'h.jsonl', '--model', 'kv', '--reporter', 'html:b.html');
  expect(checked.code).toBe(1);
  expect(isPage('b.html')).toBe(true);
  const { code, error } = await skerry('check', 'h.jsonl', '--model', 'kv', '--reporter', 'html:none/b.html');
  expect(code).toBe(64);
  expect(error).toContain('none/b.html');
});

test('play writes a page for a protocol, a scenario, and a lesson that passes its rehearsal', async () => {
  write('own.yaml', scenario(fixture('sound')));
  const lesson = readFileSync(new URL('../../scenarios/lessons/02-retries.md', import.meta.url), 'utf8');
  write('mine.yaml', 'extends: lessons/02-retries');
  write('mine.md', lesson);
  for (const target of ['raft', 'own.yaml', 'mine.md']) {
    const { code, out } = await skerry('play', target);
    expect({ target, code, isPage: isPage(out.trim()) }).toEqual({ target, code: 0, isPage: true });
  }
  write('mine.md', lesson.replace('event: lost', 'event: kill'));
  const { code, error } = await skerry('play', 'mine.md');
  expect(code).toBe(64);
  expect(error).toContain('A request is lost');
});

test('play --site records a run of ordinary programs, whose requests then travel in the page', async () => {
  const { out } = await skerry(
    'play',
    'programs/notes',
    '--seed',
    '1',
    '--set',
    'duration=1s',
    '--site',
    'site',
  );
  const [, packed = ''] = /id="data">([^<]*)</.exec(readFileSync(join(folder, out.trim()), 'utf8')) ?? [];
  const { runs, whyNotRunnable } = JSON.parse(gunzipSync(Buffer.from(packed, 'base64')).toString());
  expect(whyNotRunnable).toContain('Node');
  expect(new Playback(runs[0].run).flights.all.map(({ name }) => name)).toContain('response');
});
