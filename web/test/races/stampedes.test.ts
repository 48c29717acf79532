/** Which bursts of reads are stampedes. */

import { expect, test } from 'vitest';
import { stampedeViolation } from '../../races/kinds/stampede.ts';
import type { Call } from '../../races/observation.ts';
import { isRemembered } from '../../races/survey/loads.ts';
import { access, call, seen } from './observations.ts';

/** For each read, its accesses. One that ends in `@api2` is made by that machine. */
const readsOf = (...all: string[][]) =>
  seen(
    all.map((texts, at) => {
      const readWriteSet = texts.map((text) => {
        const [what, host = 'api1'] = text.split('@');
        return access(what!, 0, { host, task: { name: 'GET /', operation: `c1.${at}` } });
      });
      return call(200, undefined, { route: { name: 'GET /' }, isRead: true, readWriteSet });
    }),
  );

const load = ['r db/price'];
const [session, lookUp] = [['r db/session'], ['r db/cache']];
const fill = [...lookUp, ...lookUp, 'w db/cache'];
const viaRedis = ['r cache/price', ...load, 'w cache/price'];

test.each<[string, string[][], string[][], string | undefined]>([
  ['a query for each read', [load, load, load], [load, [], []], 'db/price'],
  ['a call for two of three reads', [['r rates'], ['r rates'], []], [['r rates'], [], []], 'rates'],
  [
    'a cache in Redis',
    [viaRedis, viaRedis, viaRedis],
    [viaRedis, ['r cache/price'], ['r cache/price']],
    'db/price',
  ],
  ['an entry that expires just after the first read', [[], load, load], [[], load, []], 'db/price'],
  ['one query for all', [load, [], []], [load, [], []], undefined],
  ['no cache', [load, load, load], [load, load, load], undefined],
  ['one query on each replica', [load, ['r db/price@api2'], []], [load, [], []], undefined],
  [
    'a query that every read makes',
    [[...session, ...load], session, session],
    [[...session, ...load], session, session],
    undefined,
  ],
  ['reads that wait for a table that is the cache', [fill, fill, fill], [fill, lookUp, lookUp], undefined],
  [
    'a driver that asks for types on each new connection',
    [['r db/pg_type'], ['r db/pg_type'], ['r db/pg_type']],
    [['r db/pg_type'], [], []],
    undefined,
  ],
  ['an entry that expires between any two reads', [load, load, []], [load, load, []], undefined],
])('%s', (_, together, inTurn, source) => {
  expect(stampedeViolation(readsOf(...together), readsOf(...inTurn), new Map())?.cause).toEqual(
    source &&
      expect.objectContaining({
        name: `cache stampede in GET / on ${source}`,
        kind: 'cache stampede',
        severity: 'warning',
      }),
  );
});

test.each<[string, string[], string[], boolean]>([
  ['a read without any access', [], [], true],
  ['a cache in memory', [...session, ...load], session, true],
  [
    'a cache in memory, behind a rate limit',
    ['r cache/rate', 'w cache/rate', ...viaRedis],
    ['r cache/rate', 'w cache/rate'],
    true,
  ],
  ['a cache in Redis', viaRedis, ['r cache/price'], false],
  [
    'a cache in Redis whose keys have random ids',
    ['r cache/lot:a1', ...load, 'w cache/lot:a1'],
    ['r cache/lot:b2'],
    false,
  ],
  ['a new connection', ['r db/pg_type', ...load], load, false],
])('%s: its answer is remembered, or it is not', (_, first, repeated, expected) => {
  expect(isRemembered(...(readsOf(first, repeated).calls as [Call, Call]))).toBe(expected);
});
