/** Scenarios in tests: `check`, `assertHolds` and the matchers. */

import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join, relative } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { reasonText } from '../../reports/index.ts';
import { violationText } from '../../reports/words/anomalies/violation.ts';
import { assertHolds } from '../../sim/assert-holds.ts';
import { failed, kv } from '../../sim/check/index.ts';
import { historyOf } from '../../sim/engine/index.ts';
import { readFailure } from '../../sim/sweep/findings/failure-file.ts';
import { SimulationError } from '../../sim/testing/check.ts';
import { testCommand } from '../../sim/testing/commands.ts';
import { ScenarioError, type ScenarioValue } from '../../sim/testing/input.ts';
import type { TestResult } from '../../sim/testing/run-test.ts';
import { check } from '../results.ts';
import '../../sim/vitest.ts';
import { checkOf } from '../engine/run/fixture.ts';
import { forgetfulPair } from './forgetful.ts';
import { saveFailuresElsewhere } from './saved-elsewhere.ts';

saveFailuresElsewhere();

const put = (client: string, at: string, value: number) => ({ client, at, f: 'put', key: 'x', value });
const get = (client: string, at: string) => ({ client, at, f: 'get', key: 'x' });

/** One write on one side of a partition, one read on the other. */
const split: ScenarioValue = {
  name: 'a split pair',
  protocol: forgetfulPair,
  duration: '3s',
  recovery: '1s',
  workload: { type: 'kv', clients: 2, script: [put('c1', '200ms', 7), get('c2', '300ms')] },
  checks: ['linearizable'],
};
const partitioned: ScenarioValue = {
  ...split,
  faults: [
    {
      at: '100ms',
      for: '2s',
      partition: {
        groups: [
          ['n1', 'c1'],
          ['n2', 'c2'],
        ],
      },
    },
  ],
};
/** The same with a protocol from a module. */
const portable = {
  name: 'restart of a store',
  protocol: 'zoo/no-sync',
  duration: '2s',
  recovery: '1s',
  workload: { type: 'kv', clients: 2, rate: 40, keys: 1, cas: 0, deletes: 0 },
  checks: ['linearizable'],
};
const forgets: ScenarioValue = {
  ...portable,
  faults: [{ at: '1s', kill: { targets: 'all', storage: 'lose-all' }, restartAfter: '50ms' }],
};

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'skerry-check-'));
});
afterAll(() => rm(folder, { recursive: true }));

