/** Every exit code, with what the JSON report says about it. A real process ends with each code at least once. */

import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { forRelease, repetitions } from '../release.ts';
import { withEnoughTime } from './enough-time.ts';
import { failureIn, fixture, scenario, skerryIn, workplace } from './skerry.ts';

const { folder, write, skerry, reported, reportedByProcess, start } = workplace();
const slow = { timeout: 60_000 };

write('sound.yaml', scenario(fixture('sound')));
write('throwing-handler.yaml', scenario(fixture('throwing-handler')));
write('real-time.yaml', scenario(fixture('real-time')));
write('idle.yaml', scenario(fixture('sound'), { atLeast: '{ operations: 100000 }' }));
write('unbroken.yaml', scenario(fixture('sound'), { expect: 'failed', seeds: '[1]' }));
write('long.yaml', scenario('raft', { nodes: '3', duration: '5s' }));

describe('0: as expected', slow, () => {
  test('a scenario passes', async () => {
    const { code, error, report } = await reportedByProcess('run', 'sound.yaml', '--seeds', '2');
    expect({ code, error }).toEqual({ code: 0, error: '' });
    expect(report).toMatchObject({ tool: 'skerry', ok: true });
    expect(report.results).toHaveLength(2);
    expect(report.results[0]).toMatchObject({
      seed: '1',
      verdict: 'passed',
      expected: true,
      faults: {},
      violations: [],
      fingerprint: expect.stringMatching(/^[0-9a-f]{16}$/),
    });
  });

  test('a scenario fails as expected', async () => {
    const change = { expect: '{ verdict: failed, by: no-uncaught-error }', seeds: '[7]' };
    const file = write('expected.yaml', scenario(fixture('throwing-handler'), change));
    const { code, report } = await reported('run', file, '--seeds', '1');
    expect(report.findings).toMatchObject([{ seed: '7', violations: [{ check: 'no-uncaught-error' }] }]);
    expect(code).toBe(0);
    expect(existsSync(join(folder, failureIn(report)))).toBe(true);
  });

  test('list, help and version', async () => {
    for (const words of [
      ['list'],
      ['list', 'faults'],
      ['list', 'raft'],
      ['list', 'kill'],
      ['list', 'kv'],
      ['list', 'progress'],
      ['--help'],
      ['run', '--help'],
      ['help', 'replay'],
      ['list', '-h'],
    ]) {
      const { code, out, error } = await skerry(...words);
      expect({ code, error, prints: out.trim() !== '' }).toEqual({ code: 0, error: '', prints: true });
    }
    expect((await start(['--version']).ended).out).toMatch(/^\d+\.\d+\.\d+\n$/);
  });

  test('the files that init writes work and are not overwritten', async () => {
    expect((await skerry('init', 'first/ledger')).code).toBe(0);
    expect(await skerry('run', 'first/ledger.yaml', '--seeds', `${repetitions(10)}`)).toMatchObject({
      code: 0,
      error: '',
    });
    const again = await skerry('init', 'first/ledger');
    expect(again).toMatchObject({ code: 64, out: '', error: expect.stringContaining('first/ledger.yaml') });
  });
});

