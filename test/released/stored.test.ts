/** What users have stored with release 0.1.0 opens whole, and does its job. */
import { spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { readFailure, writeFailure } from '../../sim/sweep/findings/failure-file.ts';
import { skerryIn } from '../cli/skerry.ts';
import { userProject } from '../user-project.ts';

const released = fileURLToPath(new URL('fixtures/project', import.meta.url));
const files = Object.fromEntries(
  globSync('**/*.*', { cwd: released }).map((name) => [name, readFileSync(join(released, name), 'utf8')]),
);
const { 'skerry-accepted.yaml': _, ...withoutAccepted } = files;
const oneSeed = ['--seeds', '1', '--jobs', '1'];
const savedTests = '__skerry__/saved.test.ts.json';

async function reportOf(folder: string, ...words: string[]) {
  const { out, code, error } = await skerryIn(folder, [...words, '--reporter', 'json']);
  expect(out, error).not.toBe('');
  return { code, error, ...JSON.parse(out) };
}

function vitestIn(folder: string): string {
  const env = { ...process.env, NO_COLOR: '1', VITEST: undefined };
  const words = ['node_modules/vitest/vitest.mjs', 'run'];
  const { stdout, stderr } = spawnSync(process.execPath, words, { cwd: folder, env, encoding: 'utf8' });
  return stdout + stderr;
}

describe('failure files', () => {
  const replayable = ['rel-ledger-1', 'rel-raft-4', 'rel-seats-1'].map((name) => `failures/${name}.json`);

  test.each([...replayable, 'failures/only-in-test.json'])(
    '%s loses nothing when it is read',
    async (name) => {
      const folder = userProject({});
      const { version: _, node: __, ...failure } = await readFailure(join(released, name));
      const written = readFileSync(join(folder, await writeFailure(failure, folder)), 'utf8');
      expect(JSON.parse(written)).toEqual({
        ...JSON.parse(files[name]!),
        version: expect.any(String),
        node: process.versions.node,
      });
    },
  );

  test.each(replayable)('%s still fails, and the warning is about skerry alone', async (name) => {
    const { code, error, results } = await reportOf(userProject(withoutAccepted), 'replay', name);
    expect([code, results[0].violations[0].check]).toEqual([1, JSON.parse(files[name]!).violations[0].check]);
    expect(error.match(/\S+ has changed/g)).toEqual(['skerry has changed']);
  });

  test('other defaults after an upgrade are not blamed on the scenario', async () => {
    const folder = userProject({ ...withoutAccepted, 'raft.yaml': `${files['raft.yaml']}core: all\n` });
    const { error } = await reportOf(folder, 'replay', 'failures/rel-raft-4.json');
    expect(error.match(/\S+ has changed/g)).toEqual(['skerry has changed']);
  });
});

test.each(['lost-write', 'small-quorum', 'double-booking'])('the kept test %s still fails', async (name) => {
  const folder = userProject(withoutAccepted);
  expect((await reportOf(folder, 'run', `regressions/${name}.yaml`, ...oneSeed)).code).toBe(1);
});

test.each(['ledger.yaml', 'seats.yaml'])('the finding of %s is still accepted', async (scenario) => {
  const { code, findings } = await reportOf(userProject(files), 'run', scenario, ...oneSeed, '--no-shrink');
  expect([code, findings]).toMatchObject([0, [{ accepted: { scenario } }]]);
});

test('JSON reports are merged, and their failure replays', async () => {
  const folder = userProject(withoutAccepted);
  const { code, results, findings } = await reportOf(folder, 'merge', 'part-1.json', 'part-2.json');
  const parts = [1, 2].flatMap((part) => JSON.parse(files[`part-${part}.json`]!).results);
  expect([code, results]).toEqual([1, parts]);
  const replayed = await reportOf(folder, ...findings[0].replay.split(' ').slice(1));
  expect([replayed.code, replayed.error.match(/\S+ has changed/g)]).toEqual([1, ['skerry has changed']]);
});

describe('__skerry__', () => {
  test('each failure runs first, and still fails', () => {
    const printed = vitestIn(userProject(withoutAccepted));
    expect(printed).toContain('Tests  3 failed');
    expect(printed.match(/and was the only run/g)).toHaveLength(3);
  });

  test('the failures of other tests survive when one is added', () => {
    const { 'a workload': _, ...others } = JSON.parse(files[savedTests]!);
    const folder = userProject({ ...withoutAccepted, [savedTests]: JSON.stringify(others) });
    vitestIn(folder);
    expect(JSON.parse(readFileSync(join(folder, savedTests), 'utf8'))).toEqual({
      schema: 2,
      tests: { ...others, 'a workload': [expect.anything()] },
    });
  });
});

describe('a newer format is refused by name', () => {
  const inJson = (text: string) => JSON.stringify({ ...JSON.parse(text), schema: 99 });
  const inYaml = (text: string) => `schema: 99\nunheardOf: 1\n${text.replace(/^schema: 1\n/m, '')}`;

  test.each([
    ['failures/rel-raft-4.json', inJson, ['replay', 'failures/rel-raft-4.json']],
    ['regressions/small-quorum.yaml', inYaml, ['run', 'regressions/small-quorum.yaml']],
    ['skerry-accepted.yaml', inYaml, ['run', 'raft.yaml']],
    ['part-1.json', inJson, ['merge', 'part-1.json']],
  ])('%s', async (name, newer, words) => {
    const { code, error } = await skerryIn(userProject({ ...files, [name]: newer(files[name]!) }), words);
    expect([code, error]).toEqual([64, expect.stringMatching(`${name}.*format version 99`)]);
  });

  test('a base of a scenario', async () => {
    const folder = userProject({
      'a.yaml': 'schema: 1\nextends: ./b.yaml',
      'b.yaml': 'schema: 99\nprotocol: raft',
    });
    expect((await skerryIn(folder, ['run', 'a.yaml'])).error).toMatch(/b.yaml.*format version 99/);
  });

  test(savedTests, () => {
    const folder = userProject({ ...files, [savedTests]: inJson(files[savedTests]!) });
    expect(vitestIn(folder)).toMatch(/saved.test.ts.json.*format version 99/);
  });
});
