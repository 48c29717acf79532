/** What tracking changes must do on every engine. */
import { expect } from 'vitest';
import { trackChanges } from '../../../sim/engine/world/programs/changes.ts';
import type { World } from '../../../sim/engine/world/world.ts';
import { restart } from '../../engine/world/tracked.ts';

const schema = `
  create table account (id int generated always as identity primary key, name text unique, big numeric, data json,
    size int generated always as (length(name)) stored);
  create table item (t int primary key, account int references account on delete cascade, at timestamptz default now());
  create schema other;
  create table other."Log" (literal text);
  create function audit() returns trigger language plpgsql as $$ begin insert into other."Log" values (tg_op); return null; end $$;
  create trigger audit after insert or delete on item for each row execute function audit();
  create table part (id int primary key) partition by range (id);
  create table low partition of part for values from (0) to (10);
  create table high partition of part default;
  insert into account (name) values ('a'), ('b');
  insert into item values (1, 1), (2, 2);
  insert into part values (1);
  create role plain;
  grant all on part to plain`;

export function* postgresSteps(world: World) {
  const db = world.machine('db').database!;
  db.queryNow(schema);
  const triggers = () => db.queryNow('select trigger_name from information_schema.triggers');
  const saved = [db.contents(), triggers()];
  const log = trackChanges(world);
  const undo = () =>
    expect([log.undo(), db.contents(), triggers(), log.changes()]).toEqual([true, ...saved, []]);

  db.queryNow(`set local timezone = 'Asia/Tokyo'; delete from account where id = 1;
    update account set name = 'x'; update account set name = 'a', big = 9007199254740993, data = '{"n": [1.50]}';
    set local role plain; update part set id = 11`);
  db.queryNow('begin; delete from item; rollback');
  const row = { big: null, data: null, size: 1 };
  const changes = [
    { place: 'db/account', key: { id: 1 }, before: { ...row, id: 1, name: 'a' } },
    {
      place: 'db/account',
      key: { id: 2 },
      before: { ...row, id: 2, name: 'b' },
      after: { id: 2, name: 'a', big: '9007199254740993', data: { n: [1.5] }, size: 1 },
    },
    { place: 'db/item', key: { t: 1 }, before: { t: 1, account: 1, at: expect.stringContaining('+00:00') } },
    { place: 'db/Log', schema: 'other', after: { literal: 'DELETE' } },
    { place: 'db/part', key: { id: 1 }, before: { id: 1 } },
    { place: 'db/part', key: { id: 11 }, after: { id: 11 } },
  ].map((change) => ({ store: 'postgres', ...change }));
  expect(log.changes()).toEqual(changes);
  world.machine('db').kill('keep');
  expect(log.undo()).toBe(false);
  yield* restart(world, 'db');
  expect(log.changes()).toEqual(changes);
  expect(log.undo()).toBe(true);
  yield* restart(world, 'db');
  expect(log.changes()).toEqual([]);

  db.queryNow('truncate account, part, other."Log" cascade');
  expect(log.changes()).toHaveLength(7);
  undo();
  db.queryNow('insert into item select generate_series(3, 302); alter table item add if not exists t int');
  expect(log.changes()).toHaveLength(600);
  undo();
  yield 100;
  expect(
    db.queryNow(
      `select pg_relation_size('information_schema._skerry_log') as size, reltuples from pg_class where relname = 'item'`,
    ),
  ).toEqual([{ size: 0, reltuples: -1 }]);

  db.queryNow('update part set id = 2');
  db.queryNow('begin; update part set id = 3');
  expect(log.undo()).toBe(false);
  db.queryNow('rollback');
  yield 2000;
  expect(log.changes()).toHaveLength(2);
  undo();

  db.queryNow('insert into item values (9, 2); delete from account where id = 1');
  log.save();
  db.queryNow('update item set account = null');
  expect([log.undo(), db.contents().item]).toMatchObject([true, [{ t: 2 }, { t: 9, account: 2 }]]);
  expect(log.reset()).toBe(true);
  undo();

  db.queryNow('create table late as select 1 as n; insert into late values (2)');
  expect(log.changes().map(({ after }) => after)).toEqual([{ n: 1 }, { n: 2 }]);
  expect([log.undo(), log.undo(), db.contents().late]).toEqual([false, false, []]);
  db.queryNow('insert into late values (3)');
  log.save();
  db.queryNow('update late set n = 4');
  expect([log.undo(), db.contents().late]).toEqual([true, [{ n: 3 }]]);
}

export function* redisSteps(world: World) {
  const db = world.machine('db').database!;
  const run = (commands: string) =>
    commands
      .split('; ')
      .map((command) => db.queryNow(command))
      .at(-1);
  run(
    'SET brief x PX 1000; SET long x PX 9000; HSET hash a 1; RPUSH list a; XADD jobs 1-1 a b; XGROUP CREATE jobs g 0',
  );
  const saved = db.contents();
  const log = trackChanges(world);
  const undo = () => expect([log.undo(), db.contents(), log.changes()]).toEqual([true, saved, []]);

  run('SET new x; DEL list; HSET hash c 3');
  log.save();
  run('HSET hash d 4');
  expect(log.reset()).toBe(true);
  undo();

  run(
    `EVAL "redis.call('hset', 'hash', 'b', 2)" 0; DEL list; SADD set b a; ZADD zset 1.5 m; XADD stream 1-1 a b`,
  );
  run('XREADGROUP GROUP g c STREAMS jobs >; SET gone x; DEL gone; SELECT 3');
  db.queryNow('SETEX far 60', [Uint8Array.of(255)]);
  run('SELECT 0');
  yield 2000;
  expect(log.changes()).toEqual(
    [
      { place: 'db/hash', before: { value: { a: '1' } }, after: { value: { a: '1', b: '2' } } },
      { place: 'db/list', before: { value: ['a'] } },
      { place: 'db/set', after: { value: ['a', 'b'] } },
      { place: 'db/stream', after: { value: [{ id: '1-1', fields: { a: 'b' } }] } },
      { place: 'db/zset', after: { value: { m: 1.5 } } },
      { place: 'db/far', after: { value: '\\xff', expires: true }, lifetimeMs: 58_000 },
    ].map((change) => ({ store: 'redis', ...change })),
  );
  undo();
  expect(['PTTL brief', 'PTTL long', 'SELECT 3; DBSIZE'].map(run)).toEqual([1000, 9000, 0]);
  expect(run('SELECT 0; XREADGROUP GROUP g c STREAMS jobs >')).toHaveLength(1);

  run('FLUSHALL');
  expect(log.changes()).toHaveLength(5);
  undo();
  yield* restart(world, 'db');
  undo();
  run('SET n 1');
  log.save();
  run('INCR n');
  expect([log.undo(), run('GET n')]).toEqual([true, '1']);
}
