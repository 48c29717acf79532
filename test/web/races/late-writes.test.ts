/** Writes that follow a response, on plain data. */

import { expect, test } from 'vitest';
import type { Access } from '../../../sim/engine/world/programs/accesses.ts';
import { lateWritesOf, racesAfterResponses } from '../../../sim/web/races/judge/late-writes.ts';
import { access, call, seen } from './observations.ts';

const making = (...footprint: Access[]) => call(202, undefined, { footprint });
const [query, lateWrite] = [access('r db/poll', 1000), access('w db/poll', 900_000)];

const begin = access('r db/', 400_000, { reads: [], syntax: { command: 'begin' } });
const locking = access('r db/poll', 500_000, { syntax: { command: 'select', takesLock: true } });
const inTransaction = { ...lateWrite, committedUs: 901_000 };

test.each([
  ['a query before the response', [query, lateWrite], ['db/poll']],
  ['a query of another table', [access('r db/user', 1000), lateWrite], []],
  ['a locking query in its transaction', [begin, locking, inTransaction], []],
  ['a locking query before its transaction', [locking, begin, inTransaction], ['db/poll']],
  ['a locking query without a transaction', [locking, lateWrite], ['db/poll']],
])('what a late write may overwrite after %s', (_, footprint, places) => {
  expect(lateWritesOf(making(...footprint)).map(({ place }) => place)).toEqual(places);
});

test('two late writes race, unless the first request has left a mark that the second has seen', () => {
  const second = making(access('r db/poll', 5000), lateWrite);
  const firsts = [making(query, lateWrite), making(query, access('w db/poll', 2000), lateWrite)];
  expect(firsts.map((first) => racesAfterResponses(seen([first, second])))).toEqual([true, false]);
});