describe('check', () => {
  test('runs a scenario object in this thread', async () => {
    const result = await check(split, { seeds: 4 });
    expect(result).toMatchObject({
      ok: true,
      verdict: 'passed',
      failing: [],
      text: '',
      commands: [],
    });
    expect(result.outcomes.map(({ seed, operations }) => [seed, operations.ok])).toEqual([
      ...[
        ['1', 2],
        ['2', 2],
        ['3', 2],
        ['4', 2],
      ],
    ]);
  });

  test('returns the failing seeds and shrinks and explains the first one, without throwing', async () => {
    const { ok, verdict, failing, failure, text, checks } = await check(partitioned, { seeds: 3 });
    expect({ ok, verdict, failing, checks }).toEqual({
      ok: false,
      verdict: 'failed',
      failing: ['1', '2', '3'],
      checks: { linearizable: { seeds: { violated: 3 } } },
    });
    expect(failure?.run?.outcome.record?.history.map(({ f, output }) => [f, output])).toEqual([
      ['put', undefined],
      ['get', null],
    ]);
    expect(failure?.counterexample?.check).toBe('linearizable');
    expect(failure?.counterexample?.steps).toContainEqual(
      expect.objectContaining({
        event: expect.objectContaining({ type: 'fault', hosts: ['n1', 'n2', 'c2'] }),
      }),
    );
    expect(text).toContain(violationText(failure!.outcome.violations[0]!));
  });

  test('runs a file in workers, with the same results', async () => {
    const prints = ({ outcomes }: TestResult) => outcomes.map(({ fingerprint }) => fingerprint);
    const file = 'scenarios/caching/writers.yaml';
    const [there, here] = [await check(file, { seed: 3 }), await check(file, { seed: 3, jobs: 0 })];
    expect(prints(there)).toEqual(prints(here));
    expect(there.outcomes).toHaveLength(1);
  });

  test('supports bail and a time budget', async () => {
    expect((await check(partitioned, { seeds: 5, bail: true, shrink: false })).outcomes).toHaveLength(1);
    expect((await check(split, { seeds: 5_000, budgetMs: 1 })).outcomes.length).toBeLessThan(5_000);
  });

  test('stops at an expected failure, unless bail is false', async () => {
    const known: ScenarioValue = { ...partitioned, expect: { verdict: 'failed', by: 'linearizable' } };
    expect((await check(known, { seeds: 3 })).outcomes).toHaveLength(1);
    expect((await check(known, { seeds: 3, bail: false })).outcomes).toHaveLength(3);
  });

  test('an expected failure passes, and its absence does not', async () => {
    const expects: Partial<ScenarioValue> = {
      seeds: [17],
      expect: { verdict: 'failed', by: 'linearizable' },
    };
    expect(await check({ ...partitioned, ...expects }, { seeds: 2 })).toMatchObject({
      ok: true,
      failing: [],
    });
    const { ok, reasons } = await check({ ...split, ...expects }, { seeds: 2 });
    expect(ok).toBe(false);
    expect(reasons).toEqual([{ type: 'not-failed', expected: 'linearizable' }]);
  });

  test('a run that did too little does not pass', async () => {
    const idle = { ...split, workload: { type: 'kv', clients: 2, script: [] } };
    const { ok, verdict, text, outcomes } = await check(idle, { seeds: 1 });
    expect({ ok, verdict }).toEqual({ ok: false, verdict: 'inconclusive' });
    expect(outcomes[0]!.reasons).toHaveLength(1);
    expect(text).toContain(reasonText(outcomes[0]!.reasons[0]!));
  });

  test('options that a scenario file cannot use are rejected, with advice that works', async () => {
    const file = join(folder, 'portable.json');
    await writeFile(file, JSON.stringify({ schema: 1, ...portable }));
    const options = {
      seeds: 1,
      shrink: false,
      checks: [checkOf('mine', () => failed({ check: 'mine', message: 'wrong', about: {} }))],
    };
    await expect(check(file, options)).rejects.toThrow(`{ extends: "${file}" }`);
    expect((await check({ extends: file, checks: ['mine'] }, options)).checks).toHaveProperty('mine');
  });

  test('an invalid scenario is rejected with all its problems', async () => {
    const wrong = { ...split, duration: '3', checks: ['linearizible'] };
    const error = await check(wrong).catch((thrown) => thrown);
    expect(error).toBeInstanceOf(ScenarioError);
    expect(error.problems).toMatchObject([
      { code: 'invalid-value', path: 'duration' },
      { code: 'unknown-name', path: 'checks[0]', suggestion: 'linearizable' },
    ]);
    await expect(check({ protocol: 'rafd' })).rejects.toMatchObject({ problems: [{ suggestion: 'raft' }] });
    await expect(check('nowhere.yaml')).rejects.toMatchObject({
      problems: [{ file: 'nowhere.yaml', code: 'not-found' }],
    });
    await expect(check(split, { jobs: 2 })).rejects.toThrow(RangeError);
  });
});

