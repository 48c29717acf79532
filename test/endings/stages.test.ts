/** The stages at the end of a run, in whole runs of a small store. */
import { describe, expect, test } from 'vitest';
import { convergenceOfRuns } from '../../scenarios/general/convergence.ts';
import { createCatalogue, type Outcome } from '../../sim/engine/index.ts';
import { withAskedReadBack } from '../../sim/engine/scenario/notation/stages.ts';
import { writeScenario } from '../../sim/engine/scenario/notation/write.ts';
import { operation, second } from './histories.ts';
import { type Ailment, crash, healthy, parsed, runOf, shortRunOf, stepBack, workload } from './store.ts';

const resultsOf = ({ checks }: Outcome) => Object.values(checks).map(({ is }) => is);
const finalOperations = ({ record, operations }: Outcome) =>
  record!.history.slice(operations.invoked).map(({ f, key }) => `${f} ${key}`);
const readOnly: Ailment = ({ f, restarts }) => f === 'put' && restarts === 1 && 'refuse';
const put = { client: 'c1', at: '100ms', f: 'put', key: 'a', value: 1 };
const scripted = { workload: { ...workload, script: [put] } };
const progress = { checks: [{ progress: { within: '3s' } }] };

describe('probes', () => {
  const twelveOperations = ', put a, get a'.repeat(6);

  test.each([
    ['none', 'get a, get a'],
    ['last', `get a, get a${twelveOperations}`],
    ['twice', `get a${twelveOperations}, get a${twelveOperations}`],
  ])('with probes: %s, the last operations are %s', async (probes, expected) => {
    const outcome = await runOf(healthy, { ...progress, ...scripted, readBack: 'restart', probes });
    expect([outcome.verdict, finalOperations(outcome).join(', ')]).toEqual(['passed', expected]);
  });

  test.each([
    ['passed', 1000, {}],
    ['failed', Number.POSITIVE_INFINITY, {}],
    ['inconclusive', 1000, { probes: 'none' }],
  ])(
    'a script whose last write is refused has the verdict %s if that lasts for %d ms, given %j',
    async (verdict, ms, keys) => {
      const outcome = await runOf((moment) => moment.upMs < ms && readOnly(moment), {
        ...progress,
        ...keys,
        faults: [crash],
        workload: { ...workload, script: [put, { ...put, at: '1500ms', value: 2 }] },
      });
      expect(outcome.verdict).toBe(verdict);
    },
  );

  test('most seeds keep the evidence until the final restart is over', async () => {
    const timings = [];
    for (let seed = 1; seed <= 16; seed += 1)
      timings.push(
        (await runOf(healthy, { ...progress, readBack: 'restart' }, String(seed))).record!.ending.probes,
      );
    expect(new Set(timings)).toEqual(new Set(['last', 'twice']));
    expect(timings.filter((timing) => timing === 'last').length).toBeGreaterThan(8);
  });

  test.each(['a', 'b'])('cover the key %s', async (stuck) => {
    const { violations } = await runOf((moment) => moment.key === stuck && readOnly(moment), {
      ...progress,
      readBack: 'restart',
    });
    expect(violations).toMatchObject([{ check: 'progress', about: { key: stuck } }]);
  });

  test('before the final restart find a stall that it would cure', async () => {
    const file = { ...progress, ...scripted, faults: [crash], readBack: 'restart' };
    expect((await runOf(readOnly, { ...file, probes: 'last' })).verdict).toBe('passed');
    expect((await runOf(readOnly, { ...file, probes: 'twice' })).verdict).toBe('failed');
  });

  test.each([
    [2900, 'passed'],
    [3900, 'failed'],
  ])('are repeated within the bound of 3 s: a refusal for %d ms has %s', async (ms, verdict) => {
    const slow: Ailment = (moment) => moment.upMs < ms && readOnly(moment);
    expect((await runOf(slow, { ...progress, readBack: 'restart' })).verdict).toBe(verdict);
  });

  test('try each kind of operation that clients have tried', async () => {
    const file = { ...progress, workload: { ...workload, deletes: 2 }, readBack: 'restart' };
    expect((await runOf(({ f, restarts }) => f === 'delete' && restarts > 0 && 'refuse', file)).verdict).toBe(
      'failed',
    );
  });

  test('try cas as well', async () => {
    const file = { ...progress, workload: { ...workload, cas: 2 }, readBack: 'restart' };
    const { violations } = await runOf(({ f, restarts }) => f === 'cas' && restarts > 0 && 'refuse', file);
    expect(violations[0]!.about.operations).toMatchObject([{ f: 'cas' }, { f: 'cas' }]);
  });

  test('must read back what they have written', async () => {
    const { violations } = await runOf((moment) => readOnly(moment) && 'ignore', {
      ...progress,
      readBack: 'restart',
    });
    expect(violations[0]!.message).toMatch(/a client wrote \d+ to "\w", but read \d+$/);
  });

  test.each([
    [[], 'failed'],
    [[{ 'bounded-staleness': { within: '10s' } }], 'passed'],
  ])('wait for their effect for as long as the checks %j allow', async (checks, verdict) => {
    const lagging: Ailment = (moment) => moment.upMs < 8000 && readOnly(moment) && 'ignore';
    const file = { ...scripted, checks: [...progress.checks, ...checks], readBack: 'restart' };
    expect((await runOf(lagging, file)).verdict).toBe(verdict);
  });

  test.each([
    ['nothing', 'failed'],
    ['deletes', 'passed'],
  ])('write a key that was deleted, which is not taken if %s are final: %s', async (final, verdict) => {
    const script = [put, { client: 'c1', at: '200ms', f: 'delete', key: 'a' }];
    const file = { ...progress, workload: { ...workload, script, final }, readBack: 'reads' };
    const ignoring: Ailment = ({ f, key, upMs }) => f === 'put' && key === 'a' && upMs > 200 && 'ignore';
    expect((await runOf(ignoring, file)).verdict).toBe(verdict);
  });

  test.each([
    ['the first key', ['a'], 'held'],
    ['the last key', ['b'], 'held'],
    ['the keys in use', ['a', 'b'], 'held'],
    ['all keys', [...'abcdefgh'], 'violated'],
  ])('may miss %s if the checks allow misses', async (_, keys, result) => {
    const checks = [...progress.checks, { 'bounded-staleness': { misses: true } }];
    const script = [put, { ...put, key: 'b', value: 2 }, { client: 'c1', at: '200ms', f: 'get', key: 'a' }];
    const missing: Ailment = ({ f, key, upMs }) =>
      f === 'get' && upMs > 500 && keys.includes(key) && 'forget';
    const outcome = await runOf(missing, { checks, workload: { ...workload, script }, readBack: 'reads' });
    expect(outcome.checks.progress!.is).toBe(result);
  });

  test('share one bound with the reads after the final restart', async () => {
    const staggered: Ailment = ({ f, restarts, upMs }) =>
      restarts > 0 && upMs < (f === 'get' ? 2500 : 5000) && 'refuse';
    expect((await runOf(staggered, { ...progress, readBack: 'restart' })).verdict).toBe('failed');
  });

  test('are judged by the checks of data like any other write', async () => {
    const ignoring: Ailment = (moment) => readOnly(moment) && 'ignore';
    const { violations } = await runOf(ignoring, {
      checks: ['linearizable', 'progress'],
      readBack: 'restart',
    });
    expect(violations.map(({ check }) => check)).toContain('linearizable');
  });

  test.each([
    [0, { verdict: 'failed' }],
    [5, { verdict: 'passed', unjudged: { 'overruled writes': 1 } }],
  ])(
    'must not be undone on another copy, according to convergence, with a clock that was wrong by %d s',
    (seconds, verdict) => {
      const read = (at: number) => operation('get', 'ok', at, undefined, { output: 1 });
      const history = [read(12), operation('put', 'ok', 14, undefined, { value: 2 }), read(15)];
      const stages = ['recovery', 'quiet', 'reads', 'probes'].map((name, at) => ({
        name,
        fromUs: (10 + at) * second,
      }));
      const run = { history, stages, clockErrorUs: seconds * second } as never;
      expect(convergenceOfRuns.judge(run, { settle: 0 })).toMatchObject(verdict);
    },
  );

  test.each([
    [100, 'failed'],
    [2000, 'passed'],
  ])('may be undone by their delete unless that has settled, which takes %d ms: %s', (settle, verdict) => {
    const read = (at: number) => operation('get', 'ok', at, undefined, { output: null });
    const writes = [operation('delete', 'ok', 13.5), operation('put', 'ok', 14, undefined, { value: 2 })];
    const stages = ['recovery', 'quiet', 'reads', 'probes'].map((name, at) => ({
      name,
      fromUs: (10 + at) * second,
    }));
    const run = { history: [read(12), ...writes, read(20)], stages } as never;
    expect(convergenceOfRuns.judge(run, { settle }).verdict).toBe(verdict);
  });

  test.each([
    ['declined-probe', 'failed'],
    ['nothing-to-probe', 'passed'],
  ])('of the workload %s have %s', async (type, verdict) => {
    expect((await runOf(healthy, { ...progress, workload: { ...workload, type } })).verdict).toBe(verdict);
  });

  test('are not needed to notice that reads which succeeded before the restart are refused after it', async () => {
    const file = { ...progress, workload: { ...workload, type: 'reads-once' }, readBack: 'restart' };
    expect((await runOf(({ restarts }) => restarts > 0 && 'refuse', file)).verdict).toBe('failed');
    expect((await runOf(({ restarts, upMs }) => restarts > 0 && upMs < 500 && 'refuse', file)).verdict).toBe(
      'passed',
    );
  });

  test('do not hide a loss from a check that relies on the last reads', async () => {
    const file = {
      checks: [{ 'writes-kept': { settle: '0s' } }, 'progress'],
      readBack: 'restart',
      probes: 'last',
    };
    expect((await runOf(({ f }) => f === 'put' && 'forget', file)).violations).toMatchObject([
      { check: 'writes-kept' },
    ]);
  });
});

