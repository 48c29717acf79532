/** Which statements explain a race, and how they are shortened. */
import { expect, test } from 'vitest';
import { briefly } from '../../reports/words/statements.ts';
import { statementsOfRace } from '../../sim/explain/statements.ts';
import type { TraceEventOf } from '../../sim/index.ts';

/** Each line begins with the number of its connection. */
const period = (...lines: string[]) =>
  lines.map(
    (line) =>
      ({ connection: Number(line[0]), text: line.slice(2), stage: 'done' }) as TraceEventOf<'statement'>,
  );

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
const many = (sql: string) =>
  Array.from({ length: 20 }, (_, id) => `${1 + (id % 2)} ${sql} where id = ${id}`);

test('queries of tables that nobody writes are left out, but not a check that two requests make', () => {
  expect(shown([[...many('select * from users'), ...race]], true)).toEqual(race);
});

test('of a long period, what leads to the conflict is kept', () => {
  expect(shown([[...race, ...many('select * from seats')]], true).slice(0, 4)).toEqual(race);
});

test('a wrong final state is explained by the period with a conflict', () => {
  expect(shown([race, ['1 insert into notes default values', '2 select * from notes']], false)).toEqual(race);
});

test('generated SQL loses its quotes and its list of columns, but no text', () => {
  const columns = ['id', 'name', 'email', 'createdAt'].map((name) => `"public"."User"."${name}"`).join(', ');
  const [statement] = period(`1 SELECT ${columns} FROM "public"."User" WHERE "name" = 'a "b"'`);
  expect(briefly(statement!).text).toBe(`SELECT … FROM User WHERE name = 'a "b"'`);
});
