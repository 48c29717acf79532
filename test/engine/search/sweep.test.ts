import { describe, expect, test } from 'vitest';
import { lockContract } from '../../../protocols/contracts/index.ts';
import type { Outcome } from '../../../sim/engine/run/outcome.ts';
import { createCatalogue } from '../../../sim/engine/scenario/catalogue/catalogue.ts';
import type { AtLeast, Expectation } from '../../../sim/engine/scenario/index.ts';
import type { Scenario } from '../../../sim/engine/scenario/scenario.ts';
import { endsSweep } from '../../../sim/engine/search/batches.ts';
import { judgeSweep } from '../../../sim/engine/search/sweep.ts';
import type { SweepReason } from '../../../sim/engine/search/sweep-result.ts';
import type { RunReason } from '../../../sim/engine/verdict/reason.ts';
import type { NemesisSpec } from '../../../sim/engine/world/spec.ts';
import { scenarioOf } from '../run/fixture.ts';
import { broken, outcome } from './outcomes.ts';

const expecting = (expect: Expectation, atLeast: Partial<AtLeast> = {}) =>
  scenarioOf({
    change: (scenario) => ({ ...scenario, expect, atLeast: { ...scenario.atLeast, ...atLeast } }),
  });

const scenario = expecting({ verdict: 'passed' });

const judged = (swept: Scenario, ...rest: [readonly Outcome[], Parameters<typeof judgeSweep>[2]?]) =>
  judgeSweep({ scenario: swept, catalogue: createCatalogue() }, ...rest);

const held = (count: number, change: Partial<Outcome> = {}) =>
  Array.from({ length: count }, (_, index) => outcome(index + 1, change));

const unknown = (seed: number) =>
  outcome(seed, { verdict: 'inconclusive', reasons: [{ type: 'no-operations' }] });

test('one aborted run makes a sweep inconclusive, and is never expected', () => {
  const reasons = [{ type: 'aborted', cause: 'error', text: 'TypeError: no' }] as const;
  const lost = outcome(100, { verdict: 'inconclusive', isAborted: true, reasons });
  const first = { seed: '100', reasons };
  const reason = { type: 'aborted-seeds', inconclusive: 1, seeds: 100, first };
  expect(judged(scenario, [...held(99), lost])).toMatchObject({
    verdict: 'inconclusive',
    expected: false,
    reasons: [reason],
  });
  const known = expecting({ verdict: 'failed' });
  const swept = judged(known, [...held(98), broken(99, 'linearizable'), lost]);
  expect(swept).toMatchObject({ verdict: 'failed', expected: false, reasons: [reason] });
});

test('runs that end at an accepted finding must still show enough', () => {
  const idle = { invoked: 3, ok: 0, fail: 0, info: 3, overlapping: 0 };
  const ended = [1, 2, 3].map((seed) => broken(seed, 'one-leader'));
  expect(judged(scenario, ended, { areTolerated: true }).verdict).toBe('passed');
  const early = ended.map((run) => ({ ...run, operations: idle }));
  const { verdict, reasons } = judged(scenario, early, { areTolerated: true });
  expect([verdict, ...reasons.slice(0, 2)]).toMatchObject([
    'inconclusive',
    { type: 'ended-at-finding', findings: ['one-leader'], ended: 3, seeds: 3 },
    { type: 'too-few', of: 'operations' },
  ]);
});

test('what a plug-in finds untested keeps a whole sweep from passing, even if no operations are required', () => {
  const reason = { type: 'strict/untested' } as const;
  const searched = {
    scenario: expecting({ verdict: 'passed' }, { operations: 0 }),
    catalogue: { ...createCatalogue(), plugins: [{ name: 'strict', untested: () => [reason] }] },
  };
  expect(judgeSweep(searched, held(2))).toMatchObject({ verdict: 'inconclusive', reasons: [reason] });
  expect(judgeSweep(searched, held(2), { isPart: true }).verdict).toBe('passed');
  expect(judgeSweep(searched, [broken(1, 'linearizable')])).toMatchObject({ verdict: 'failed', reasons: [] });
});

