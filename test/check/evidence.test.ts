import { describe, expect, test } from 'vitest';
import type { LinearizabilityEvidence } from '../../sim/check/evidence.ts';
import {
  casRegister,
  kv,
  linearizable,
  type Model,
  modelNamed,
  models,
  type Operation,
  register,
  type Violation,
} from '../../sim/check/index.ts';
import { hasLinearization, randomHistory, type Shape } from './brute-force.ts';
import { timeline } from './timeline.ts';
import { evidenceOf, violationOf } from './violations.ts';

type Found = Violation & { readonly evidence: LinearizabilityEvidence };

function violationIn(history: readonly Operation[], model: Model, coreSteps?: number): Found {
  const options = coreSteps === undefined ? {} : { coreSteps };
  const violation = violationOf(linearizable(history, model, options));
  return { ...violation, evidence: evidenceOf(violation, 'linearizability') };
}

describe('a violation has', () => {
  const history = timeline(`
c1: [put x 1] [put x 2]                            [put x 3]
c2:                     [get x -> 2]  [get x -> 1]
c3:  [put y 5]   [get y -> 5]   [get x -> 2]`);
  const core = [history[0], history[2], history[6]];

  test('the operations of a minimal core as its subject', () => {
    const { about, atUs, evidence } = violationIn(history, kv);
    expect(about).toEqual({ operations: core, key: 'x' });
    expect(atUs).toBe(49_000);
    expect(evidence).toMatchObject({
      model: 'kv',
      operations: 6,
      engine: 'zones',
      rule: 'stale-read',
      core: { size: 3, isMinimal: true, isVerified: true, others: 0 },
    });
  });
  test('the longest partial linearization, the state after each operation, and what cannot come next', () => {
    const { evidence } = violationIn(history, kv);
    expect(evidence.prefix).toMatchObject({ of: 'core', length: 2, state: 2 });
    expect(evidence.prefix.last.map(({ f }) => f)).toEqual(['put', 'put']);
    expect(evidence.prefix.states).toEqual([1, 2]);
    expect(evidence.next).toMatchObject([{ operation: { client: 'c2', output: 1 } }]);
  });
  test('one subject: of several wrong reads, the first', () => {
    const reads = timeline('c1: [put x 1] [put x 2] [get x -> 1] [get x -> 1] [get x -> 1]');
    const { about, atUs, evidence } = violationIn(reads, kv);
    expect(about.operations).toEqual(reads.slice(0, 3));
    expect(evidence.next.map(({ operation }) => operation)).toEqual([reads[2]]);
    expect(atUs).toBe(reads[2]?.returnUs);
  });
  test('the failed operation whose value was returned', () => {
    const reads = timeline('c1: [write 1] [write 2 !] [read -> 2]');
    const { about, evidence } = violationIn(reads, register);
    expect(about.operations).toEqual(reads.slice(1));
    expect(evidence).toMatchObject({ rule: 'read-of-unwritten', core: { size: 1 } });
  });
  test('only the two acquisitions, if a lock was acquired twice after many others', () => {
    const once = '[acquire] [release]';
    const lock = timeline(`c1: ${once} ${once} ${once} ${once} [acquire] [acquire]`);
    expect(violationIn(lock, modelNamed('mutex')).about.operations).toEqual(lock.slice(-2));
  });
  test('only a number of writes that do not help', () => {
    const { about, evidence } = violationIn(
      timeline('c1: [write 1] [write 2] [write 3] [read -> 9]'),
      register,
    );
    expect(about).toEqual({ operations: [expect.objectContaining({ output: 9 })] });
    expect(evidence.core).toMatchObject({ size: 1, others: 3 });
  });
  test('plain data', () => {
    const violation = violationIn(history, kv);
    expect(JSON.parse(JSON.stringify(violation))).toEqual(violation);
  });
});

describe('the core has no linearization by brute force', () => {
  const shape: Shape = {
    operations: 30,
    processes: 4,
    values: 3,
    functions: ['read', 'write', 'cas'],
    unknownOneIn: 8,
    wrongOneIn: 12,
  };
  test('if no other write could help', () => {
    let compared = 0;
    for (let seed = 0; seed < 400; seed++) {
      const history = randomHistory(seed, shape);
      if (linearizable(history, casRegister).verdict !== 'failed') continue;
      const { about, evidence } = violationIn(history, casRegister);
      const { operations = [] } = about;
      const { size, isMinimal, others, cut } = evidence.core;
      expect(isMinimal).toBe(true);
      expect(operations).toHaveLength(size);
      if (size > 6 || others > 0 || cut !== undefined) continue;
      compared++;
      expect(hasLinearization(operations)).toBe(false);
    }
    expect(compared).toBeGreaterThan(10);
  });
  test('if an engine found it', () => {
    let compared = 0;
    for (let seed = 0; seed < 60; seed++) {
      const history = randomHistory(seed, {
        ...shape,
        operations: 60,
        functions: ['get', 'put'],
        unknownOneIn: 0,
        wrongOneIn: 20,
        isDistinct: true,
      });
      if (linearizable(history, kv).verdict !== 'failed') continue;
      const { about, evidence } = violationIn(history, kv);
      expect(evidence).toMatchObject({ engine: 'zones', core: { isVerified: true, isMinimal: true } });
      expect(evidence.rule).toMatch(/^[a-z-]{4,}$/);
      expect(evidence.core.size).toBeLessThanOrEqual(6);
      expect(hasLinearization(about.operations ?? [])).toBe(false);
      compared++;
    }
    expect(compared).toBeGreaterThan(20);
  });
  test('without the past of an overwrite, in a long history', () => {
    const reads = { ...shape, functions: ['read', 'write'], unknownOneIn: 0 };
    const history = randomHistory(4, { ...reads, operations: 4000, wrongOneIn: 1000 });
    const { about, evidence } = violationIn(history, register);
    expect(about.operations?.[0]?.f).toBe('write');
    expect(evidence.core.size).toBeLessThanOrEqual(6);
    expect(evidence.core.isMinimal).toBe(true);
  });
});

