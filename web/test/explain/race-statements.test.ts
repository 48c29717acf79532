/** Which statements explain a race. */

import { expect, test } from 'vitest';
import { loadParser } from '../../../sim/programs/databases/postgres/read-write-set.ts';
import { many, period } from '../../../test/engine/explain/periods.ts';
import { statementsOf, statementsOfRace } from '../../explain/race-statements.ts';

await loadParser();

const shown = (periods: string[][], endsWrongly: boolean) =>
  statementsOfRace(
    periods.map((lines) => period(...lines)),
    endsWrongly,
  ).map(({ connection, text }) => `${connection} ${text}`);

const race = [
  '1 select n from seats',
  '1 select n from seats',
  '1 update seats set n = 0',
  '2 update seats set n = 0',
];
test('queries of tables that nobody writes are left out, but not a check that two requests make', () => {
  expect(shown([[...many('select * from users'), ...race]], true)).toEqual(race);
});

test('of a long period, what leads to the conflict is kept', () => {
  expect(shown([[...race, ...many('select * from seats')]], true).slice(0, 4)).toEqual(race);
});

test('a wrong final state is explained by the period with a conflict', () => {
  expect(shown([race, ['1 insert into notes default values', '2 select * from notes']], false)).toEqual(race);
});

test('a race shows its own requests, and the background work on their data', () => {
  const sent = period('1 select * from a', '0 delete from a', '0 delete from b', '2 delete from a');
  expect(statementsOf(new Set(['1']), sent)).toEqual(sent.slice(0, 2));
});
