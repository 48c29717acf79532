import { expect, test } from 'vitest';
import { splitSql } from '../../../sim/programs/databases/postgres/script.ts';

const texts = (script: string) => splitSql(script).map(({ text }) => text);

test.for([
  "select ';', 'it''s;'",
  "select E'\\';'",
  'select 1 as ";"',
  'do $a$ begin perform $$;$$; end $a$',
  'select 1 /* ; /* ; */ ; */ + 1',
  'select 1 -- ;\n + 1',
  'select a$b$c, $1',
  'create rule r as on insert to t do (select 1; select 2)',
  'create function f() returns int begin atomic select case when true then 1 end; select 2; end',
])('a semicolon inside of %s does not end it', (statement) => {
  expect(texts(`${statement}; begin; select $b$;$b$`)).toEqual([statement, 'begin', 'select $b$;$b$']);
});

test('the output of pg_dump has statements with lines, and rows for COPY', () => {
  const dump = "\\restrict abc\n-- a comment\nCOPY t (a) FROM stdin;\n1;\nit's\n\\.\n\nselect 1;\n";
  expect(splitSql(dump)).toEqual([
    { text: 'COPY t (a) FROM stdin', line: 3, input: "1;\nit's\n" },
    { text: 'select 1', line: 8 },
  ]);
});

test('a command of psql is refused, with its line', () => {
  expect(() => splitSql('select 1;\n\\i other.sql')).toThrow(expect.objectContaining({ line: 2 }));
});