describe('once the probes have succeeded', () => {
  const file = { ...progress, readBack: 'restart', probes: 'last' };
  const every = (odds: number, symptom: ReturnType<Ailment> = 'refuse', lastsMs = Infinity): Ailment => {
    let count = 0;
    return ({ restarts, upMs }) => restarts > 0 && upMs < lastsMs && ++count % odds === 0 && symptom;
  };

  test.each([2, 3, 10])('a system fails if it keeps refusing one operation in %d', async (odds) => {
    const { violations } = await runOf(every(odds), file);
    const [, unserved, all] = /^(\d+) of (\d+) operations .* were not served/.exec(violations[0]!.message)!;
    expect(Number(all) / Number(unserved)).toBeCloseTo(odds, -0.3);
  });

  test('it fails if one of them hangs', async () => {
    expect((await runOf(every(7, 'hang'), file)).checks.progress).toEqual({ is: 'violated' });
  });

  test('lost packets do not fail a system, and do not hide that it keeps refusing', async () => {
    const lossy = { ...file, network: { latency: '1ms', loss: '2%', transport: 'stream' } };
    expect([(await runOf(healthy, lossy)).verdict, (await runOf(every(10), lossy)).verdict]).toEqual([
      'passed',
      'failed',
    ]);
  });

  test('it may refuse what comes too soon after a write', async () => {
    let writtenMs = Number.NEGATIVE_INFINITY;
    const finishing: Ailment = ({ f, restarts, upMs }) => {
      if (restarts > 0 && upMs < writtenMs + 150) return 'refuse';
      if (restarts > 0 && f === 'put') writtenMs = upMs;
      return false;
    };
    expect((await runOf(finishing, file)).verdict).toBe('passed');
  });

  test('it passes if that ends within the bound', async () => {
    expect((await runOf(every(3, 'refuse', 2000), file)).verdict).toBe('passed');
  });

  test.each([
    [10, 'passed'],
    [3, 'failed'],
  ])('a share of 90%% allows for the refusal of one in %d: %s', async (odds, verdict) => {
    const outcome = await runOf(every(odds), {
      ...file,
      checks: [{ progress: { within: '3s', share: '90%' } }],
    });
    expect(outcome.verdict).toBe(verdict);
    if (verdict === 'passed')
      expect(outcome.checks.progress!.unjudged!['tolerated failures']).toBeGreaterThan(0);
  });

  test.each([
    ['keeps having outages', Number.POSITIVE_INFINITY, 'failed'],
    ['has a single outage', 90_000, 'passed'],
  ])('a system that %s, each shorter than the bound, has %s', async (_, untilMs, verdict) => {
    const flapping: Ailment = ({ upMs }) => upMs < untilMs && upMs % 90_000 > 35_000 && 'refuse';
    const calm = {
      checks: ['progress'],
      duration: '90s',
      workload: { ...workload, rate: 2 },
      probes: 'last',
    };
    expect((await runOf(flapping, calm)).verdict).toBe(verdict);
  });

  /** Every seed of a saved failure spreads its work. */
  const spread = { ...file, regression: 'progress', workload: { ...workload, cas: 2, deletes: 2 } };

  test.each([
    ['put', 2, /a client wrote \d+ to "\w", but kept reading/],
    ['delete', 1, /a client deleted "\w", but kept reading \d+/],
    ['cas', 1, /its cas from that value returned false/],
  ])('a system fails if it ignores a %s one time in %d', async (kind, odds, message) => {
    let count = 0;
    const { violations } = await runOf(({ f }) => f === kind && ++count % odds === 0 && 'ignore', spread);
    expect(violations[0]!.message).toMatch(message);
  });

  test('a write may be overruled by one that came shortly before it', async () => {
    const writtenMs = new Map<string, number>();
    const overruling: Ailment = ({ f, key, restarts, upMs }) => {
      if (restarts === 0 || f === 'get') return false;
      if (upMs < (writtenMs.get(key) ?? Number.NEGATIVE_INFINITY) + 1500) return 'ignore';
      writtenMs.set(key, upMs);
      return false;
    };
    expect((await runOf(overruling, spread)).verdict).toBe('passed');
  });

  test('a wrong clock gives a write more time to show, but does not exempt one that never does', async () => {
    const skewed = { ...file, clocks: { skew: '4s' } };
    const ignoringFor = (ms: number) =>
      runOf((moment) => moment.upMs < ms && readOnly(moment) && 'ignore', skewed);
    expect((await ignoringFor(7000)).checks.progress!.is).toBe('held');
    expect((await ignoringFor(Number.POSITIVE_INFINITY)).checks.progress!.is).toBe('violated');
  });

  test('the writes that are not verified because a clock was far off are counted', async () => {
    const unjudgedWith = async (skew: string) =>
      (await runOf(healthy, { ...file, clocks: { skew } })).checks.progress!.unjudged?.['overruled writes'];
    expect(await unjudgedWith('20m')).toBeGreaterThan(0);
    expect(await unjudgedWith('4s')).toBeUndefined();
  });

  test('some seeds, and every saved failure of progress, go on for long enough to see it die later', async () => {
    const dying: Ailment = ({ restarts, upMs }) => restarts > 0 && upMs > 20_000 && 'refuse';
    const verdicts = new Set<string>();
    for (let seed = 1; seed <= 12; seed += 1) verdicts.add((await runOf(dying, file, String(seed))).verdict);
    expect(verdicts).toEqual(new Set(['passed', 'failed']));
    for (const seed of ['1', '2', '3'])
      expect((await runOf(dying, { ...file, regression: 'progress' }, seed)).verdict).toBe('failed');
  });
});

