/**
 * Every mistake of a user gives exit code 64 and one message on standard error, without a stack trace. These tests look at the
 * places and names in it; `test/transcripts/reports/commands.txt` has the sentences.
 */
import { chmodSync, existsSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { failureIn, fixture, readOnlyStore, scenario, trace, workplace } from './skerry.ts';

const { folder, write, skerry, reported } = workplace();
const slow = { timeout: 60_000 };

async function refused(words: readonly string[], ...parts: readonly (string | RegExp)[]): Promise<void> {
  const { code, out, error } = await skerry(...words);
  for (const part of parts) expect(error).toMatch(part);
  expect(error).not.toMatch(trace);
  expect({ code, out }).toEqual({ code: 64, out: '' });
}

describe('scenario files', slow, () => {
  test.each<[string, string, string | RegExp]>([
    ['malformed YAML', 'schema: 1\nname: [oh\nprotocol: raft\n', /bad\.yaml:\d+:\d+: /],
    ['nothing at all', '', 'bad.yaml:1:1: '],
    ['an invalid value', scenario('raft', { nodes: 'many' }), 'bad.yaml:4:8: '],
    ['an unknown protocol', scenario('rafd'), '"raft"'],
    ['a module that does not exist', scenario('./nowhere.ts'), 'nowhere.ts: '],
    ['a module that throws as it loads', scenario(fixture('throws-on-load')), 'this module has had enough'],
    ['a module without a protocol', scenario(fixture('no-protocol')), 'no-protocol.ts: '],
    ['a role whose machines are called like clients', scenario(fixture('client-prefix')), '"cache"'],
    ['an unknown role', scenario(fixture('sound'), { nodes: '{ leader: 1 }' }), 'leader'],
  ])('%s', async (_, text, part) => {
    write('bad.yaml', text);
    await refused(['run', 'bad.yaml', '--seed', '1'], part);
  });

  test('a protocol that throws before its runs begin is reported with its line, and other scenarios run', async () => {
    write('bad.yaml', scenario(fixture('throwing-factory')));
    write('good.yaml', scenario('raft'));
    const { code, report } = await reported('run', 'bad.yaml', 'good.yaml', '--seed', '1');
    expect(report.results).toMatchObject([
      {
        verdict: 'inconclusive',
        reasons: [
          {
            type: 'aborted',
            where: {
              file: expect.stringMatching(/throwing-factory\.ts$/),
              line: expect.any(Number),
              column: expect.any(Number),
            },
          },
        ],
      },
      { verdict: 'passed' },
    ]);
    expect(code).toBe(64);
  });

  test('a module with a syntax error is reported with its line', async () => {
    write('broken.ts', 'export const protocol = {\n');
    write('bad.yaml', scenario('./broken.ts'));
    await refused(['run', 'bad.yaml'], /broken\.ts:\d+:\d+: /);
  });

  test.each([
    ['a program that does not exist', './nowhere.js', '"GET http://api/"', /bad.yaml:3:.*nowhere.js/],
    [
      'a package that is not installed',
      './needs.js',
      '"GET http://api/"',
      /needs\.js:1:8: .*npm install @some\/package\b/,
    ],
    [
      'a request to no machine',
      './fine.js',
      '"GET http://localhost:80/"',
      /bad\.yaml:4:\d+: .*"localhost".*api/,
    ],
  ])('%s', async (_, program, get, part) => {
    write('needs.js', "import '@some/package/part';\n");
    write('fine.js', '');
    write(
      'bad.yaml',
      `schema: 1\nname: x\nmachines: { api: ${program} }\nworkload: { requests: { get: ${get} } }\n`,
    );
    await refused(['run', 'bad.yaml', '--seed', '1'], part);
  });

  test('an unreadable file', async () => {
    // Root can read every file, but not the memory of a process at address 0.
    if (process.getuid?.() === 0) symlinkSync('/proc/self/mem', join(folder, 'secret.yaml'));
    else {
      write('secret.yaml', scenario('raft'));
      chmodSync(join(folder, 'secret.yaml'), 0o000);
    }
    await refused(['run', 'secret.yaml'], 'secret.yaml: ');
  });

  test('validate finds the problems of all files, and run reports them before anything runs', async () => {
    write('many/a.yaml', scenario('raft', { nodes: '0' }));
    write('many/b.yaml', scenario('raft', { duration: '5' }));
    write('many/c.yaml', scenario('raft'));
    await refused(['run', 'many'], 'many/a.yaml:4:8: ', 'many/b.yaml:5:11: ');
    const { code, out } = await skerry('run', '--dry-run', 'many');
    expect(out).toMatch(/✗ many\/a\.yaml .*\n {2}many\/a\.yaml:4:8: .+\n✗ many\/b\.yaml/);
    expect(out).toContain('✓ many/c.yaml');
    expect(code).toBe(64);
    expect(await skerry('run', '--dry-run', 'many/c.yaml')).toMatchObject({ code: 0, error: '' });
  });
});

test('a report that cannot be written', slow, async () => {
  write('good.yaml', scenario('raft'));
  const file = 'no/such/folder.json';
  const { code, error } = await skerry('run', 'good.yaml', '--seed', '1', '--reporter', `json:${file}`);
  expect(error).toContain(file);
  expect(code).toBe(64);
});

test('a failure file with an edited scenario', slow, async () => {
  write('thrower.yaml', scenario(fixture('throwing-handler')));
  const { report } = await reported('run', 'thrower.yaml', '--seed', '5', '--no-shrink');
  const failure = JSON.parse(readFileSync(join(folder, failureIn(report)), 'utf8'));
  failure.scenario.value.durationUs = 'long';
  write('edited.json', JSON.stringify(failure));
  for (const command of ['replay', 'run']) await refused([command, 'edited.json'], 'edited.json: ');
});

test('after the servers were renamed, a replay cannot tell whether the failure is fixed', slow, async () => {
  write('renamed.mjs', readOnlyStore('7'));
  const faults = '[{ at: 1s, for: 1s, kill: [n1] }]';
  write('renamed.yaml', scenario('./renamed.mjs', { nodes: '1', faults }));
  const { report } = await reported('run', 'renamed.yaml', '--seed', '1', '--no-shrink');
  write('renamed.mjs', readOnlyStore('7').replace("prefix: 'n'", "prefix: 's'"));
  const { code, error } = await skerry('replay', failureIn(report));
  expect(error).toMatch(/^.*\bn1\b.*\bs1\b.*\n$/);
  expect(code).toBe(2);
});

test('a report that cannot be written does not cost the others', slow, async () => {
  write('good.yaml', scenario('raft'));
  const reporters = ['--reporter', 'junit:/dev/null/report.xml', '--reporter', 'json:kept.json'];
  expect(await skerry('run', 'good.yaml', '--seed', '1', ...reporters)).toMatchObject({ code: 64 });
  expect(existsSync(join(folder, 'kept.json'))).toBe(true);
});

test.each([
  ['run raft --runs 5', '--seeds'],
  ['run raft --nodes 5', '--set nodes='],
  ['run raft --delay 5ms', '--set network.latency='],
  ['run raft --verbose', '--reporter verbose'],
  ['run raft nodes=5', '--set nodes=5'],
  ['replay 17', '--seed 17'],
  ['replay raft/partition 17', '--seed 17'],
  ['simulate', 'skerry run'],
  ['init bank --from 2pc', '"atomic-commit"'],
  ['play quorum', 'skerry play 4'],
  ['play lesson8', 'skerry play 8'],
])('skerry %s suggests %s', slow, (line, cure) => refused(line.split(' '), cure));

test('a protocol that is run as a scenario gets the line that a scenario needs', slow, () =>
  refused(['run', fixture('sound')], 'protocol: ./sound.ts'),
);

test('play names the method that a client lacks', slow, () => {
  const roles = "{ node: { prefix: 'n', count: 1, program: () => () => {} } }";
  write(
    'bare.ts',
    `export const protocol = { name: 'bare', about: '', options: {}, roles: ${roles}, clients: { kv: () => ({}) } };`,
  );
  return refused(['play', 'bare.ts'], /method.*(get|put)/);
});