test('a part of a sweep need not show what all parts together must', () => {
  const known = expecting({ verdict: 'failed', by: 'linearizable' });
  const never = held(30, {
    sometimes: { 'leader-replaced': false },
    operations: { ...held(1)[0]!.operations, ok: 0 },
  });
  expect(judged(known, never, { isPart: true })).toMatchObject({
    verdict: 'passed',
    expected: true,
    reasons: [],
  });
  expect(judged(scenario, [], { isPart: true })).toMatchObject({ verdict: 'passed', expected: true });
  expect(judged(scenario, [broken(1, 'x')], { isPart: true })).toMatchObject({
    verdict: 'failed',
    expected: false,
  });
  expect(judged(known, [broken(1, 'x')], { isPart: true })).toMatchObject({
    verdict: 'failed',
    expected: false,
  });
});

test('a sweep has passed if all runs have', () => {
  expect(judged(scenario, held(10))).toMatchObject({ verdict: 'passed', expected: true, reasons: [] });
});

test('a sweep has failed if a single run has', () => {
  const swept = judged(scenario, [...held(98), unknown(99), broken(100, 'linearizable')]);
  expect(swept).toMatchObject({ verdict: 'failed', expected: false });
});

describe('a sweep is inconclusive', () => {
  test('without seeds', () => {
    const swept = judged(scenario, []);
    expect(swept).toMatchObject({
      verdict: 'inconclusive',
      expected: false,
      reasons: [{ type: 'no-seeds' }],
    });
  });

  test.each([
    ['a tenth', [], 18, 2],
    ['half', [{ path: 'duration' }], 10, 10],
  ])(
    'if a check had too little to judge in more than %s of the runs: %j varies',
    (_, varied, passed, sparse) => {
      const reasons = [{ type: 'check', check: 'linearizable', text: 'nothing was read' }] as const;
      const withSparse = (count: number) =>
        judged({ ...scenario, varied }, [
          ...held(passed),
          ...held(count, { verdict: 'inconclusive', reasons }),
        ]);
      expect(withSparse(sparse).verdict).toBe('passed');
      expect(withSparse(sparse + 1).reasons).toEqual([
        { type: 'inconclusive-seeds', inconclusive: sparse + 1, seeds: 21, first: { seed: '1', reasons } },
      ]);
    },
  );

  test.each<[string, RunReason]>([
    ['its checker gave up', { type: 'check', check: 'linearizable', text: 'gave up', budget: 'steps' }],
    [
      'its checker did not understand it',
      { type: 'check', check: 'x', text: 'no cas', mayHideViolation: true },
    ],
    ['an invariant could not be evaluated', { type: 'check', check: 'x', text: 'no table', path: ['x'] }],
    ['it had too many events', { type: 'limit', limit: 'events', value: 1000, atUs: 0 }],
  ])('if one run of a thousand could hide a violation, because %s', (_, reason) => {
    const unjudged = outcome(1000, { verdict: 'inconclusive', reasons: [reason] });
    expect(judged(scenario, [unknown(1), ...held(998), unjudged])).toMatchObject({
      verdict: 'inconclusive',
      reasons: [{ type: 'inconclusive-seeds', first: { seed: '1000', reasons: [reason] } }],
    });
  });

  test('if less than a tenth of the runs do enough, when seeds draw settings', () => {
    const drawing = {
      ...expecting({ verdict: 'passed' }, { operations: 100 }),
      varied: [{ path: 'disk.sync' }],
    };
    const busy = { operations: { invoked: 100, ok: 100, fail: 0, info: 0, overlapping: 50 } };
    expect(judged(drawing, [...held(18), ...held(2, busy)]).verdict).toBe('passed');
    expect(judged(drawing, [...held(19), ...held(1, busy)]).verdict).toBe('inconclusive');
  });

  test('if every run was uneventful, but not if only many were', () => {
    const uneventful = Array.from({ length: 9 }, (_, index) => unknown(index + 1));
    expect(judged(scenario, [...uneventful, ...held(11)])).toMatchObject({ verdict: 'passed', reasons: [] });
    const first = { seed: '1', reasons: [{ type: 'no-operations' }] };
    expect(judged(scenario, uneventful).reasons).toEqual([
      { type: 'inconclusive-seeds', inconclusive: 9, seeds: 9, first },
    ]);
  });

  test('if a message went to a machine that does not exist, or had a handler in no run and something does not work', () => {
    const message = { why: 'no-handler', kind: 'sync', from: 'n1', to: 'n2' } as const;
    const reasonsOf = (...changes: Partial<Outcome>[]) =>
      judged(
        scenario,
        changes.map((change) => outcome(1, change)),
      ).reasons.map(({ type }) => type);
    const exercised = { kinds: { put: { ended: 9, afterFaults: 3, succeeded: 0, succeededAfterFaults: 0 } } };
    expect(reasonsOf({ undelivered: [message] })).toEqual([]);
    expect(reasonsOf({ undelivered: [{ ...message, isCall: true }] })).toEqual(['undelivered']);
    expect(reasonsOf({ undelivered: [message], exercised })).toEqual(['undelivered']);
    expect(reasonsOf({ undelivered: [message], exercised }, { handled: ['sync'] })).toEqual([
      'never-succeeded',
    ]);
    expect(reasonsOf({ undelivered: [{ ...message, why: 'no-machine' }] })).toEqual(['undelivered']);
  });

  test.each<[Partial<AtLeast>, Partial<SweepReason>]>([
    [{ operations: 11 }, { of: 'operations', median: 10, required: 11 }],
    [{ overlapping: [41, 100] }, { of: 'overlapping', median: 0.4, required: 0.41 }],
    [{ faults: 4 }, { of: 'faults', median: 3, required: 4 }],
  ])('if the median is below what the scenario requires: %j', (atLeast, reason) => {
    const swept = judged(expecting({ verdict: 'passed' }, atLeast), held(3));
    expect(swept).toMatchObject({ verdict: 'inconclusive', reasons: [{ type: 'too-few', ...reason }] });
  });

  test('but not if one of a few runs has done enough', () => {
    const demanding = expecting({ verdict: 'passed' }, { faults: 4 });
    const busy = outcome(99, { faults: { kill: 4 } });
    expect(judged(demanding, [...held(3), unknown(4), busy]).verdict).toBe('passed');
    expect(judged(demanding, [...held(19), busy]).verdict).toBe('inconclusive');
    const gaveUp = outcome(4, {
      verdict: 'inconclusive',
      reasons: [{ type: 'check', check: 'x', text: '', budget: 'steps' }],
    });
    expect(judged(demanding, [gaveUp, busy]).verdict).toBe('inconclusive');
  });

  test('if a kind of operation succeeded in no run, or in none after the faults, unless the scenario is exempt', () => {
    const withPuts = (seed: number, succeeded: number, succeededAfterFaults: number) =>
      outcome(seed, {
        exercised: { kinds: { put: { ended: 9, afterFaults: 3, succeeded, succeededAfterFaults } } },
      });
    const [never, early, always] = [withPuts(1, 0, 0), withPuts(2, 5, 0), withPuts(3, 5, 1)];
    const reason = { type: 'never-succeeded', f: 'put' };
    expect(judged(scenario, [never]).reasons).toEqual([{ ...reason, attempts: 9, isAfterFaults: false }]);
    expect(judged(scenario, [never, early]).reasons).toEqual([
      { ...reason, attempts: 6, isAfterFaults: true },
    ]);
    expect(judged(scenario, [never, early, always]).verdict).toBe('passed');
    const exempt = [
      { ...scenario, regression: 'progress' },
      { ...scenario, workload: { ...scenario.workload, script: [] } },
      expecting({ verdict: 'passed' }, { operations: 0 }),
    ];
    expect(exempt.map((entry) => judged(entry, [never]).verdict)).toEqual(['passed', 'passed', 'passed']);
  });

  test('but not if the median is exactly what the scenario requires', () => {
    const atLeast = { operations: 10, overlapping: [40, 100], faults: 3 } as const;
    const swept = judged(expecting({ verdict: 'passed' }, atLeast), held(3));
    expect(swept).toMatchObject({ verdict: 'passed', reasons: [] });
  });

  test('if none of its random faults had an effect, but not if only one kind had none', () => {
    const kinds = ['kill', 'clock'] as const;
    const nemesis = { faults: kinds.map((kind) => ({ kind, weight: 1 })) } as unknown as NemesisSpec;
    const changed = { ...scenario, nemesis };
    const idle = held(5, { faults: {} });
    expect(judged(changed, idle).reasons).toEqual([{ type: 'idle-nemesis', kinds, seeds: 5 }]);
    expect(judged(changed, held(20)).verdict).toBe('passed');
    expect(judged(changed, idle.slice(0, 1)).verdict).toBe('passed');
    expect(judged({ ...changed, without: kinds }, idle).verdict).toBe('passed');
  });

  test('if a sometimes assertion was true in none of at least 20 seeds', () => {
    const never = { sometimes: { 'leader-replaced': false } };
    expect(judged(scenario, held(19, never))).toMatchObject({ verdict: 'passed' });
    expect(judged(scenario, held(20, never))).toMatchObject({
      verdict: 'inconclusive',
      reasons: [{ type: 'never-true', check: 'leader-replaced', seeds: 20 }],
      sometimes: { 'leader-replaced': 0 },
    });
    const once = [...held(19, never), outcome(20, { sometimes: { 'leader-replaced': true } })];
    expect(judged(scenario, once)).toMatchObject({
      verdict: 'passed',
      sometimes: { 'leader-replaced': 1 },
    });
  });
});

