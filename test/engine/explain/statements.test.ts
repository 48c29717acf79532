/** Which statements explain a failure, and how they are shortened. */

import { describe, expect, test } from 'vitest';
import { briefly } from '../../../reports/words/statements.ts';
import type { Candidate } from '../../../sim/engine/explain/candidates.ts';
import type { Scene } from '../../../sim/engine/explain/scene.ts';
import {
  lockingAmong,
  statementsAround,
  withoutFailedLookups,
  withoutRetries,
} from '../../../sim/engine/explain/statements.ts';
import type { TraceEventOf } from '../../../sim/engine/index.ts';
import { attributed } from '../../../sim/engine/run/observing/attribution.ts';
import type { CallingLine } from '../../../sim/engine/world/programs/accesses.ts';
import { loadParser } from '../../../sim/programs/databases/postgres/read-write-set.ts';
import { framesOfCallingPackage } from '../../../sim/programs/process/tasks/packages.ts';
import { projectOf } from '../../programs/process/projects.ts';
import { many, period } from './periods.ts';

await loadParser();

test('many faults do not push out the last statements before a violation', () => {
  const trace = period(...many('delete from seats'), ...many('delete from users')).map((event, atUs) => ({
    ...event,
    atUs,
  }));
  const faults = trace
    .slice(0, 20)
    .map(({ atUs }) => ({ step: { type: 'event', atUs, event: { type: 'fault' } } }));
  const scene = {
    trace,
    record: { history: [] },
    seenUs: 40,
    evidence: [],
    names: new Set(),
    about: {},
    options: {},
  };
  const chosen = statementsAround(faults as Candidate[], scene as unknown as Scene);
  expect(chosen.map(({ step }) => step.atUs).filter((atUs) => atUs > 20)).toEqual([35, 36, 37, 38, 39]);
});

test('programs that cannot start show what came before their retries', () => {
  const by = (client: string, ...lines: string[]) => period(...lines).map((event) => ({ ...event, client }));
  const inserts = ['a', 'b'].flatMap((client) => by(client, '0 insert into locks default values'));
  const retries = [...'ababab'].flatMap((client) => by(client, '0 select * from locks', '0 rollback'));
  expect(withoutRetries([...inserts, ...retries])).toEqual([...inserts, ...retries.slice(0, 2)]);
  const serving = [...retries, ...by('a', '1 select 1')];
  expect(withoutRetries(serving)).toEqual(serving);
});

test('a line is passed over if what it sends depends on its caller', () => {
  const linesOf = (...sent: [text: string, ...callers: string[]][]) =>
    attributed(
      sent.map(([text, ...callers]) => ({
        ...period(`1 ${text}`)[0]!,
        callers: callers.map((file) => ({ file, line: 1 })),
      })),
      [],
    )
      .trace.map((event) => (event as TraceEventOf<'statement'>).where?.file)
      .join(' ');
  expect(linesOf(['select 1', 'helper', 'a', 'router'], ['select 2', 'helper', 'b', 'router'])).toBe('a b');
  expect(linesOf(['select 1', 'find', 'a'], ['select 1', 'find', 'b'])).toBe('find find');
  expect(linesOf(['begin', 'save', 'a'], ['commit', 'save', 'a'])).toBe('save save');
});

describe('a statement that has passed through a package', () => {
  const mount = { file: 'app', line: 1, called: 'auth' };
  const fileOf = (quoted: string[], ofUser: CallingLine[], responses = {}) => {
    const callers = [{ file: 'package', line: 1, quoted }, ...ofUser];
    const { trace } = attributed([{ ...period('1 select * from session')[0]!, callers }], [], responses);
    return (trace[0] as TraceEventOf<'statement'>).where?.file;
  };

  test("has the application's line, even if that line also responds", () => {
    expect(fileOf(['select'], [mount], { a: { ...mount, called: 'express' } })).toBe('app');
  });

  test("has the package's line if there is no other, if the package names the table, or if the same call responds", () => {
    expect([fileOf([], []), fileOf(['session'], [mount]), fileOf([], [mount], { a: mount })]).toEqual(
      Array(3).fill('package'),
    );
  });

  test('belongs to the package that depends on the others, and never to the driver', () => {
    const needs = { pg: {}, orm: {}, auth: { orm: '1' }, framework: {} };
    const folder = projectOf(
      Object.fromEntries(
        Object.entries(needs).map(([name, dependencies]) => [
          `node_modules/${name}/package.json`,
          JSON.stringify({ name, dependencies }),
        ]),
      ),
    );
    const stack = Object.keys(needs).map((name) => ({
      file: `${folder}/node_modules/${name}/a.js`,
      line: 1,
    }));
    expect(framesOfCallingPackage([stack.slice(0, 2), stack.slice(2)])).toEqual([stack[2]]);
    expect(framesOfCallingPackage([stack.slice(0, 1)])).toEqual([]);
  });
});

test('a long row keeps the column that a write changes, and not those that it writes back', () => {
  const parameters = ['a'.repeat(60), 'b'.repeat(60), 'c'.repeat(60)];
  const [read, write] = period(
    '1 select * from item',
    '1 update item set a = $1, b = $2, c = $3, stock = $4',
  );
  const result = `(id: 1, a: ${parameters[0]}, b: ${parameters[1]}, c: ${parameters[2]}, stock: 1)`;
  const inPostgres = { ...write!, parameters: [...parameters, '0'] };
  const inSqlite = { ...inPostgres, store: 'sqlite', syntax: { command: 'update' } } as const;
  for (const update of [inPostgres, inSqlite])
    expect(briefly({ ...read!, result }, [update]).result).toBe('(id: 1, …, stock: 1)');
});

test('files that were not found are left out, unless somebody has removed them', () => {
  const [template, lock, unlink] = [
    { reads: ['api/error.html'], writes: [], isError: true },
    { reads: ['api/data/lock'], writes: [], isError: true },
    { reads: [], writes: ['api/data'] },
  ].map((access) => ({ ...period('1 select 1')[0]!, store: 'file', ...access }) as TraceEventOf<'statement'>);
  expect(withoutFailedLookups([unlink!, lock!, template!])).toEqual([unlink, lock]);
});

test('generated SQL loses its quotes and its list of columns, but no text', () => {
  const columns = ['id', 'name', 'email', 'createdAt'].map((name) => `"public"."User"."${name}"`).join(', ');
  const [statement] = period(`1 SELECT ${columns} FROM "public"."User" WHERE "name" = 'a "b"'`);
  expect(briefly(statement!).text).toBe(`SELECT … FROM User WHERE name = 'a "b"'`);
});

test('generated SQL is shortened even if it begins with a comment', () => {
  expect(briefly(period('1 /* find */ SELECT "id" FROM "User"')[0]!).text).toBe(
    '/* find */ SELECT id FROM User',
  );
});

test('an apostrophe in a comment does not begin a string', () => {
  const [statement] = period(`1 /* don't */ SELECT "id" FROM "User" WHERE "name" = 'a "b"'`);
  expect(briefly(statement!).text).toBe(`/* don't */ SELECT id FROM User WHERE name = 'a "b"'`);
});

test('a lock is blamed on the open transaction, and not on a table whose name sounds like one', () => {
  const holding = period(
    '1 update seats set n = 0',
    '1 /* book */ begin',
    '1 select * from seats join blocks using (id)',
    '1 select * from seats for no key update',
  );
  expect(lockingAmong(holding, period('2 delete from seats')[0])).toBe(holding[3]);
});
