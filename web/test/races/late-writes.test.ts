/** Writes that follow a response, on plain data. */

import { expect, test } from 'vitest';
import type { Access } from '../../../sim/engine/world/programs/accesses.ts';
import { mayRaceAfterResponses, racesAfterResponses } from '../../races/judge/late-writes.ts';
import { access, call, seen } from './observations.ts';

const making = (...readWriteSet: Access[]) => call(202, undefined, { readWriteSet });
const [query, lateWrite] = [access('r db/poll', 1000), access('w db/poll', 900_000)];

const begin = access('r db/', 400_000, { reads: [], syntax: { command: 'begin' } });
const locking = access('r db/poll', 500_000, { syntax: { command: 'select', takesLock: true } });
const inTransaction = { ...lateWrite, committedUs: 901_000 };

test.each([
  ['a query before the response', [query, lateWrite], true],
  ['a query of another table', [access('r db/user', 1000), lateWrite], false],
  ['a locking query in its transaction', [begin, locking, inTransaction], false],
  ['a locking query before its transaction', [locking, begin, inTransaction], true],
  ['a locking query without a transaction', [locking, lateWrite], true],
])('whether a late write may race after %s', (_, readWriteSet, mayRace) => {
  expect(mayRaceAfterResponses(seen([making(...readWriteSet)]))).toBe(mayRace);
});

test('two late writes race, unless the first request has left a mark that the second has seen', () => {
  const second = making(access('r db/poll', 5000), lateWrite);
  const firsts = [making(query, lateWrite), making(query, access('w db/poll', 2000), lateWrite)];
  expect(firsts.map((first) => racesAfterResponses(seen([first, second])))).toEqual([true, false]);
});

test.each([
  ['has kept the second request waiting', 902_000, false],
  ['has let both requests in', 600_000, true],
])('whether two late writes race under a lock that %s', (_, secondUs, isRace) => {
  const votingAt = (atUs: number) =>
    making(begin, { ...locking, reads: ['db/user'] }, access('r db/poll', atUs), {
      ...lateWrite,
      atUs: atUs + 400_000,
      committedUs: atUs + 401_000,
    });
  expect(mayRaceAfterResponses(seen([votingAt(500_000), votingAt(secondUs)]))).toBe(isRace);
});