describe('a scenario that expects a violation', () => {
  const knownBad = expecting({ verdict: 'failed', by: 'election-safety' });
  const notBroken = { type: 'not-failed', expected: 'election-safety' };

  test('is satisfied by one failed run', () => {
    const swept = judged(knownBad, [...held(9), broken(10, 'election-safety')]);
    expect(swept).toMatchObject({ verdict: 'failed', expected: true, reasons: [] });
  });

  test('allows other violations after the expected one', () => {
    const swept = judged(knownBad, [broken(1, 'election-safety', 'linearizable')]);
    expect(swept.expected).toBe(true);
  });

  test('does not allow another violation first, in any seed', () => {
    const other = broken(2, 'linearizable', 'election-safety');
    const swept = judged(knownBad, [broken(1, 'election-safety'), other]);
    expect(swept).toMatchObject({ verdict: 'failed', expected: false });
    expect(swept.reasons).toEqual([
      { type: 'other-check', seed: '2', check: 'linearizable', expected: 'election-safety' },
    ]);
  });

  test('is not satisfied by a sweep that passed', () => {
    const swept = judged(knownBad, held(5));
    expect(swept).toMatchObject({ verdict: 'passed', expected: false, reasons: [notBroken] });
  });

  test('is not satisfied by an inconclusive sweep', () => {
    const swept = judged(knownBad, [unknown(1)]);
    expect(swept).toMatchObject({ verdict: 'inconclusive', expected: false });
    expect(swept.reasons).toMatchObject([{ type: 'inconclusive-seeds' }, notBroken]);
  });

  test('accepts any check if it names none', () => {
    const any = expecting({ verdict: 'failed' });
    expect(judged(any, [broken(1, 'linearizable')])).toMatchObject({ expected: true, reasons: [] });
    expect(judged(any, held(1)).reasons).toEqual([{ type: 'not-failed' }]);
  });
});

