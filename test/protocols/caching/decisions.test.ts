import { describe, expect, test } from 'vitest';
import { noStatistics, sum } from '../../../protocols/caching/cache.ts';
import { Entries } from '../../../protocols/caching/entries.ts';
import { matches } from '../../../protocols/caching/glob.ts';
import { Leases, mayFill, mayLoad } from '../../../protocols/caching/leases.ts';
import { soundRules } from '../../../protocols/caching/rules.ts';
import { SeenVersions } from '../../../protocols/caching/session.ts';

describe('a pattern', () => {
  test.each([
    ['*', '', true],
    ['*', 'anything at all', true],
    ['user:*', 'user:7', true],
    ['user:*', 'user:', true],
    ['user:*', 'session:user:7', false],
    ['*:7', 'user:7', true],
    ['*:7', 'user:77', false],
    ['a*b*c', 'abc', true],
    ['a*b*c', 'axbxbxc', true],
    ['a*b*c', 'acb', false],
    ['**', 'a', true],
    ['', '', true],
    ['', 'a', false],
    ['a.c', 'abc', false],
    ['a?c', 'abc', false],
    ['[a]', '[a]', true],
  ] as const)('"%s" for "%s": %s', (pattern, text, does) => {
    expect(matches(pattern, text)).toBe(does);
  });

  test('with many stars does not take exponential time', () => {
    expect(matches(`${'*a'.repeat(50)}b`, 'a'.repeat(10_000))).toBe(false);
  });
});

describe('the entries of a cache', () => {
  const entry = (value: number, version: number, untilMs = 1000) => ({ value, version, untilMs });

  test('are served until they expire', () => {
    const entries = new Entries(10);
    entries.put('a', entry(7, 1, 100));
    expect(entries.get('a', 99)?.value).toBe(7);
    expect(entries.get('a', 100)).toBeUndefined();
    expect(entries.expirations).toBe(1);
  });

  test('are dropped after they expire, even if no client asks for them', () => {
    const entries = new Entries(10);
    entries.put('a', entry(1, 1, 100));
    entries.put('b', entry(2, 2, 200));
    expect(entries.expire(150)).toBe(true);
    expect(entries.expire(150)).toBe(false);
    expect(entries.values()).toEqual([['b', 2]]);
  });

  test('are evicted if there is no room, the least recently used first', () => {
    const entries = new Entries(2);
    entries.put('a', entry(1, 1));
    entries.put('b', entry(2, 2));
    entries.get('a', 0);
    entries.put('c', entry(3, 3));
    expect(entries.values()).toEqual([
      ['a', 1],
      ['c', 3],
    ]);
    expect(entries.evictions).toBe(1);
  });

  test('are not replaced by older versions', () => {
    const entries = new Entries(2);
    entries.put('a', entry(2, 5));
    entries.put('a', entry(1, 4));
    expect(entries.get('a', 0)?.value).toBe(2);
  });

  test('are dropped when there is a newer version', () => {
    const entries = new Entries(2);
    entries.put('a', entry(1, 4));
    entries.invalidate('a', 4);
    expect(entries.get('a', 0)).toBeDefined();
    entries.invalidate('a', 5);
    expect(entries.get('a', 0)).toBeUndefined();
    expect(entries.invalidations).toBe(1);
  });

  test('are dropped by a condition on their keys', () => {
    const entries = new Entries(5);
    for (const [at, key] of ['user:1', 'user:2', 'item:1'].entries()) entries.put(key, entry(at, at));
    expect(entries.invalidateAll((key) => key.startsWith('user:'))).toBe(2);
    expect(entries.values()).toEqual([['item:1', 2]]);
  });
});

describe('§3.2.1 leases', () => {
  const leases = () => new Leases(100, mayLoad);

  test('only one client at a time gets a token for a key', () => {
    const table = leases();
    expect(table.grant('a', 0, 50)).toMatchObject({ key: 'a' });
    expect(table.grant('a', 10, 50)).toBeNull();
    expect(table.grant('b', 10, 50)).not.toBeNull();
    expect(table.keys()).toEqual(['a', 'b']);
  });

  test('after a lease expires, another client gets a token and the old one is void', () => {
    const table = leases();
    const first = table.grant('a', 0, 50)!;
    const second = table.grant('a', 50, 50)!;
    expect(second.token).not.toBe(first.token);
    expect(table.redeem('a', first.token, 60)).toBeUndefined();
    expect(table.redeem('a', second.token, 60)).toBe(second);
  });

  test('a token can be used once', () => {
    const table = leases();
    const { token } = table.grant('a', 0, 50)!;
    expect(table.redeem('a', token, 10)).toBeDefined();
    expect(table.redeem('a', token, 10)).toBeUndefined();
    expect(table.keys()).toEqual([]);
  });

  test('a set is refused if the key was invalidated since, unless the value is new enough', () => {
    const table = leases();
    const { token } = table.grant('a', 0, 50)!;
    table.invalidate('a', 7);
    table.invalidate('a', 6);
    const lease = table.redeem('a', token, 10);
    expect(mayFill(lease, 6)).toBe(false);
    expect(mayFill(lease, 7)).toBe(true);
    expect(mayFill(undefined, 7)).toBe(false);
  });

  test('invalidating all keys voids the loads in progress, and starts no others', () => {
    const table = leases();
    const { token } = table.grant('user:1', 0, 50)!;
    table.invalidateAll((key) => key.startsWith('user:'));
    expect(table.grant('user:1', 10, 50)).toBeNull();
    expect(mayFill(table.redeem('user:1', token, 20), 1_000_000)).toBe(false);
  });

  test('a write through the cache does not prevent a load', () => {
    const table = leases();
    const write = table.grantForWrite('a', 0);
    expect(table.keys()).toEqual([]);
    expect(table.grant('a', 0, 50)).not.toBeNull();
    expect(table.expire(60)).toBe(true);
    expect(table.redeem('a', write.token, 1_000_000)).toBe(write);
  });
});

test.each([
  ['that was done', { isDone: true, isRepeated: false }, true],
  ['that was done by an earlier copy of the request', { isDone: true, isRepeated: true }, true],
  ['that was not done', { isDone: false, isRepeated: false }, false],
] as const)('whether a cache informs the others about a write %s', (_, written, expected) => {
  expect(soundRules.mustInform({ version: 7, ...written })).toBe(expected);
});

describe('the versions that a session has seen', () => {
  test('never decrease', () => {
    const seen = new SeenVersions(10);
    expect(seen.atLeast('a')).toBe(0);
    seen.note('a', 5);
    seen.note('a', 3);
    expect(seen.atLeast('a')).toBe(5);
    expect(seen.atLeast('b')).toBe(0);
  });

  test('have a common floor for the keys that were forgotten', () => {
    const seen = new SeenVersions(2);
    seen.note('a', 5);
    seen.note('b', 9);
    seen.note('a', 2);
    seen.note('c', 1);
    expect(['a', 'b', 'c', 'd'].map((key) => seen.atLeast(key))).toEqual([5, 9, 1, 9]);
    // The floor remains, although d was older.
    seen.note('d', 3);
    expect(['a', 'b', 'c', 'd'].map((key) => seen.atLeast(key))).toEqual([9, 9, 1, 3]);
  });
});

test('statistics add up', () => {
  const statistics = { ...noStatistics, hits: 2, misses: 1 };
  expect(sum([statistics, { ...statistics, loads: 3 }])).toEqual({
    ...noStatistics,
    hits: 4,
    misses: 2,
    loads: 3,
  });
  expect(sum([])).toEqual(noStatistics);
});