test.each([
  ['recoverable', 'log', 'violated'],
  ['any', 'log', 'exempt'],
  ['any', false, 'violated'],
] as const)(
  'a disk fault only exempts a stall if any damage is allowed, and it has had an effect: %s, %s',
  async (damage, usual, result) => {
    const nemesis = { faults: ['disk'], every: '100ms', budget: { damage } };
    const ailment: Ailment = ({ upMs }) => (upMs > 2500 ? 'refuse' : usual);
    const { faults, checks } = await runOf(ailment, { ...progress, nemesis }, '1', { varied: [] });
    expect([faults.disk !== undefined, checks.progress!.is]).toEqual([usual === 'log', result]);
  },
);

describe('writes-kept', () => {
  const script = [put, { ...put, at: '3900ms', key: 'b', value: 2 }];
  const file = { checks: ['writes-kept'], workload: { ...workload, script } };

  test('has the final reads go on until every key has one that is late enough', async () => {
    const slow: Ailment = ({ f, key }) => f === 'get' && key === 'b' && 'forget';
    const checks = [{ 'writes-kept': { settle: '103ms' } }];
    expect((await runOf(slow, { ...file, checks, readBack: 'reads' })).verdict).toBe('failed');
  });

  test('counts the keys that nobody has read', async () => {
    const reading = [
      ...script.slice(0, 1),
      { ...put, key: 'b', value: 2 },
      { client: 'c1', at: '3s', f: 'get', key: 'a' },
    ];
    const { checks } = await runOf(healthy, { ...file, workload: { ...workload, script: reading } });
    expect(checks['writes-kept']).toMatchObject({ is: 'held', unjudged: { 'unread keys': 1 } });
  });
});