describe('medians', () => {
  test('are the lower median of an even number of runs', () => {
    const swept = judged(
      scenario,
      [40, 10, 30, 20].map((events, index) => outcome(index + 1, { events })),
    );
    expect(swept.medians).toEqual({
      operations: 10,
      overlapping: 0.4,
      faults: 3,
      events: 20,
      virtualUs: 1_000_000,
    });
  });

  test('ignore failed operations in the proportion of overlapping ones', () => {
    const idle = { invoked: 3, ok: 0, fail: 3, info: 0, overlapping: 0 };
    expect(judged(scenario, [outcome(1, { operations: idle })]).medians.overlapping).toBe(0);
  });
});

test('a busy run may lack a fact that other runs report, unless that keeps a violation from being judged', () => {
  const { accepted } = lockContract.facts;
  const lack = { type: 'missing-facts', check: 'fencing', facts: [accepted], isCertain: true } as const;
  const verdictWith = (reason: RunReason, reportedFacts: string[]) =>
    judged(scenario, [
      outcome(0, { verdict: 'inconclusive', reasons: [reason] }),
      ...held(30, { reportedFacts }),
    ]).verdict;
  expect(verdictWith(lack, [accepted.id])).toBe('passed');
  expect(verdictWith(lack, [])).toBe('inconclusive');
  expect(verdictWith({ ...lack, hasSuspicion: true }, [accepted.id])).toBe('inconclusive');
  expect(endsSweep(scenario, { bail: true }, outcome(0, { verdict: 'inconclusive', reasons: [lack] }))).toBe(
    false,
  );
});

