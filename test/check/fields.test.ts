import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { fieldChecks } from '../../scenarios/general/fields.ts';
import { converges, type FinalInvariant } from '../../sim/check/index.ts';
import { alwaysNamed, endOf, hostsIn, type Shown, violationsIn } from './watched.ts';

const declared = (name: string, fields: string) => alwaysNamed(fieldChecks, name, { fields });
const converging = (fields: string): FinalInvariant => ({
  name: 'converges',
  about: '',
  kind: 'finally',
  start: () => converges('converges', fields),
});

describe('paths', () => {
  test.each([
    ['term', (term: number) => ({ term }), 'term'],
    ['*.promised', (promised: number) => ({ a: { promised: 9 }, b: { promised } }), 'b.promised'],
    [
      'slots.*.promised',
      (promised: number) => ({ slots: new Map([['a', { promised }]]) }),
      'slots.a.promised',
    ],
    ['slots.7', (value: number) => ({ slots: new Map([[7, value]]) }), 'slots.7'],
    ['log.*.term', (term: number) => ({ log: [{ term: 1 }, { term }] }), 'log.1.term'],
    ['log.length', (length: number) => ({ log: new Array(length).fill(0) }), 'log.length'],
    ['seen.size', (size: number) => ({ seen: new Set(new Array(size).keys()) }), 'seen.size'],
    ['other, ballot', (round: number) => ({ other: 1, ballot: [round, `n${9 - round}`] }), 'ballot'],
    ['big', (value: number) => ({ big: BigInt(value) }), 'big'],
  ])('%s', (fields, stateWith, path) => {
    const invariant = declared('never-decreases', fields);
    expect(violationsIn(invariant, ['n1', stateWith(2)], ['n1', stateWith(3)])).toEqual([]);
    expect(violationsIn(invariant, ['n1', stateWith(3)], ['n1', stateWith(2)])).toMatchObject([
      {
        check: 'never-decreases',
        message: expect.stringContaining(path),
        about: { sinceUs: [0, 1_000_000] },
      },
    ]);
  });

  test('a value that is changed in place is noticed', () => {
    const state = { log: [{ keys: new Set([1]), bytes: new Uint8Array(1) }] };
    const watcher = declared('agrees', 'log.*').start();
    const observe = () => watcher.observe({ seq: 0, atUs: 0, host: 'n1', incarnation: 1, up: true, state });
    expect([observe(), observe()]).toEqual([undefined, undefined]);
    state.log[0]!.keys.add(2);
    expect(observe()).toMatchObject({ check: 'agrees' });
  });

  test.each([
    ['trem', { term: 1 }, /trem.*term/],
    ['slots.*.promise', { slots: { a: { promised: 1 } } }, /slots\.\*.*"promise".*promised/],
    ['term.*', { term: 1 }, /term has no fields/],
    ['leader per trem', { leader: 1, term: 1 }, /"trem".*term/],
    ['role', { role: 'leader' }, /role must be a number/],
    ['term', undefined, /host\.expose/],
  ])('%s is a mistake', (fields, state, words) => {
    const watcher = declared('never-decreases', fields).start();
    watcher.observe({
      seq: 0,
      atUs: 0,
      host: 'n2',
      incarnation: 1,
      up: true,
      state: state && 'slots' in state ? { slots: {} } : state,
    });
    watcher.observe({ seq: 0, atUs: 0, host: 'n1', incarnation: 1, up: true, state });
    expect(watcher.problem?.()).toMatch(words);
  });

  test('an empty map is no mistake, but some run must fill it', () => {
    const watcher = declared('never-decreases', 'slots.*.promised').start();
    watcher.observe({ seq: 0, atUs: 0, host: 'n1', incarnation: 1, up: true, state: { slots: {} } });
    expect(watcher.problem?.()).toBeUndefined();
    expect(watcher.coverage?.()).toEqual([[expect.stringContaining('slots.*.promised'), false]]);
  });
});

test('with per, only values for the same other field are compared', () => {
  const invariant = declared('agrees', 'leader per term');
  const knows = (term: number, leader: string | null) => ({ term, leader });
  expect(hostsIn(invariant, ['n1', knows(1, 'n1')], ['n2', knows(1, null)], ['n2', knows(2, 'n2')])).toEqual(
    [],
  );
  expect(hostsIn(invariant, ['n1', knows(1, 'n1')], ['n2', knows(1, 'n2')])).toEqual([['n1', 'n2']]);
});

test('machines that are down or have other fields need not converge', () => {
  const shown: Shown[] = [
    ['n1', { copy: { a: 1 } }],
    ['c1', { other: 1 }],
    ['n2', { copy: {} }],
  ];
  expect(endOf(converging('copy.*'), ...shown)).toEqual(['n1', 'n2']);
  expect(endOf(converging('copy.*'), ...shown, ['n2', 'down'])).toBe('passed');
  expect(endOf(converging('cpoy.*'), ...shown)).toBe('inconclusive');
});

describe('against a comparison of all pairs of values', () => {
  const value = fc.constantFrom(0, 1, 2, null);
  const step = fc.record({
    host: fc.constantFrom('n1', 'n2'),
    restarts: fc.boolean(),
    map: fc.record({ a: value, b: value }, { requiredKeys: [] }),
  });
  const steps = fc.array(step, { minLength: 1, maxLength: 5 }).map((all) =>
    all.map((entry, at) => ({
      ...entry,
      at,
      life: all.slice(0, at + 1).filter(({ host, restarts }) => host === entry.host && restarts).length,
    })),
  );
  type Step = (typeof steps extends fc.Arbitrary<infer All extends unknown[]> ? All : never)[number];
  const keys = ['a', 'b'] as const;
  const shownBy = (all: readonly Step[]) =>
    all.map(({ host, map, at, life }): Shown => [host, { map }, at, life]);
  const holds = (property: (all: Step[]) => void) =>
    fc.assert(fc.property(steps, property), { seed: 1, numRuns: 500 });

  test.each<[string, (earlier: Step, later: Step, before: number, after: number) => boolean]>([
    ['never-decreases', (earlier, later, before, after) => earlier.host === later.host && after < before],
    [
      'never-decreases-while-up',
      (earlier, later, before, after) =>
        earlier.host === later.host && earlier.life === later.life && after < before,
    ],
    ['agrees', (_, __, before, after) => after !== before],
  ])('%s', async (name, isWrong) => {
    await holds((all) => {
      const pairs = all.flatMap((earlier) =>
        all.slice(earlier.at + 1).map((later) => [earlier, later] as const),
      );
      const isViolated = pairs.some(([earlier, later]) =>
        keys.some((key) => {
          const [before, after] = [earlier.map[key], later.map[key]];
          return (
            typeof before === 'number' && typeof after === 'number' && isWrong(earlier, later, before, after)
          );
        }),
      );
      expect(violationsIn(declared(name, 'map.*'), ...shownBy(all)).length > 0).toBe(isViolated);
    });
  });

  test('converges', async () => {
    await holds((all) => {
      const [left, right] = ['n1', 'n2'].map((id) => all.findLast(({ host }) => host === id)?.map);
      const differ = Boolean(
        left && right && keys.some((key) => (left[key] ?? null) !== (right[key] ?? null)),
      );
      expect(endOf(converging('map.*'), ...shownBy(all)) !== 'passed').toBe(differ);
    });
  });
});
