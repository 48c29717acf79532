/** Unexpected failures are shrunk, explained and saved; `shrink` and `explain` do the same on request. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { failureIn, fixture, scenario, workplace } from './skerry.ts';

const { folder, write, skerry, reported } = workplace();
const slow = { timeout: 60_000 };

const forgetful = {
  nodes: '1',
  workload: '{ type: kv, clients: 3, rate: 30, keys: 1, cas: 0, deletes: 0 }',
  faults:
    '[{ at: 1s, for: 300ms, pause: { targets: [c1] } }, { at: 2s, kill: { targets: [n1] }, restartAfter: 100ms }]',
};
write('forgetful.yaml', scenario(fixture('forgetful'), forgetful));
const expected = { ...forgetful, expect: '{ verdict: failed, by: linearizable }', seeds: '[1]' };
write('expected.yaml', scenario(fixture('forgetful'), expected));

const dataOf = (path: string) => JSON.parse(readFileSync(join(folder, path), 'utf8'));

describe('run shrinks the first unexpected failure', slow, () => {
  test('saves the smallest run', async () => {
    const { code, report } = await reported('run', 'forgetful.yaml', '--seed', '1');
    expect(code).toBe(1);
    const { seed, shrunk } = dataOf(failureIn(report));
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

  test('the JSON report contains the smallest run with its record', async () => {
    const { report } = await reported('run', 'forgetful.yaml', '--seed', '1');
    const finding = report.findings[0]!;
    expect(finding).toMatchObject({ seed: '1', shrunk: { after: { faults: 1, operations: 2 } } });
    const run = finding.run!;
    expect(run.history).toHaveLength(2);
    expect(run.trace.some(({ type }) => type === 'kill')).toBe(true);
    expect(run.states.length + Object.keys(run.choices).length).toBeGreaterThan(0);
    expect(run.scenario).toMatchObject({ schema: 1, seeds: [run.seed] });
    expect(finding.counterexample!.steps.at(-1)).toMatchObject({ type: 'violation' });
    expect(finding.decisions!.slice(0, 2)).toMatchObject([{ type: 'fault' }, { type: 'operation' }]);
  });

  test('--no-shrink turns it off', async () => {
    const { code, report } = await reported('run', 'forgetful.yaml', '--seed', '1', '--no-shrink');
    expect(code).toBe(1);
    expect(report.findings[0]!.shrunk).toBeUndefined();
    expect(dataOf(failureIn(report)).shrunk).toBeUndefined();
  });

  test('if the budget runs out, the smallest failure so far is reported', async () => {
    const { report } = await reported('run', 'forgetful.yaml', '--seed', '1', '--shrink-budget', '1ms');
    const { shrunk } = dataOf(failureIn(report));
    expect(shrunk).toMatchObject({ isCutShort: true, ranOutOfTime: true });
    expect(shrunk.after.faults).toBeLessThanOrEqual(shrunk.before.faults);
    expect(shrunk.violations[0].check).toBe('linearizable');
  });

  test('with a budget in events, the result is always the same', async () => {
    const small = async () => {
      const { report } = await reported('run', 'forgetful.yaml', '--seed', '1', '--shrink-budget', '2000');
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

describe('shrink', slow, () => {
  test('writes a scenario that runs in its new folder and fails in the same way', async () => {
    const path = 'kept/small.yaml';
    const shrunk = await skerry(
      'shrink',
      'forgetful.yaml',
      '--seed',
      '1',
      '--budget',
      '20000',
      '--output',
      path,
    );
    expect(shrunk).toMatchObject({ code: 0, error: '' });
    expect(await skerry('run', path)).toMatchObject({ code: 0, error: '' });
  });
});

describe('explain', slow, () => {
  test('repeats the smallest run of a failure file, or the original one', async () => {
    const path = failureIn((await reported('run', 'forgetful.yaml', '--seed', '1')).report);
    const { code, out } = await skerry('explain', path, '--reporter', 'json');
    expect(code).toBe(0);
    const { shrunk, counterexample, decisions } = JSON.parse(out);
    expect(shrunk).toMatchObject({ after: { faults: 1 }, necessity: [{ isNeeded: true }] });
    expect(decisions.length).toBeLessThanOrEqual(6);
    expect(counterexample).toMatchObject({ check: 'linearizable', promise: expect.any(String) });
    const whole = JSON.parse((await skerry('explain', path, '--no-shrink', '--reporter', 'json')).out);
    expect(whole.shrunk).toBeUndefined();
    expect(whole.run.history.length).toBeGreaterThan(10);
  });

  test('shrinks a seed of a scenario, and exits with 1 if it does not fail', async () => {
    const words = ['--seed', '1', '--budget', '5s', '--reporter', 'json'];
    const { code, out } = await skerry('explain', 'forgetful.yaml', ...words);
    expect(code).toBe(0);
    expect(JSON.parse(out).shrunk).toMatchObject({ before: { faults: 2 }, after: { faults: 1 } });
    write('unharmed.yaml', scenario(fixture('forgetful'), { ...forgetful, faults: '[]' }));
    expect((await skerry('explain', 'unharmed.yaml', '--seed', '1')).code).toBe(1);
  });
});