describe('1: a violation', slow, () => {
  test.each([
    ['endless-loop', 'no-livelock', ' on n', 'endless-loop.ts:'],
    ['leak', 'memory-bounded', ' on n'],
    ['throwing-handler', 'no-uncaught-error', 'the map is upside down'],
    ['unhandled-rejection', 'no-uncaught-error', 'nobody was listening'],
    ['throwing-program', 'no-uncaught-error', 'no map to be found'],
    // `test/testing/endless.slow.test.ts` and `test/engine/run/run.test.ts` have these loops, too.
    ...forRelease(
      ['endless-await', 'no-livelock', 'endless-await.ts:'],
      ['zero-time-loop', 'no-livelock', ''],
    ),
  ])('%s', async (name, check, ...parts) => {
    const file = write(`${name}.yaml`, scenario(fixture(name)));
    // Only endless loops should run into the watchdog, however long the other programs take.
    const budget = name.startsWith('endless') ? 'event=1s' : 'event=1m';
    const run = name === 'endless-loop' ? reportedByProcess : reported;
    const { code, error, report } = await run('run', file, '--seed', '1', '--budget', budget, '--no-shrink');
    const [violation] = report.results[0]!.violations;
    expect(violation).toMatchObject({ check });
    for (const part of parts) expect(violation!.message).toContain(part);
    expect(violation!.message, 'no stack trace').not.toContain('\n');
    expect({ code, error }).toEqual({ code: 1, error: '' });
  });

  test('an expected failure that did not happen', async () => {
    const { code, report } = await reported('run', 'unbroken.yaml', '--seeds', '2');
    expect(report.sweeps).toMatchObject([{ expected: false, reasons: [{ type: 'not-failed' }] }]);
    expect(code).toBe(1);
  });

  test('the result is reported even if the failure file cannot be written', async () => {
    write('full/.skerry', 'a file where the folder should be');
    write('full/thrower.yaml', scenario(fixture('throwing-handler')));
    const words = ['run', 'thrower.yaml', '--seed', '1', '--reporter', 'json'];
    const { code, out, error } = await skerryIn(join(folder, 'full'), words);
    expect(JSON.parse(out).findings).toMatchObject([{ replay: 'skerry replay thrower.yaml --seed 1' }]);
    expect(error).toContain('.skerry/failures');
    expect(code).toBe(1);
  });

  test('--bail stops at the first failing seed', async () => {
    const file = write('bail.yaml', scenario(fixture('throwing-handler')));
    const { code, report } = await reported('run', file, '--seeds', '200', '--bail', '--no-shrink');
    expect(report.sweeps[0]!.seedsAsked).toBe(200);
    expect(report.sweeps[0]!.seeds).toBeLessThan(200);
    expect(code).toBe(1);
  });

  test('--bail ends scenarios that share a budget at the first failure, and leaves them out', async () => {
    const words = ['long.yaml', 'throwing-handler.yaml', '--seeds', '100000', '--budget', '50s', '--bail'];
    const { code, report } = await reported('run', ...words, '--no-shrink');
    expect(report.sweeps).toMatchObject([
      { scenario: expect.stringContaining('throwing-handler'), stopped: 'bail' },
    ]);
    expect(code).toBe(1);
  });
});

describe('2 and 3: no verdict', slow, () => {
  test('2: a run did too little', async () => {
    const { code, report } = await reportedByProcess('run', 'idle.yaml', '--seeds', '2');
    expect(report.sweeps).toMatchObject([
      { verdict: 'inconclusive', reasons: [{ type: 'too-few', of: 'operations', required: 100_000 }] },
    ]);
    expect(code).toBe(2);
  });

  test('3: a program reads the real clock', async () => {
    const { code, report } = await reportedByProcess('run', 'real-time.yaml', '--seeds', '2');
    expect(report.results[0]!.nondeterminismSource).toMatchObject({
      what: 'process.hrtime.bigint',
      host: 'n1',
      instead: expect.stringContaining('host.clock.now()'),
      where: {
        file: expect.stringMatching(/real-time\.ts$/),
        line: expect.any(Number),
        column: expect.any(Number),
      },
    });
    expect(code).toBe(3);
  });

  test('the worst of several results counts', async () => {
    const files = ['real-time.yaml', 'idle.yaml', 'sound.yaml'];
    const { code, report } = await reported('run', ...files, '--seeds', '1');
    expect(report.sweeps.map(({ expected }) => expected)).toEqual([false, false, true]);
    expect(code).toBe(3);
  });
});