test.each([
  [2000, 'held'],
  [10_000, 'violated'],
])('a value that is stale for %d ms after the last write leaves fresh-at-rest %s', async (ms, result) => {
  const stale: Ailment = ({ f, upMs }) => f === 'get' && upMs > 4000 && upMs < 4000 + ms && 'forget';
  const { checks, violations } = await runOf(stale, {
    checks: ['fresh-at-rest'],
    ...scripted,
    readBack: 'reads',
  });
  expect(checks['fresh-at-rest']!.is).toBe(result);
  if (result === 'violated')
    expect(violations).toMatchObject([
      { message: expect.stringMatching(/at least 5\.\d+s/), cause: { severity: 'warning' } },
    ]);
});

test('a protocol of a user gets a minute to recover, like a program', async () => {
  const slow: Ailment = (moment) => moment.upMs < 50_000 && readOnly(moment);
  expect((await runOf(slow, { checks: ['progress'], readBack: 'restart' })).verdict).toBe('passed');
});

test('a check does not pass on time that the run has spent waiting for another', async () => {
  expect(resultsOf(await runOf(healthy, { checks: ['tight'] }))).toEqual(['violated']);
  expect(resultsOf(await runOf(healthy, { checks: ['tight', 'loose'] }))).toEqual(['undecided', 'held']);
});

