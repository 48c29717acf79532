/** Unexpected failures are shrunk, explained and saved; `replay` does the same on request. */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import type { JsonReport } from '../../reports/formats/json.ts';
import { isRelease } from '../release.ts';
import { failureIn, fixture, scenario, workplace } from './skerry.ts';

const { folder, write, skerry, reported, start } = workplace();
const slow = { timeout: 60_000 };

const forgetful = {
  nodes: '1',
  // No write after the crash hides the loss, so every seed fails.
  workload: '{ type: kv, clients: 3, rate: 30, keys: 1, cas: 0, deletes: 0, writesUntil: 600ms }',
  duration: '1500ms',
  faults:
    '[{ at: 200ms, for: 200ms, pause: { targets: [c1] } }, { at: 700ms, kill: { targets: [n1] }, restartAfter: 100ms }]',
};
write('forgetful.yaml', scenario(fixture('forgetful'), forgetful));
const expected = { ...forgetful, expect: '{ verdict: failed, by: linearizable }', seeds: '[1]' };
write('expected.yaml', scenario(fixture('forgetful'), expected));

const dataOf = (path: string) => JSON.parse(readFileSync(join(folder, path), 'utf8'));

/** The first run, and the text of its failure file, which later runs of the same seed overwrite. */
let found: { readonly code: number | null; readonly report: JsonReport };
let saved: string;
beforeAll(async () => {
  found = await reported('run', 'forgetful.yaml', '--seed', '1');
  saved = readFileSync(join(folder, failureIn(found.report)), 'utf8');
});

/** A file with a fully shrunk run would not be replaced by one whose shrinking was cut short. */
const removeFailure = () => rmSync(join(folder, failureIn(found.report)));

describe('run shrinks the first unexpected failure', slow, () => {
  test('saves the smallest run', () => {
    expect(found.code).toBe(1);
    const { seed, shrunk } = JSON.parse(saved);
    expect(seed).toBe('1');
    expect(shrunk).toMatchObject({
      check: 'linearizable',
      before: { faults: 2 },
      after: { faults: 1, operations: 2 },
      necessity: [{ fault: 1, isNeeded: true }],
      isCutShort: false,
    });
    expect(shrunk.fingerprint).toMatch(/^[0-9a-f]{16}$/);
  });

  test('the JSON report contains the smallest run with its record', () => {
    const finding = found.report.findings[0]!;
    expect(finding).toMatchObject({ seed: '1', shrunk: { after: { faults: 1, operations: 2 } } });
    const run = finding.run!;
    expect(run.history).toHaveLength(2);
    expect(run.trace.some(({ type }) => type === 'kill')).toBe(true);
    expect(run.states.length + Object.keys(run.choices).length).toBeGreaterThan(0);
    expect(run.scenario).toMatchObject({ schema: 1, seeds: [run.seed] });
    expect(finding.counterexample!.steps.at(-1)).toMatchObject({ type: 'violation' });
    expect(finding.decisions!.slice(0, 2)).toMatchObject([{ type: 'fault' }, { type: 'operation' }]);
  });

  test('--no-shrink turns it off, and leaves the shrunk run in the file', async () => {
    const { code, report } = await reported('run', 'forgetful.yaml', '--seed', '1', '--no-shrink');
    expect(code).toBe(1);
    expect(report.findings[0]!.shrunk).toBeUndefined();
    expect(dataOf(failureIn(report))).toEqual(JSON.parse(saved));
  });

  test('if the budget runs out, the smallest failure so far is reported', async () => {
    removeFailure();
    const { report } = await reported('run', 'forgetful.yaml', '--seed', '1', '--budget', 'shrink=1ms');
    const { shrunk } = dataOf(failureIn(report));
    expect(shrunk).toMatchObject({ isCutShort: true, ranOutOfTime: true });
    expect(shrunk.after.faults).toBeLessThanOrEqual(shrunk.before.faults);
    expect(shrunk.violations[0].check).toBe('linearizable');
  });

  test('with a budget in events, the result is always the same', async () => {
    const small = async () => {
      removeFailure();
      const { report } = await reported('run', 'forgetful.yaml', '--seed', '1', '--shrink-events', '2000');
      const { wallMs: _, ...rest } = dataOf(failureIn(report)).shrunk;
      return rest;
    };
    const first = await small();
    expect(first).toMatchObject({ isCutShort: true, ranOutOfTime: false });
    expect(await small()).toEqual(first);
  });

  test('an expected failure is shrunk only on request', async () => {
    const plain = await reported('run', 'expected.yaml', '--seed', '1');
    expect(plain.report.findings[0]!.shrunk).toBeUndefined();
    const { code, report } = await reported('run', 'expected.yaml', '--seed', '1', '--shrink');
    expect(report.findings).toMatchObject([{ shrunk: { before: { faults: 2 }, after: { faults: 1 } } }]);
    expect(code).toBe(0);
  });
});

