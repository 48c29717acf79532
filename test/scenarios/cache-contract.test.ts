import { describe, expect, test } from 'vitest';
import { type CacheFact, cacheContract } from '../../protocols/contracts/index.ts';
import { cacheChecks } from '../../scenarios/contracts/cache.ts';
import { type HistoryEvent, historyOf } from '../../sim/engine/index.ts';
import { endOf, finallyNamed, type Shown } from '../check/watched.ts';
import { inMount, takingFacts } from './reported.ts';

const checks = takingFacts(cacheChecks);

describe('cache-coherent', () => {
  const inTheEnd = (...shown: Shown[]) => endOf(finallyNamed(checks, 'cache-coherent'), ...shown);
  const cache = (cached: object): CacheFact[] => [{ type: 'caches', entries: Object.entries(cached) }];
  const store = (stored: object): CacheFact[] => [
    { type: 'stores', entries: new Map(Object.entries(stored)) },
  ];

  test('caches may hold the stored value, or the fact that there is none', () => {
    expect(inTheEnd(['s1', store({ a: 1, b: null })], ['n1', cache({ a: 1, b: null, c: null })])).toBe(
      'passed',
    );
  });

  test.each([
    [2, 1],
    [null, 1],
    [2, null],
  ])('a store with %s and a cache with %s are a violation', (stored, cached) => {
    expect(inTheEnd(['s1', store({ a: stored })], ['n1', cache({ a: cached })])).toEqual(['s1', 'n1']);
  });

  test('only the final state counts, and a cache that is down or has restarted holds nothing', () => {
    const stale: Shown[] = [
      ['s1', store({ a: 2 })],
      ['n2', cache({ a: 2 })],
      ['n1', cache({ a: 1 })],
    ];
    expect(inTheEnd(...stale, ['n1', cache({ a: 2 })])).toBe('passed');
    expect(inTheEnd(...stale, ['n1', 'down'])).toBe('passed');
    expect(inTheEnd(...stale, ['n1', [], 3, 2])).toBe('passed');
    expect(inTheEnd(...stale, ['n1', []])).toEqual(['s1', 'n1']);
  });

  test('a machine may be both, and report each in a turn of its own', () => {
    expect(inTheEnd(['n1', cache({ a: 1 })], ['n1', store({ a: 2 })])).toEqual(['n1']);
  });

  test('the caches of all mounts count', () => {
    const both = [...inMount('near', ...cache({ a: 1 })), ...inMount('far', ...cache({ b: 3 }))];
    expect(inTheEnd(['s1', store({ a: 2, b: 3 })], ['n1', both])).toEqual(['s1', 'n1']);
  });

  test('an empty cache proves nothing', () => {
    expect(inTheEnd(['s1', store({ a: 2 })], ['n1', cache({})])).toBe('inconclusive');
  });

  test('an iterator is refused, because it can be read only once', () => {
    expect(cacheContract.facts.caches.problemOf({ type: 'caches', entries: new Map().entries() })).toContain(
      'not a Map',
    );
  });
});

describe('fresh-as-promised', () => {
  type Done = [atMs: number, f: string, value: number | null];

  /** Each operation takes a millisecond. */
  function judged(promisesMs: number[], ...done: Done[]) {
    const check = cacheChecks.find(({ name }) => name === 'fresh-as-promised')!;
    if (check.kind !== 'history') throw new Error('a stale read must be shrunk like any failure of safety');
    const read = check.facts!.reader.start();
    const turns = promisesMs.map((staleMs) =>
      read(
        [
          {
            kind: cacheContract.facts.promises,
            fact: { type: 'promises', staleMs } as CacheFact,
            mount: '',
          },
        ],
        {} as never,
      ),
    );
    const events = done.flatMap(([atMs, f, value]): HistoryEvent[] => [
      { type: 'invoke', process: 0, atUs: 1000 * atMs, f, key: 'a', ...(f === 'put' && { value }) },
      { type: 'ok', process: 0, atUs: 1000 * (atMs + 1), f, key: 'a', value },
    ]);
    return check.judge(
      { history: historyOf(events), faultTimeline: {}, model: undefined, recoveryUs: undefined },
      {},
      turns.at(-1),
    ).verdict;
  }
  const overwritten: Done[] = [
    [0, 'put', 1],
    [9, 'put', 2],
  ];

  test('an overwritten value may be read for as long as was guaranteed', () => {
    expect(judged([100], ...overwritten, [109, 'get', 1], [200, 'get', 2])).toBe('passed');
    expect(judged([100], ...overwritten, [111, 'get', 1])).toBe('failed');
  });

  test('a guarantee of no staleness allows none', () => {
    expect(judged([0], ...overwritten, [11, 'get', 2])).toBe('passed');
    expect(judged([0], ...overwritten, [11, 'get', 1])).toBe('failed');
  });

  test('the weakest guarantee counts, since a read may go to any cache', () => {
    expect(judged([500, 100], ...overwritten, [300, 'get', 1])).toBe('passed');
  });

  test('invalidations are ignored, and other operations cannot be judged', () => {
    expect(judged([100], ...overwritten, [20, 'invalidate', null], [111, 'get', 1])).toBe('failed');
    expect(judged([100], [0, 'append', 1])).toBe('inconclusive');
  });
});
