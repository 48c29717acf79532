/** The invariants about caches. */

import { describe, expect, test } from 'vitest';
import { cacheView } from '../../protocols/caching/server.ts';
import { backingStoreView } from '../../protocols/caching/store.ts';
import { cachingChecks, freshAfterInvalidation } from '../../scenarios/caching/invariants.ts';
import { type HistoryEvent, historyOf } from '../../sim/engine/index.ts';
import { alwaysNamed, hostsIn } from '../check/watched.ts';
import { partialView } from './partial-view.ts';

const cache = (cached: object, ...loading: string[]) =>
  partialView(cacheView, {
    role: 'cache',
    cached: Object.entries(cached),
    loading,
  });
type Shown = readonly [host: string, state: object, up?: boolean];
const observed = ([host, state, up = true]: Shown, seq: number) =>
  ({ seq, atUs: seq * 1000, host, incarnation: 1, up, state }) as const;

test('single-flight: two loads of a key at the same time are a violation; loads in sequence, or of other keys, are not', () => {
  const judged = (...shown: Shown[]) => {
    const fold = alwaysNamed(cachingChecks, 'single-flight').start();
    return shown.flatMap((state, seq) => fold.observe(observed(state, seq))?.about ?? []);
  };
  expect(judged(['n1', cache({}, 'a', 'b')], ['n1', cache({}, 'b')], ['n2', cache({}, 'a')])).toEqual([]);
  expect(judged(['n1', cache({}, 'a', 'a')])).toHaveLength(1);
  expect(judged(['n1', cache({}, 'a')], ['n2', cache({}, 'a')])).toHaveLength(1);
});

describe('fresh-after-invalidation', () => {
  /** One operation after another: function, key or pattern, and value. */
  const judged = (...done: [f: string, of: string, value: unknown][]) =>
    freshAfterInvalidation(
      historyOf(
        done.flatMap(([f, of, value], at): HistoryEvent[] => {
          const key = f === 'invalidate' ? {} : { key: of };
          const asked = f === 'invalidate' ? { value: of } : f === 'put' ? { value } : {};
          return [
            { type: 'invoke', process: 0, atUs: 10 * at, f, ...key, ...asked },
            { type: 'ok', process: 0, atUs: 10 * at + 5, f, ...key, ...(f === 'get' ? { value } : {}) },
          ];
        }),
      ),
    );

  test('a value that was overwritten before the invalidation must not be read', () => {
    const verdict = judged(['put', 'a', 1], ['put', 'a', 2], ['invalidate', '*', null], ['get', 'a', 1]);
    expect(verdict).toMatchObject({
      verdict: 'failed',
      violations: [{ about: { operations: [{ value: 2 }, { f: 'invalidate' }, { f: 'get', output: 1 }] } }],
    });
  });

  test('neither must one that was deleted before it', () => {
    expect(
      judged(['put', 'a', 1], ['delete', 'a', null], ['invalidate', 'a*', null], ['get', 'a', 1]).verdict,
    ).toBe('failed');
  });

  test('one that was overwritten later may be read, and so may keys that do not match', () => {
    const [old, now, all] = [
      ['put', 'a', 1],
      ['put', 'a', 2],
      ['invalidate', '*', null],
    ] as [string, string, unknown][];
    expect(judged(old!, all!, now!, ['get', 'a', 1]).verdict).toBe('passed');
    expect(judged(old!, now!, ['invalidate', 'b*', null], ['get', 'a', 1]).verdict).toBe('passed');
    expect(judged(old!, now!, ['get', 'a', 1], all!, ['get', 'a', 2]).verdict).toBe('passed');
  });

  test('without an invalidation the verdict is inconclusive', () => {
    expect(judged(['put', 'a', 1], ['get', 'a', 1]).verdict).toBe('inconclusive');
  });
});

describe('feed-durable', () => {
  const invariant = alwaysNamed(cachingChecks, 'feed-durable');
  const storeAt = (version: number) =>
    ['s1', partialView(backingStoreView, { version, stored: [] })] as const;
  const cacheAt = (feedPosition: number | null) =>
    ['n1', partialView(cacheView, { version: 1, feedPosition })] as const;

  test('the store may lose changes that no cache has received', () => {
    expect(hostsIn(invariant, cacheAt(null), storeAt(5), cacheAt(4), ['s1', 'down'], storeAt(4))).toEqual([]);
  });

  test('it must keep the others, even if they arrive after its restart', () => {
    expect(hostsIn(invariant, storeAt(5), cacheAt(5), ['s1', 'down'], storeAt(4))).toEqual([['n1', 's1']]);
    expect(hostsIn(invariant, storeAt(5), ['s1', 'down'], storeAt(4), cacheAt(5))).toEqual([['n1', 's1']]);
  });
});

describe('feed-applied', () => {
  const invariant = alwaysNamed(cachingChecks, 'feed-applied');
  const storeAt = (version: number, value: number) =>
    ['s1', partialView(backingStoreView, { version, stored: [['a', value]] })] as const;
  const cacheAt = (feedPosition: number | null, value: number) =>
    ['n1', partialView(cacheView, { version: 1, feedPosition, cached: [['a', value]] })] as const;

  test('a cache may have a replaced value until it has passed that change', () => {
    const replaced = [storeAt(1, 10), storeAt(2, 20)];
    expect(hostsIn(invariant, ...replaced, cacheAt(null, 10), cacheAt(1, 10), cacheAt(2, 20))).toEqual([]);
    expect(hostsIn(invariant, ...replaced, cacheAt(2, 10))).toEqual([['n1']]);
  });

  test('a crash of the store may undo the change', () => {
    expect(hostsIn(invariant, storeAt(1, 10), storeAt(2, 20), storeAt(1, 10), cacheAt(2, 10))).toEqual([]);
  });
});