describe('130: interrupted', slow, () => {
  /** Starts a long sweep, and waits until its journal shows that it is under way. */
  async function underWay(name: string) {
    const reporters = ['--reporter', 'json', '--reporter', `json:${name}.json`];
    const started = start(['run', 'long.yaml', '--seeds', '100000', '--jobs', '1', ...reporters]);
    const journal = join(folder, `${name}.json.journal`);
    await expect.poll(() => statSync(journal).size, slow).toBeGreaterThan(1000);
    return started;
  }

  test.each<NodeJS.Signals>(['SIGTERM', ...forRelease<NodeJS.Signals>('SIGINT')])(
    '%s prints a complete report of the results so far',
    async (signal) => {
      const { child, ended } = await underWay(signal);
      // `timeout` delivers a signal twice, to the process and to its group. Without a pause, only different signals arrive separately.
      child.kill(signal);
      child.kill(signal === 'SIGINT' ? 'SIGTERM' : 'SIGINT');
      const { code, out, error } = await ended;
      expect(code).toBe(130);
      const { sweeps, results } = JSON.parse(out);
      expect(sweeps).toMatchObject([{ seedsAsked: 100_000, seeds: results.length }]);
      expect(error).not.toBe('');
    },
  );

  test('the summary counts the scenarios that were not run', async () => {
    const options = ['--seeds', '100000', '--jobs', '1', '--reporter', 'json:two.json'];
    const { child, ended } = start(['run', 'long.yaml', 'raft/partition', ...options]);
    await expect.poll(() => statSync(join(folder, 'two.json.journal')).size, slow).toBeGreaterThan(1000);
    child.kill('SIGINT');
    expect((await ended).out).toMatch(/2 scenarios: .*1 not run \(interrupted\)/);
  });

  test('the second interrupt ends it immediately', async () => {
    const { child, ended } = await underWay('twice');
    child.kill('SIGINT');
    setTimeout(() => child.kill('SIGTERM'), 700);
    expect((await ended).code).toBe(130);
  });

  test('more than 100 seeds get branches on top', async () => {
    const file = write(
      'branches.yaml',
      'protocol: raft\nnodes: 3\nduration: 800ms\nrecovery: 0s\nchecks: []\nworkload: { clients: 1, rate: 10 }\nnemesis: { every: 200ms }',
    );
    const { report } = await reported('run', file, '--seeds', '110');
    const branches = report.results.filter(({ seed }) => seed.includes('~')).length;
    expect(branches).toBeGreaterThan(0);
    expect(report.sweeps).toMatchObject([{ seeds: 110 + branches, seedsAsked: 110 + branches }]);
  });

  test('--budget ends the run in time, which is not a failure', async () => {
    const { code, report } = await withEnoughTime(
      2000,
      (budget) => reported('run', 'sound.yaml', '--seeds', '100000', '--budget', budget),
      ({ report }) => report.results.length > 0,
    );
    expect(report.sweeps[0]!.seeds).toBeLessThan(100_000);
    expect(code).toBe(0);
  });
});

describe('replay', slow, () => {
  test('repeats the run, with the same exit code', async () => {
    const path = failureIn((await reported('run', 'throwing-handler.yaml', '--seed', '5')).report);
    const { fingerprint } = JSON.parse(readFileSync(join(folder, path), 'utf8'));
    for (const words of [[path], ['throwing-handler.yaml', '--seed', '5']]) {
      const { code, error, report } = await reported('replay', ...words, '--no-shrink');
      expect({ code, error }).toEqual({ code: 1, error: '' });
      expect(report.results).toMatchObject([{ fingerprint, violations: [{ check: 'no-uncaught-error' }] }]);
    }
  });

  test('warns of another Node', async () => {
    const path = failureIn(
      (await reported('run', 'throwing-handler.yaml', '--seed', '5', '--no-shrink')).report,
    );
    const stored = JSON.parse(readFileSync(join(folder, path), 'utf8'));
    const file = write('elsewhere.json', JSON.stringify({ ...stored, node: '18.1.0' }));
    const { code, error } = await reported('replay', file, '--no-shrink');
    for (const node of ['18.1.0', process.versions.node]) expect(error).toContain(node);
    expect(code).toBe(1);
  });

  test('warns if the program has changed', async () => {
    const program = readFileSync(fixture('throwing-handler'), 'utf8').replace('./store.ts', fixture('store'));
    write('mine.ts', program);
    write('mine.yaml', scenario('./mine.ts'));
    const path = failureIn((await reported('run', 'mine.yaml', '--seed', '5', '--no-shrink')).report);
    write('mine.ts', program.replace("throw new Error('the map is upside down');", ''));
    const { code, error, report } = await reported('replay', path);
    expect(error).toContain('program has changed');
    expect(report.results).toMatchObject([{ verdict: 'passed' }]);
    // The failure was not shrunk, so this one pass does not prove a fix.
    expect(code).toBe(2);
  });
});