test('without a budget for the core, the operations that an engine found are not verified', () => {
  const history = timeline('c1: [put x 1] [put x 2] [get x -> 1]');
  const { about, evidence } = violationIn(history, kv, 0);
  expect(about.operations).toContain(history[2]);
  expect(evidence).toMatchObject({ engine: 'zones', core: { isVerified: false, isMinimal: false } });
});

describe('the verdict is inconclusive', () => {
  /** No engine knows this model, so the search has to decide. */
  const custom: Model = { ...register, name: 'own register' };
  const crowded = randomHistory(1, {
    operations: 400,
    processes: 25,
    values: 3,
    functions: ['read', 'write'],
    unknownOneIn: 0,
    wrongOneIn: 0,
    isDistinct: true,
  });
  test('if the steps run out', () => {
    const verdict = linearizable(crowded, custom, { budget: { steps: 1000 } });
    expect(verdict).toMatchObject({ verdict: 'inconclusive', budget: 'steps', operations: 400, keys: 1 });
    expect(verdict.steps).toBeLessThan(1100);
  });
  test('if the memory runs out', () => {
    const verdict = linearizable(crowded, custom, { budget: { words: 400 } });
    expect(verdict).toMatchObject({ verdict: 'inconclusive', budget: 'memory' });
  });
  test('each time, if it is once', () => {
    const verdict = linearizable(crowded, custom, { budget: { steps: 50_000 } });
    expect(linearizable(crowded, custom, { budget: { steps: 50_000 } })).toEqual(verdict);
  });
  test('unless another key is failed', () => {
    const both = [
      ...crowded.map((operation) => ({ ...operation, key: 'x' })),
      ...timeline('c1: [read y -> 1]'),
    ];
    const verdict = linearizable(both, custom, { budget: { steps: 1000 } });
    expect(violationOf(verdict).about.key).toBe('y');
  });
  test('unless a violation was found before the time ran out', () => {
    const both = [
      ...crowded.map((operation) => ({ ...operation, key: 'x' })),
      ...timeline('c1: [read y -> 1]'),
    ];
    const found: number[] = [];
    const verdict = linearizable(both, custom, {
      watch(_, violations) {
        found.push(violations);
        return found.length < 3;
      },
    });
    expect(violationOf(verdict).about.key).toBe('y');
    expect(found.length).toBeLessThan(6);
  });
  test('if no operation succeeded', () => {
    expect(linearizable([], register)).toMatchObject({ verdict: 'inconclusive', engines: [] });
    const verdict = linearizable(timeline('c1: [write 1 ?]\nc2: [write 1 !]'), register);
    expect(verdict.verdict).toBe('inconclusive');
    expect(verdict).not.toHaveProperty('budget');
  });
  test('if the watcher stops it', () => {
    const keys = Array.from({ length: 3 }, (_, at) => `k${at}`);
    const history = keys.flatMap((key) => crowded.map((operation) => ({ ...operation, key })));
    const calls: number[] = [];
    const many = Array.from({ length: 50 }, () => history).flat();
    const watched = many.map((operation, at) => ({ ...operation, key: `k${Math.floor(at / 400)}` }));
    const verdict = linearizable(watched, register, {
      watch(judged) {
        calls.push(judged);
        return false;
      },
    });
    expect(verdict).toMatchObject({ verdict: 'inconclusive', budget: 'time' });
    expect(calls).toEqual([20_000, 20_000]);
  });
});

describe('histories are refused', () => {
  const [operation] = timeline('c1: [write 1]') as [Operation];
  const mistakes: [string, Model, Partial<Operation>][] = [
    ['an unknown function', register, { f: 'push' }],
    ['a missing argument', casRegister, { f: 'cas', value: 1 }],
    ['a return before the call', register, { return: 1 }],
    ['a successful operation that never returned', register, { return: null }],
    ['a call that is not a number', register, { call: Number.NaN }],
    ['an infinite return', register, { return: Number.POSITIVE_INFINITY }],
  ];
  test.each(mistakes)('%s', (_, model, change) => {
    expect(() => linearizable([operation, { ...operation, ...change }], model)).toThrow(
      expect.objectContaining({ name: 'HistoryError', at: 1 }),
    );
  });
  test('a model that does not exist', () => {
    expect([...models.keys()].map(modelNamed)).toEqual([...models.values()]);
    expect(() => modelNamed('regsiter')).toThrow(RangeError);
  });
});