describe('assertHolds', () => {
  test('throws an error with the explanation, the seed and two commands', async () => {
    await expect(assertHolds(split, { seeds: 3 })).resolves.toBeUndefined();
    const error = await assertHolds(partitioned, { seeds: '5..9' }).catch((thrown) => thrown);
    expect(error).toBeInstanceOf(SimulationError);
    expect(error.seed).toBe('5');
    expect(error.message.split('\n').slice(-2)).toEqual([
      '  this seed again: SKERRY_SEED=5 npx vitest run test/testing/check.slow.test.ts',
      '  the whole test:  SKERRY_SEEDS=5..9 npx vitest run test/testing/check.slow.test.ts',
    ]);
    expect(error.stack).toMatch(/\n +at .*check\.slow\.test\.ts:\d+:\d+/);
    expect(error.stack).not.toContain('sim/testing');
  });

  test('writes a failure file and a page, and the file fails without the test', async () => {
    const error = await assertHolds(forgets, { seeds: 50 }).catch((thrown) => thrown);
    const [file] = /\.skerry\/failures\/restart-of-a-store-\S+\.json/.exec(error.message)!;
    const page = file.replace(/json$/, 'html');
    expect(error.commands[1]).toEqual({ what: 'without the test', command: `npx skerry replay ${file}` });
    expect(error.message).toContain(page);
    expect(await readFile(page, 'utf8')).toMatch(/^<!doctype html>/i);
    const { shrunk } = await readFailure(file);
    expect(shrunk!.after.operations).toBeLessThan(shrunk!.before.operations);
    expect(await check(file, { jobs: 0, seed: shrunk!.seed })).toMatchObject({ verdict: 'failed' });
  });

  test('the failure file of a protocol that is a value names the test that repeats it', async () => {
    const { failure, commands } = await check(partitioned, { seeds: '5..6', shrink: false });
    const { test: saved } = await readFailure(failure!.file!);
    expect(saved!.command).toBe(commands[0]!.command);
    expect(saved!.report).toContain(violationText(failure!.run!.outcome.violations[0]!));
  });

  test('scenarios with the same name keep their own failure files', async () => {
    const [left, right] = ['a', 'b'].map((name) => join(folder, name, basename(folder), 'same.yaml'));
    for (const file of [left!, right!]) {
      await mkdir(dirname(file), { recursive: true });
      await writeFile(file, JSON.stringify({ ...forgets, schema: 1 }));
    }
    const saved = async (scenario: string | ScenarioValue, ...set: string[]) =>
      (await check(scenario, { seeds: 50, bail: true, jobs: 0, shrink: false, set })).failure!.file!;
    const files = [
      await saved(left!),
      await saved(right!),
      await saved(left!, 'recovery=2s'),
      await saved(left!, 'recovery=3s'),
      await saved(partitioned),
      await saved({ ...partitioned, duration: '4s' }),
    ];
    expect(new Set(files).size).toBe(files.length);
    expect(files[0]).toMatch(/-same-\d+\.json$/);
    expect([await saved(left!), await saved(right!)]).toEqual(files.slice(0, 2));
  });

  test('under jest, the command has the flag that jest needs', () => {
    expect(testCommand({ file: 'a.jest.mjs' }, { JEST_WORKER_ID: '1' })).toBe(
      'NODE_OPTIONS=--experimental-vm-modules npx jest a.jest.mjs',
    );
  });

  test('saves the values that replace those of a scenario file', async () => {
    const file = relative('.', join(folder, 'forgets.yaml'));
    await writeFile(file, JSON.stringify({ ...forgets, schema: 1 }));
    const { failure } = await check(file, {
      seeds: 50,
      bail: true,
      jobs: 0,
      shrink: false,
      set: ['recovery=2s'],
    });
    expect(failure!.shrunk).toBeUndefined();
    expect((await readFailure(failure!.file!)).scenario.value.recoveryUs).toBe(2_000_000);
  });

  test('takes turns with the search strategies, as the command line does', async () => {
    const { outcomes } = await check(
      { ...split, nodes: 3, nemesis: { faults: ['pause'] } },
      { seeds: 3, shrink: false },
    );
    expect(outcomes.map(({ seed }) => seed)).toEqual(['1', '2+events', '3+priorities']);
  });
});

describe('toHold', () => {
  test('accepts an outcome, a scenario object and a file', async () => {
    const [good, bad] = [
      await check(split, { seeds: 2 }),
      await check(partitioned, { seeds: 2, shrink: false }),
    ];
    expect(good.outcomes[0]).toHold('linearizable');
    expect(bad.outcomes[0]).not.toHold();
    expect(() => expect(good.outcomes[0]).toHold('linearisible')).toThrow('was not checked');
    await expect(split).toHold('linearizable', { seeds: 2 });
    await expect({ extends: 'raft/partition' }).toHold('linearizable', { seeds: 2 });
    await expect(partitioned).not.toHold('linearizable', { seeds: 2, shrink: false });
    await expect(expect(partitioned).toHold('linearizable', { seeds: 2, shrink: false })).rejects.toThrow(
      /this seed again: SKERRY_SEED=1 npx vitest run test\/testing\/check\.slow\.test\.ts\n/,
    );
    const [violation] = bad.outcomes[0]!.violations;
    expect(() => expect(bad.outcomes[0]).toHold('linearizable')).toThrow(violation!.message);
    await expect(expect(split).toHold('fencing', { seeds: 1 })).rejects.toThrow(TypeError);
    expect(() => expect(17).toHold()).toThrow(TypeError);
  });

  test('a default check that has not got its facts does not hold', async () => {
    const scenario = { protocol: forgetfulPair, workload: { cas: 0, deletes: 0 }, faults: [] };
    const result = await check(scenario, { seeds: 1 });
    await expect(scenario).toHold('linearizable', { seeds: 1 });
    await expect(expect(scenario).toHold('election-safety', { seeds: 1 })).rejects.toThrow('was not checked');
    expect(result.outcomes[0]).not.toHold('election-safety');
  });

  test('a run that ended early is inconclusive and does not pass', async () => {
    const [outcome] = (await check(partitioned, { seeds: 1, shrink: false })).outcomes;
    expect(outcome).not.toHold('progress');
    expect(() => expect(outcome).toHold('progress')).toThrow('linearizable');
  });
});