describe('an early end', () => {
  test('still waits for an operation that hangs', async () => {
    const early = await shortRunOf(healthy, progress);
    const { durationUs, recoveryUs } = early.record!.phases;
    expect(recoveryUs).toBeLessThan(1_000_000);
    let count = 0;
    const late = await shortRunOf(() => ++count === early.operations.invoked && 'hang', progress);
    expect(late.record!.phases).toEqual({ durationUs, recoveryUs });
    expect(late.violations).toMatchObject([{ check: 'progress' }]);
  });

  test('still waits for the time limit of an invariant', async () => {
    expect((await shortRunOf(healthy, { checks: ['ticket-in-time'] })).verdict).toBe('failed');
  });
});

describe.each([{ convergence: { settle: '1s' } }, { 'fresh-at-rest': { settle: '5s' } }])(
  'after the final faults, %j',
  (check) => {
    test.each<[string, Ailment, string]>([
      ['notices that everything is lost', ({ f }) => f === 'put' && 'forget', 'failed'],
      [
        'notices that the last writes are lost',
        ({ f, upMs }) => f === 'put' && upMs > 2000 && 'forget',
        'failed',
      ],
      [
        'reads again until the data is back',
        ({ f, restarts, upMs }) => f === 'get' && restarts > 0 && upMs < 800 && 'forget',
        'passed',
      ],
    ])('%s', async (_, ailment, verdict) => {
      expect((await runOf(ailment, { checks: [check], readBack: 'power-failure' })).verdict).toBe(verdict);
    });
  },
);

test('copies may live in memory, unless the scenario asks for a restart of all servers', async () => {
  const endings = [];
  for (const seed of ['1', '2', '3', '4']) {
    const file = { checks: ['convergence'], nemesis: { faults: ['kill'], every: '1000s' } };
    const { verdict, record, checks } = await runOf(({ f }) => f === 'put' && 'forget', file, seed, {
      varied: [],
    });
    endings.push([record!.ending.readBack, verdict, checks.convergence!.unjudged]);
  }
  expect(endings).toContainEqual(['power-failure', 'passed', { 'volatile data': 1 }]);
});

test.each([
  ['linearizable', 'restart'],
  ['convergence', 'reads'],
  ['tight', 'reads'],
  ['ticket-expires', undefined],
])('a saved plan with the check %s turns the restart that its seed has drawn into %s', (check, expected) => {
  const parsing = parsed({ checks: [check] });
  expect(
    parsing.ok && withAskedReadBack({ ...parsing.scenario, readBack: 'restart' }, parsing.catalogue).readBack,
  ).toBe(expected);
});

