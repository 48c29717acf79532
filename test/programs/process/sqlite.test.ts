/** The real SQLite, on private files. */

import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { trackChanges } from '../../../sim/engine/world/programs/changes.ts';
import { splitSql } from '../../../sim/programs/process/sqlite/sql.ts';
import { inSteps, restart } from '../../engine/world/tracked.ts';
import { sweepOf } from '../../http/servers/scenarios.ts';
import { hasPackages, inPackages, withoutPackages } from '../../packages/installed.ts';
import { printedBy, printedByNode, projectOf, simulated } from './projects.ts';

test('a semicolon in a text, a comment or a trigger ends no statement', () => {
  const trigger = 'create trigger t after insert on a begin select case when 1 then 2 end; end';
  const statements = [`select ';''' /* ; */`, trigger, 'end'];
  expect(splitSql(`;${statements.join(';')}; -- ;`).map(({ text }) => text)).toEqual(statements);
});

describe('node:sqlite', () => suite(`require('node:sqlite').DatabaseSync`));
describe.skipIf(!hasPackages)(`better-sqlite3 (${withoutPackages})`, () =>
  suite(`require('better-sqlite3')`),
);

function suite(library: string): void {
  function programOf(code: string): string {
    const folder = projectOf({
      'main.js': `const Database = ${library}, fs = require('fs');
        let db = new Database(__dirname + '/app.db');
        const show = (sql) => console.log(Object.values(db.prepare(sql).get()).join());
        ${code}`,
    });
    if (hasPackages) symlinkSync(inPackages('node_modules'), join(folder, 'node_modules'));
    return join(folder, 'main.js');
  }

  test.for(['app.db', ':memory:'])('lists and undoes the changes in %s under a living connection', (name) => {
    const run = programOf(`db = new Database('${name}');
      if (!db.prepare('select * from sqlite_master').get()) db.exec(\`
        create table a (id integer primary key, name unique, data json, size as (length(name)));
        create table b (id primary key, a references a on delete cascade) without rowid;
        create table log (text);
        create virtual table words using fts5 (name, content = a, content_rowid = id);
        create trigger audit after insert on a begin insert into log values (x'ff'); insert into words (rowid, name) values (new.id, new.name); end;
        insert into a (name) values ('x'); insert into b values (9007199254740993, 1)\`);
      const steps = [
        () => db.exec(\`replace into a values (7, 'x', '[1]'); begin; delete from log; rollback\`),
        () => show('select changes(), last_insert_rowid(), foreign_keys from pragma_foreign_keys'),
        () => db.exec("insert into a (name) values ('y'); begin; delete from b"),
        () => db.exec('commit'),
        () => db.exec('alter table a drop column data'),
      ];
      setInterval(() => steps.shift()?.(), 1000);`);
    return inSteps({ machines: { app: { run } } }, function* (world) {
      const contents = () =>
        ['a', 'b', 'log', 'words'].map((table) =>
          world.programs.sqlite.queryNow('app', ['app'], `select * from ${table}`),
        );
      const [saved, log] = [contents(), trackChanges(world)];
      const undo = () => expect([log.undo(), contents(), log.changes()]).toEqual([true, saved, []]);
      const id = '9007199254740993';
      const changes = [
        { place: 'app/a', key: { id: 1 }, before: { id: 1, name: 'x', data: null, size: 1 } },
        { place: 'app/a', key: { id: 7 }, after: { id: 7, name: 'x', data: [1], size: 1 } },
        { place: 'app/b', key: { id }, before: { id, a: 1 } },
        { place: 'app/log', after: { text: '\\xff' } },
      ].map((change) => ({ store: 'sqlite', ...change }));
      yield 1000;
      expect(log.changes()).toEqual(changes);
      log.save();
      expect([log.changes(), log.reset()]).toEqual([[], true]);
      undo();
      yield 2000;
      expect([world.machine('app').output.stdout, log.undo()]).toEqual([['2,7,1'], false]);
      yield 1000;
      expect(log.changes().map(({ place }) => place)).toEqual(['app/a', 'app/b', 'app/log', 'app/words']);
      undo();
      if (name === 'app.db') {
        yield* restart(world, 'app');
        yield 1000;
        world.machine('app').kill('keep');
        expect(log.changes()).toEqual(changes);
        undo();
      } else {
        yield 1000;
        expect(log.undo()).toBe(false);
        world.machine('app').kill('keep');
      }
    });
  });

  test('tracks a database that is opened later', () => {
    const run = programOf(`setTimeout(() => {
      fs.mkdirSync('data');
      const late = new Database('data/late.db');
      setInterval(() => late.exec('create table if not exists t (n); insert into t values (1)'), 1000);
    }, 1000);`);
    return inSteps({ machines: { app: { run } } }, function* (world) {
      const log = trackChanges(world);
      for (const hasSameSchema of [false, true]) {
        yield hasSameSchema ? 1000 : 2000;
        expect([log.changes(), log.undo()]).toEqual([
          [{ store: 'sqlite', place: 'app/t', after: { n: 1 } }],
          hasSameSchema,
        ]);
        log.save();
      }
    });
  });

  test('behaves as on real Node', async () => {
    const program = programOf(`
      db.exec("create table a (at unique); create index i on a (date(at)); insert into a values ('2020-02-03')");
      show("select typeof(unixepoch()), julianday(at), strftime('%j', at, '+1 day'), date(null) from a");
      try { db.prepare('insert into a values (?)').run('2020-02-03'); } catch (error) { console.log(error instanceof (Database.SqliteError ?? Error), error.code); }
      for (const { at } of db.prepare('select * from a').iterate()) console.log(at);
      try { new Database(__dirname); } catch ({ message }) { console.log(message); }
      db.close();
      fs.renameSync(__dirname + '/app.db', __dirname + '/old.db');
      for (const name of ['/app.db', '/old.db']) db = new Database(__dirname + name), show('select count(*) from sqlite_master');
      db.prepare('select * from a').iterate().next();`);
    expect(await printedBy(program)).toEqual(await printedByNode(program));
  });

  test('starts from the file of the project, leaves it alone, and has the time and randomness of the run', async () => {
    const program = programOf(`
      db.exec('create table if not exists a (at default current_timestamp); insert into a default values');
      show("select rowid, at, date('now', 'localtime'), hex(random()), hex(randomblob(4)) from a order by 1 desc");`);
    execFileSync(process.execPath, ['--no-warnings', program]);
    const files = () => [readdirSync(join(program, '..')), readFileSync(join(program, '../app.db'), 'hex')];
    const before = files();
    const { printed, outcome } = await simulated(program, 1, 2);
    expect(printed[0]![0]).toMatch(/^2,2026-01-01 00:00:00,2026-01-01,/);
    expect(printed[1]).not.toEqual(printed[0]);
    expect(await printedBy(program)).toEqual(printed[0]);
    expect(outcome.missingFeatures).toEqual([{ kind: 'power-loss', name: '/app.db' }]);
    expect(files()).toEqual(before);
  });

  test.each([
    `db.exec("select 1; /**/ATTACH'/a/b' as b")`,
    `db.prepare('vacuum into ?')`,
    `db.loadExtension('a')`,
    `new (class extends Database { save() { super.exec("vacuum into '/a/b'"); } })(':memory:').save()`,
    `db.exec("select $a(');attach [/a/b] as b;--'")`,
    `db.exec('pragma hard_heap_limit = 1000000000')`,
    `process.env.TZ = 'Asia/Tokyo'; show("select date('now', 'localtime')")`,
    `db.close(); fs.copyFileSync('app.db', 'copy.db')`,
    `fs.readFileSync('app.db')`,
    `fs.createReadStream('app.db').resume()`,
  ])('refuses %s', async (code) => {
    expect((await simulated(programOf(code))).outcome.unsupported?.capability).toContain('in SQLite');
  });

  test('a wait for the lock of another process is unsupported, not an error of the program', async () => {
    const run = programOf(
      `db.exec('pragma busy_timeout = 60000; begin immediate'); setTimeout(() => {}, 500);`,
    );
    const { outcomes } = await sweepOf(
      { machines: { api: { run, count: 2, disk: 'shared' } }, duration: '1s' },
      1,
    );
    expect(outcomes[0]?.unsupported?.capability).toContain('lock');
  });

  test('a kill keeps what is committed and nothing else, which is also what invariants see', async () => {
    const api = programOf(`db.exec(\`pragma journal_mode = wal; create table if not exists boots (n);
      insert into boots values (1); begin; insert into boots values (100)\`); setInterval(() => {}, 500);`);
    const invariants = { few: 'select sum(n) as total from boots having total > 2' };
    const faults = ['1s', '2s'].map((at) => ({ at, kill: ['api'], for: '100ms' }));
    const { outcomes, text } = await sweepOf({ machines: { api }, duration: '3s', faults, invariants }, 1);
    expect(outcomes[0]?.violations[0]?.message, text).toContain('{"total":3}');
    expect(text).not.toContain('db-journal');
  });

  if (library.includes('node:sqlite')) {
    test('a URI that is joined to __dirname names the same database', async () => {
      const program = programOf(`db.exec('create table a (n); insert into a values (7)');
        db = new Database('file:' + __dirname + '/app.db'); show('select n from a');`);
      expect(await printedBy(program)).toEqual(['7']);
    });
  }

  test('the real path stays hidden', async () => {
    expect(await printedBy(programOf(`show('select file as f from pragma_database_list')`))).toEqual([
      '/app.db',
    ]);
  });

  test('an invariant can be a comparison, and does not see a deleted database', async () => {
    const api = programOf(`db.exec('create table a (n)'); db.close(); fs.rmSync('app.db');
      new Database('new.db').exec('create table a (n); insert into a values (1)'); setInterval(() => {}, 500);`);
    const invariants = { single: { service: 'api', sql: 'select count(*) = 1 from a' } };
    const { outcomes, text } = await sweepOf({ machines: { api }, duration: '1s', invariants }, 1);
    expect(outcomes[0]?.verdict, text).toBe('passed');
  });

  test.each([
    ['select sum(n) = count(*) from a', 'passed'],
    ['select 0 = count(*) from a', 'failed'],
    ["select json_object('id', n)->>'id' from a", 'failed'],
  ])('the invariant "%s" has %s', async (holds, verdict) => {
    const api = programOf(
      `db.exec('create table a (n); insert into a values (1)'); setInterval(() => {}, 500);`,
    );
    const { outcomes, text } = await sweepOf({ machines: { api }, duration: '1s', invariants: { holds } }, 1);
    expect(outcomes[0]?.verdict, text).toBe(verdict);
  });
}