describe('a pass needs evidence', () => {
  const reasonsOf = (outcomes: Outcome[], change: Partial<Scenario> = {}, facts = {}) =>
    judged({ ...scenario, ...change }, outcomes, facts).reasons.map(({ type }) => type);
  const injected = (more: object) => ({ faults: { kill: 1 }, exercised: { kinds: {}, ...more } });

  test('a fault must have met a system that was working', () => {
    const early = held(3, injected({ hasOnlyEarlyFaults: true }));
    expect(reasonsOf([...early, outcome(4, { faults: {} })])).toEqual(['early-faults']);
    expect(reasonsOf([...early, outcome(4, injected({}))])).toEqual([]);
  });

  test('each role must have taken part, unless the scenario lists those that must', () => {
    const idle = held(3, injected({ idleRoles: ['cache'] }));
    const nodes = { cache: 1, store: 1 };
    expect(reasonsOf(idle, { nodes })).toEqual(['idle-roles']);
    expect(reasonsOf([...idle, outcome(4)], { nodes })).toEqual([]);
    expect(reasonsOf(idle, { nodes, atLeast: { ...scenario.atLeast, roles: ['store'] } })).toEqual([]);
  });

  const why = { type: 'check', check: 'progress', text: 'it may be stuck', mayHideViolation: true } as const;
  const holding = held(40, { checks: { progress: { is: 'held', judged: 1, unit: 'operation' } } });
  const stuck = { checks: { progress: { is: 'undecided', why } } } as const;

  test('no seed answers for one that may have been stuck, nor does an accepted finding of that seed', () => {
    expect(
      reasonsOf([...holding, outcome(41, { ...stuck, verdict: 'inconclusive', reasons: [why] })]),
    ).toEqual(['inconclusive-seeds']);
    expect(reasonsOf([...holding, { ...broken(41, 'other'), ...stuck }], {}, { areTolerated: true })).toEqual(
      ['inconclusive-seeds'],
    );
  });

  test('a check must have been decided in some run', () => {
    const checks = { progress: { is: 'undecided', why: { type: 'not-judged', check: 'progress' } } } as const;
    const ended = [1, 2].map((seed) => ({ ...broken(seed, 'other'), checks }));
    expect(reasonsOf(ended, {}, { areTolerated: true })).toEqual(['ended-at-finding', 'never-decided']);
    expect(reasonsOf([...ended, ...holding], {}, { areTolerated: true })).toEqual([]);
  });
});