describe('toBeDeterministic', () => {
  test('runs every seed twice', async () => {
    await expect(partitioned).toBeDeterministic();
    await expect('scenarios/caching/writers.yaml').toBeDeterministic({ seeds: 1, jobs: 0 });
  });

  test('fails for a protocol that keeps state between runs', async () => {
    let boots = 0;
    const node = forgetfulPair.roles.node!;
    const remembers: ScenarioValue = {
      ...split,
      protocol: {
        ...forgetfulPair,
        roles: {
          node: {
            ...node,
            program: (options) => (host) => {
              boots += 1;
              host.log('boot', { boots });
              host.clock.after(boots, () => {});
              return node.program(options)(host);
            },
          },
        },
      },
    };
    await expect(remembers).not.toBeDeterministic();
    const { nondeterministic, ok } = await check(remembers, { seeds: 1, twice: true });
    expect(nondeterministic).toMatchObject([
      { seed: '1', events: [{ type: 'log', fields: { boots: expect.any(Number) } }, { type: 'log' }] },
    ]);
    expect(ok).toBe(false);
  });

  test('fails for a protocol that reads the real clock, and says where', async () => {
    const clockwatcher: ScenarioValue = {
      ...split,
      protocol: {
        ...forgetfulPair,
        roles: { node: { prefix: 'n', count: 2, program: () => () => void process.hrtime() } },
      },
    };
    await expect(clockwatcher).not.toBeDeterministic();
    const { failure } = await check(clockwatcher);
    expect(failure!.outcome.nondeterminismSource).toMatchObject({
      what: 'process.hrtime',
      where: {
        file: 'test/testing/check.slow.test.ts',
        line: expect.any(Number),
        column: expect.any(Number),
      },
    });
  });
});

describe('toBeLinearizable', () => {
  const events = [
    { process: 0, type: 'invoke', f: 'put', key: 'x', value: 1 },
    { process: 0, type: 'ok', f: 'put', key: 'x' },
    { process: 1, type: 'invoke', f: 'get', key: 'x' },
    { process: 1, type: 'ok', f: 'get', key: 'x', value: 1 },
  ] as const;
  const stale = [...events.slice(0, 3), { ...events[3], value: 2 }];

  test('reads operations, events, and text of any format', () => {
    expect(events).toBeLinearizable('kv');
    expect(historyOf(events)).toBeLinearizable(kv);
    expect(events.map((event) => JSON.stringify(event)).join('\n')).toBeLinearizable('kv');
    expect(stale).not.toBeLinearizable('kv');
  });

  test('shows the operations that contradict each other', () => {
    expect(() => expect(stale).toBeLinearizable('kv')).toThrow(
      /\n {2}\{"process":1,"f":"get","key":"x","output":2/,
    );
    expect(() => expect(events).not.toBeLinearizable('kv')).toThrow();
  });

  test('an unsupported history is an error, not a verdict', () => {
    expect(() => expect(events).toBeLinearizable('kw')).toThrow(RangeError);
    expect(() => expect(17).toBeLinearizable('kv')).toThrow(TypeError);
    expect(() => expect('nonsense').toBeLinearizable('kv')).toThrow('text:1');
    expect(() => expect([]).toBeLinearizable('kv')).toThrow(/inconclusive/);
  });
});