describe('while the wall clock is behind', () => {
  const file = { faults: [stepBack], checks: ['ticket-expires', 'linearizable', 'progress'] };

  test('a late expiry is exempt, and skips no stage', async () => {
    expect(resultsOf(await runOf(healthy, file))).toEqual(['exempt', 'held', 'held']);
    const losing: Ailment = ({ f, isClockBehind }) => f === 'put' && isClockBehind && 'forget';
    const outcome = await runOf(losing, { ...file, readBack: 'restart' });
    expect(resultsOf(outcome)).toEqual(['exempt', 'violated', 'held']);
    expect(outcome.violations[0]!.cause!.severity).toBe('data');
  });

  test('a restart that brings back old values is not exempt', async () => {
    const losing: Ailment = ({ f, upMs }) => f === 'put' && upMs > 2000 && 'forget';
    expect(resultsOf(await runOf(losing, { ...file, checks: ['convergence'], readBack: 'restart' }))).toEqual(
      ['violated'],
    );
  });

  test('the probes meet the wrong clock, although it was corrected for another check', async () => {
    const stalling: Ailment = ({ f, isClockBehind }) => f === 'put' && isClockBehind && 'refuse';
    expect((await runOf(stalling, { ...file, ...scripted, readBack: 'reads' })).checks.progress).toEqual({
      is: 'violated',
    });
  });

  test.each<[string, Ailment, string]>([
    [
      'returns with the right time',
      ({ f, isClockBehind }) => f === 'get' && isClockBehind && 'forget',
      'exempt',
    ],
    ['is lost', ({ f, upMs }) => f === 'get' && upMs > 500 && 'forget', 'violated'],
  ])('data that %s', async (_, ailment, result) => {
    expect(resultsOf(await runOf(ailment, { ...file, checks: [{ convergence: { settle: '1s' } }] }))).toEqual(
      [result],
    );
  });
});

describe('a regression test', () => {
  const script = [put, { client: 'c1', at: '995ms', f: 'get', key: 'a' }];
  const kept = (check: string) => ({
    regression: check,
    checks: [check],
    recovery: '0s',
    faults: [{ ...crash, at: '300ms' }],
    workload: { ...workload, script },
  });

  test('does not pass if the fix has stopped the system from serving', async () => {
    const { reasons } = await runOf(
      ({ restarts }) => restarts > 0 && 'refuse',
      kept('linearizable'),
      '1+timing',
    );
    expect(reasons).toMatchObject([{ type: 'unanswered-probes' }]);
    expect((await runOf(healthy, kept('linearizable'), '1+timing')).verdict).toBe('passed');
  });

  test('of progress needs no operations after the faults, since it has the probes', async () => {
    expect((await runOf(readOnly, kept('progress'))).verdict).toBe('failed');
    expect((await runOf(healthy, kept('progress'))).verdict).toBe('passed');
  });
});

test.each([
  ['10ms', true],
  ['500ms', undefined],
])('a run says whether its faults were over before its first success: one at %s', async (at, expected) => {
  const { exercised } = await runOf(healthy, { checks: [], ...scripted, faults: [{ ...crash, at }] });
  expect(exercised!.hasOnlyEarlyFaults).toBe(expected);
});

test.each<[object, string]>([
  [{ checks: ['ticket-expires'], readBack: 'reads' }, 'no-effect'],
  [{ checks: ['available'], readBack: 'restart' }, 'no-effect'],
  [{ checks: ['writes-kept'], probes: 'last' }, 'no-effect'],
  [{ checks: ['after-restart'], readBack: 'none' }, 'no-effect'],
  [{ atLeast: { roles: ['nodes'] } }, 'unknown-name'],
])('%j is an error when loading', (file, code) => {
  expect(parsed(file)).toMatchObject({ ok: false, problems: [{ code }] });
});

test.each<[object, string]>([
  [{ timing: { class: 'live', due: ['reads'] } }, 'unknown class'],
  [{ timing: { class: 'liveness', due: [] } }, 'never due'],
  [{ timing: { class: 'liveness', due: ['read'] } }, 'unknown stage'],
  [{ timing: { class: 'liveness', due: ['reads'], timeoutMs: Infinity } }, 'finite'],
])('a check with %j is rejected', (more, words) => {
  expect(() =>
    createCatalogue({ checks: [{ name: 'own', about: '', kind: 'history', judge() {}, ...more } as never] }),
  ).toThrow(words);
});

test('the time for which TCP backs off after a partition does not count against the bound', async () => {
  const { checks, record } = await runOf(healthy, {
    duration: '14s',
    network: { latency: '1ms', transport: 'stream' },
    faults: [{ at: '500ms', partition: { groups: [['n1'], ['c1', 'c2']] } }],
    checks: [{ progress: { within: '1s' } }],
  });
  const waited = record!.history.filter(({ callUs, returnUs }) => callUs! < 1e6 && returnUs! > 20e6);
  expect([waited.length, checks.progress!.is]).toEqual([2, 'held']);
});

test.each([
  ['a bound that is only the default of built-in protocols', { within: '3s' }],
  ['the share of progress', { within: '3s', share: '90%' }],
])('a written scenario keeps %s', (_, options) => {
  const checks = [{ progress: options }];
  const parsing = parsed({ checks });
  expect(parsing.ok && writeScenario(parsing.scenario, parsing.catalogue).checks).toEqual(checks);
});