describe('replay', slow, () => {
  test('shows the shrunk run of a failure file, or the original one with --no-shrink', async () => {
    const path = write(failureIn(found.report), saved);
    const [small] = (await reported('replay', path)).report.findings;
    expect(small).toMatchObject({
      replay: `skerry replay ${path}`,
      shrunk: { after: { faults: 1 }, necessity: [{ isNeeded: true }] },
      counterexample: { check: 'linearizable', guarantee: expect.any(String) },
    });
    expect(small!.decisions!.length).toBeLessThanOrEqual(6);
    const [whole] = (await reported('replay', path, '--no-shrink')).report.findings;
    expect(whole!.shrunk).toBeUndefined();
    expect(whole!.replay).toBe(`skerry replay ${path} --no-shrink`);
    expect(whole!.run!.history.length).toBeGreaterThan(10);
  });

  test('shrinks a seed of a scenario, and prints a command that shows the same run', async () => {
    const { code, report } = await reported('replay', 'expected.yaml', '--shrink-events', '20000');
    expect(code).toBe(1);
    const { shrunk, run } = report.findings[0]!;
    expect(shrunk).toMatchObject({ before: { faults: 2 }, after: { faults: 1 } });
    const again = await reported('replay', failureIn(report));
    expect(again.report.findings[0]!.run!.fingerprint).toBe(run!.fingerprint);
  });

  test('a failure of a scenario that expects it is red once it is in a file', async () => {
    const { code, report } = await reported('run', 'expected.yaml', '--seed', '1');
    expect(code).toBe(0);
    expect(await skerry('run', failureIn(report))).toMatchObject({ code: 1 });
  });

  test('--trace looks at the run of the seed, without shrinking it', async () => {
    const { report } = await reported('replay', 'forgetful.yaml', '--seed', '1', '--trace', 'whole.ndjson');
    const { shrunk, run } = report.findings[0]!;
    expect(shrunk).toBeUndefined();
    expect(readFileSync(join(folder, 'whole.ndjson'), 'utf8').trim().split('\n')).toHaveLength(
      run!.trace.length,
    );
  });

  test('warns that the scenario file has changed only if it has, also after --set', async () => {
    write('changing.yaml', scenario(fixture('forgetful'), forgetful));
    const { report } = await reported(
      'run',
      'changing.yaml',
      '--seed',
      '1',
      '--set',
      'duration=2s',
      '--no-shrink',
    );
    const replay = () => skerry('replay', failureIn(report), '--no-shrink');
    expect(await replay()).toMatchObject({ code: 1, error: '' });
    write('changing.yaml', scenario(fixture('forgetful'), { ...forgetful, recovery: '2s' }));
    expect(await replay()).toMatchObject({ code: 1, error: expect.stringContaining('changing.yaml') });
  });
});

test('the stall of a lock that ignores releases is shrunk to a test that a correct lock passes', async () => {
  const lock = (release: string) => `
    import { lockContract } from 'skerry/contracts';
    import { Refused } from 'skerry/host';
    function server(host) {
      const held = new Set();
      host.on('acquire', (key) => !held.has(key) && held.add(key).has(key));
      host.on('release', (key) => ${release});
    }
    const client = (host, mine = new Map()) => ({
      locks: {
        async acquire(key) {
          if (!(await host.call('n1', 'acquire', key, { timeoutMs: 5000 }))) throw new Refused('busy');
          return mine.set(key, { key, owner: host.id, token: null, remaining: () => Infinity }).get(key);
        },
        release: ({ key }) => (mine.delete(key), host.call('n1', 'release', key, { timeoutMs: 5000 })),
        held: () => [...mine.values()],
      },
    });
    const roles = { node: { prefix: 'n', count: 1, program: () => server } };
    export const protocol = { name: 'mutex', about: 'A lock.', options: {}, roles, clients: lockContract.clients((host) => client(host)) };`;
  const settings =
    'faults: [], readBack: none, checks: [progress], workload: { clients: 2, keys: 1, rate: 4, writes: 0 }';
  write('stall.yaml', `{ protocol: ./${write('mutex.js', lock('true'))}, ${settings} }`);
  const { report } = await reported('run', 'stall.yaml', '--seed', '1', '--shrink-events', '60000');
  expect(dataOf(failureIn(report)).shrunk.check).toBe('progress');
  write('mutex.js', lock('held.delete(key)'));
  // This process has loaded the old module. Without a seed, the replay repeats the test with thousands of other timings.
  const { code, out, error } = await start([
    'replay',
    failureIn(report),
    ...(isRelease ? [] : ['--seed', '1']),
  ]).ended;
  expect(code, out + error).toBe(0);
});
