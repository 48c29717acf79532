/** Commands read files as editors and shells save them, scenarios in JSON, and names in any letter case. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { savedForms } from '../platform/saved-forms.ts';
import { isRelease } from '../release.ts';
import { failureIn, readOnlyStore, scenario, skerryIn, workplace } from './skerry.ts';

const { folder, write, skerry, reported } = workplace();
const once = ['--seeds', '1', '--jobs', '1'];
const read = (name: string) => readFileSync(join(folder, name), 'utf8');

write('store.mjs', readOnlyStore('7'));
write('wrong.yaml', scenario('./store.mjs'));
write('wrong.json', '{\n\t"$schema": "schema.json",\n\t"extends": "./wrong.yaml"\n}\n');

const history = [
  { process: 0, f: 'put', key: 'größe', value: 1, call: 1, return: 2 },
  { process: 0, f: 'get', key: 'größe', value: 2, call: 3, return: 4 },
].map((operation) => `${JSON.stringify(operation)}\n`);

describe('saved files', { timeout: 60_000 }, () => {
  const texts = { failure: '', report: '', accepted: '' };
  beforeAll(async () => {
    const { out, report } = await reported('run', 'wrong.json', ...once);
    await skerry('keep', failureIn(report), '--accept', 'größer als gedacht');
    Object.assign(texts, {
      failure: read(failureIn(report)),
      report: out,
      accepted: read('skerry-accepted.yaml'),
    });
    rmSync(join(folder, 'skerry-accepted.yaml'));
  }, 60_000);

  // `test/platform/text.test.ts` reads every form. This one has a mark, another encoding and other line ends.
  test.each(savedForms.filter(([name]) => isRelease || name === 'UTF-16 LE with CRLF'))(
    'are read in %s',
    async (_, bytesOf) => {
      const save = (name: string, text: string) => writeFileSync(join(folder, name), bytesOf(text));
      const failed = { code: 1 };
      save('base.yaml', `# a comment\n${read('wrong.yaml')}`);
      save('saved.json', '{\n  "extends": "./base.yaml"\n}\n');
      expect(await skerry('run', 'saved.json', ...once)).toMatchObject(failed);
      write('failures/readme.md', '');
      save('failures/saved.json', texts.failure);
      expect(await skerry('replay', 'failures/saved.json')).toMatchObject(failed);
      expect(await skerry('run', 'failures', '--jobs', '1')).toMatchObject(failed);
      save('report.json', texts.report);
      expect(await skerry('merge', 'report.json')).toMatchObject(failed);
      save('history.jsonl', history.join(''));
      expect(await skerry('check', 'history.jsonl', '--model', 'kv')).toMatchObject({
        ...failed,
        out: expect.stringContaining('größe'),
      });
      save('skerry-accepted.yaml', `# a comment\n${texts.accepted}`);
      const { report } = await reported('run', 'wrong.json', ...once);
      rmSync(join(folder, 'skerry-accepted.yaml'));
      expect(report.findings).toMatchObject([{ accepted: { reason: 'größer als gedacht' } }]);
    },
  );
});

describe('a scenario in JSON', { timeout: 60_000 }, () => {
  test('is replayed, played and kept', async () => {
    expect(await skerry('replay', 'wrong.json', '--seed', '1')).toMatchObject({ code: 1 });
    expect((await skerry('replay', 'wrong.json')).error).toContain('has no pinned seed');
    expect(await skerry('play', 'wrong.json', '--site', 'site')).toMatchObject({ code: 0 });
    expect(await skerry('keep', 'wrong.json', '--seed', '1')).toMatchObject({ code: 0 });
    expect(await skerry('run', 'regressions', '--jobs', '1')).toMatchObject({ code: 1 });
  });

  test('has its mistakes reported with their places', async () => {
    write('broken.json', '{\n  "protocol": "raft"\n  "nodes": 3\n}');
    expect((await skerry('run', 'broken.json')).error).toMatch(/broken\.json:[23]:\d+: /);
  });

  test('is only found in a folder if its name says what it is', async () => {
    write('mixed/tsconfig.json', '{ "extends": "./base.json" }');
    write('mixed/settings.json', '{ "protocol": "https" }');
    write('mixed/short.scenario.json', '{ "protocol": "raft", "duration": "0.5 sec", "faults": [] }');
    const { report } = await reported('run', 'mixed', ...once);
    expect(report.sweeps).toMatchObject([{ file: 'mixed/short.scenario.json' }]);
  });
});

test('commands take names in any letter case, and durations with a space', { timeout: 60_000 }, async () => {
  write('first.jsonl', history[0]!);
  const words = ['--model', 'KV', '--format', 'JSON-Lines', '--budget', '1.5 min'];
  expect(await skerry('check', 'first.jsonl', ...words)).toMatchObject({ code: 0 });
  expect(await skerry('list', 'Protocols', 'RAFT')).toEqual(await skerry('list', 'protocols', 'raft'));
  expect(await skerry('run', 'Raft/Partition', '--dry-run')).toMatchObject({ code: 0 });
  write('heir.yaml', 'extends: Raft/Partition');
  expect(await skerry('run', 'heir.yaml', ...once)).toMatchObject({ code: 0 });
});

test('a budget that no timer can measure is refused', async () => {
  expect(await skerry('run', 'wrong.yaml', '--budget', '600h')).toMatchObject({
    code: 64,
    error: expect.stringContaining('at most 500h'),
  });
});

test('a program gets the values of an env file in UTF-16, and reports mask them', {
  timeout: 60_000,
}, async () => {
  write('shop/shop.mjs', 'process.loadEnvFile(); throw new Error("bad key " + process.env.PAY_KEY);');
  write('shop/shop.yaml', 'machines: { shop: ./shop.mjs }\nfaults: []');
  writeFileSync(join(folder, 'shop/.env'), '\uFEFFPAY_KEY=sk_live_CANARY_4242\r\n', 'utf16le');
  const { out, error } = await skerryIn(join(folder, 'shop'), ['run', 'shop.yaml', ...once]);
  expect(out + error).toContain('bad key (secret:PAY_KEY)');
  expect(out + error).not.toContain('CANARY');
});
