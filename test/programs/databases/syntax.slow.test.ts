/** What Postgres and SQLite report about the syntax of a statement. */

import { expect, test } from 'vitest';
import { loadParser, readWriteSetOf } from '../../../sim/programs/databases/postgres/read-write-set.ts';
import { syntaxOf } from '../../../sim/programs/process/sqlite/read-write-set.ts';
import { splitSql } from '../../../sim/programs/process/sqlite/sql.ts';

await loadParser();

const inPostgres = (sql: string) => readWriteSetOf(sql).syntax!;
const inSqlite = (sql: string) => syntaxOf(splitSql(sql)[0]!);

test.each([
  ['/* update */ SELECT 1', 'select'],
  ["-- select\ninsert into a values ('(')", 'insert'],
  ["with b as (select ')') update a set n = 1", 'update'],
  ['insert into a values (1) on conflict (id) do update set n = 1 where n = 0', 'insert'],
  ['/* tx */ Begin', 'begin'],
  ['end', 'end'],
  ['rollback to savepoint a', 'end'],
  ['create table a as select 1', 'other'],
])('the command of %j is %s', (sql, command) => {
  expect([{ ...inPostgres(sql), assigned: undefined }, inSqlite(sql)]).toEqual([{ command }, { command }]);
});

test('an update or upsert in Postgres says which parameter each column gets', () => {
  const sql = 'update a /* n = $9 */ set "to" = $2, b = cast($1 as int), n = n + $3 where id = $4';
  expect(inPostgres(sql).assigned).toEqual({ to: 2, b: 1, n: 0 });
  expect(inPostgres('insert into a values ($1) on conflict (id) do update set n = $2').assigned).toEqual({
    n: 2,
  });
});

test.each([
  ['Postgres', inPostgres],
  ['SQLite', inSqlite],
])('in %s, conditions are equal whatever their comments and their case', (_, parse) => {
  const { condition } = parse('update a set n = $1 where id in ($2, 3)');
  expect(parse('/* x */ DELETE FROM a WHERE id /* y */ IN ($2,3)').condition).toEqual(condition);
  expect(parse('delete from a where n in ($2, 3)').condition).not.toEqual(condition);
  expect(parse('update a set n = (select n from b where id = 1)').condition).toBeUndefined();
});

test.each([
  ['select * from a for share', true],
  ['with b as (select * from a for update skip locked) select * from b', true],
  ['lock a', true],
  ['select pg_catalog.pg_advisory_xact_lock(1)', true],
  ['select pg_advisory_unlock(1)', undefined],
  ["select * from blocks where reason = 'for update'", undefined],
])('%s takes a lock: %s', (sql, takesLock) => {
  expect(inPostgres(sql).takesLock).toBe(takesLock);
});

test.each([
  ['select * from a for share', true],
  ['select * from a for key share', true],
  ['select pg_advisory_xact_lock_shared(1)', true],
  ['select * from a for no key update', undefined],
  ['select pg_advisory_xact_lock(1)', undefined],
])('%s shares its lock: %s', (sql, sharesLock) => {
  expect(inPostgres(sql).sharesLock).toBe(sharesLock);
});