test('70: a bug in skerry prints the lines of its sources and what a report needs', slow, async () => {
  const fault = `String.prototype.padEnd = () => { throw new Error('no padding'); }`;
  const { code, error } = await start(['list', 'protocols'], {
    NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(fault)}`,
  }).ended;
  for (const part of [
    'Error: no padding\n',
    '(sim/cli/list/list.ts:',
    process.version,
    'skerry list protocols',
  ]) {
    expect(error).toContain(part);
  }
  expect(code).toBe(70);
});

describe('output', slow, () => {
  test('a reporter with a path writes a JSON report in addition to the default one', async () => {
    const { out } = await skerry('run', 'sound.yaml', '--seed', '1', '--reporter', 'json:out.json');
    expect(out).toMatch(/^✓/);
    expect(JSON.parse(readFileSync(join(folder, 'out.json'), 'utf8')).ok).toBe(true);
  });

  test('colours appear only on request', async () => {
    const history = write('put.jsonl', '{"process":0,"f":"put","key":"x","value":1,"call":1,"return":2}\n');
    const words = ['check', history, '--model', 'kv'];
    const sequence = String.fromCharCode(27);
    expect((await start(words, { FORCE_COLOR: '1' }).ended).out).toContain(`${sequence}[32m✓`);
    expect((await start(words, { FORCE_COLOR: '1', NO_COLOR: '1' }).ended).out).not.toContain(sequence);
    expect((await start(words).ended).out).not.toContain(sequence);
  });

  test('a closed pipe is not an error', async () => {
    const { child, ended } = start(['run', 'sound.yaml', 'idle.yaml', 'unbroken.yaml', '--seeds', '1']);
    child.stdout!.destroy();
    const { code, error } = await ended;
    expect(error).not.toContain('EPIPE');
    expect(code).not.toBe(70);
  });
});

const preload = write('terminal.cjs', 'process.stderr.isTTY = true;');
const inTerminal = { NODE_OPTIONS: `--require ./${preload}`, TERM: 'xterm', CI: '', NO_COLOR: '1' };

test('in a terminal, replay shows that it is busy', async () => {
  const { error } = await start(['replay', 'sound.yaml', '--seed', '1'], inTerminal).ended;
  expect(error).toContain('replaying the run');
});

test.each(['run', ...forRelease('replay')])(
  'in a terminal, %s says that it is loading, and erases that line before an error',
  async (command) => {
    const file = write('unloadable.yaml', scenario('./missing.ts'));
    const { error } = await start([command, file, '--seed', '1'], inTerminal).ended;
    expect(error.split('\r\x1b[2K')).toEqual([
      '',
      'preparing the simulation',
      expect.stringContaining('missing.ts'),
    ]);
  },
);

test.each([
  [
    'a misspelt event',
    'faults: [{ when: leader electd, kill: [n1] }]',
    'Did you mean the event "leader elected"?',
  ],
  ['an unknown event', 'faults: [{ when: sunrise, kill: [n1] }]', 'Correct what that fault waits for'],
  ['a check of another contract', 'faults: []\nchecks: [mutual-exclusion]', 'take it out of checks'],
])('a run that is inconclusive because of %s names the cure', async (_, mistake, cure) => {
  const file = write('mistaken.yaml', `protocol: raft\nduration: 2s\n${mistake}\n`);
  expect(await skerry('run', file, '--seeds', '2')).toMatchObject({
    code: 2,
    out: expect.stringContaining(cure),
  });
});
