/**
 * The isolation cases of Hermitage (Martin Kleppmann, github.com/ept/hermitage), with the results published for Postgres.
 * A step is the number of a transaction, what it does, and what it then sees.
 */
import { describe, expect, test } from 'vitest';
import { QueryError } from '../../../sim/programs/databases/dialect.ts';
import { freshService, hasServers, withoutServers } from './servers.ts';

type Level = 'read committed' | 'repeatable read' | 'serializable';
/** What is seen: rows as `id=value`, an SQLSTATE, or `waits, then …`. Default: neither rows nor an error. */
type Step = readonly [transaction: number, sql: string, seen?: string];

const read = (condition = 'true') => `select * from test where ${condition} order by id`;
const get = (id: number) => read(`id = ${id}`);
const set = (id: number, value: number) => `update test set value = ${value} where id = ${id}`;
const insert = (id: number, value: number) => `insert into test values (${id}, ${value})`;
const thirds = read('value % 3 = 0');
const both = '1=10 2=20';
const conflict = '40001';
const waits = (then = '') => `waits, then ${then}`;

const predicateRead = (seen: string): Step[] => [
  [1, read('value = 30')],
  [2, insert(3, 30)],
  [2, 'commit'],
  [1, thirds, seen],
  [1, 'commit'],
];
const predicateWrite = (then: string): Step[] => [
  [1, 'update test set value = value + 10'],
  [2, 'delete from test where value = 20', waits(then)],
  [1, 'commit'],
];
const lostUpdate = (then: string): Step[] => [
  [1, get(1), '1=10'],
  [2, get(1), '1=10'],
  [1, set(1, 11)],
  [2, set(1, 11), waits(then)],
  [1, 'commit'],
  [2, 'commit'],
];
const readSkew = (last: Step): Step[] => [
  [1, get(1), '1=10'],
  [2, read(), both],
  [2, set(1, 12)],
  [2, set(2, 18)],
  [2, 'commit'],
  last,
];
const writeSkew = (end: string): Step[] => [
  [1, read('id in (1, 2)'), both],
  [2, read('id in (1, 2)'), both],
  [1, set(1, 11)],
  [2, set(2, 21)],
  [1, 'commit'],
  [2, 'commit', end],
];
const antiDependencies = (end: string, seen: string): Step[] => [
  [1, thirds],
  [2, thirds],
  [1, insert(3, 30)],
  [2, insert(4, 42)],
  [1, 'commit'],
  [2, 'commit', end],
  [3, thirds, seen],
];

const cases: readonly (readonly [Level, string, readonly Step[]])[] = [
  [
    'read committed',
    'prevents write cycles (G0)',
    [
      [1, set(1, 11)],
      [2, set(1, 12), waits()],
      [1, set(2, 21)],
      [1, 'commit'],
      [1, read(), '1=11 2=21'],
      [2, set(2, 22)],
      [2, 'commit'],
      [1, read(), '1=12 2=22'],
    ],
  ],
  [
    'read committed',
    'prevents aborted reads (G1a)',
    [
      [1, set(1, 101)],
      [2, read(), both],
      [1, 'abort'],
      [2, read(), both],
    ],
  ],
  [
    'read committed',
    'prevents intermediate reads (G1b)',
    [
      [1, set(1, 101)],
      [2, read(), both],
      [1, set(1, 11)],
      [1, 'commit'],
      [2, read(), '1=11 2=20'],
    ],
  ],
  [
    'read committed',
    'prevents circular information flow (G1c)',
    [
      [1, set(1, 11)],
      [2, set(2, 22)],
      [1, get(2), '2=20'],
      [2, get(1), '1=10'],
      [1, 'commit'],
      [2, 'commit'],
    ],
  ],
  [
    'read committed',
    'prevents that an observed transaction vanishes (OTV)',
    [
      [1, set(1, 11)],
      [1, set(2, 19)],
      [2, set(1, 12), waits()],
      [1, 'commit'],
      [3, get(1), '1=11'],
      [2, set(2, 18)],
      [3, get(2), '2=19'],
      [2, 'commit'],
      [3, get(2), '2=18'],
      [3, get(1), '1=12'],
    ],
  ],
  ['read committed', 'allows predicate-many-preceders (PMP)', predicateRead('3=30')],
  ['repeatable read', 'prevents PMP', predicateRead('')],
  [
    'read committed',
    'allows PMP for write predicates',
    [...predicateWrite(''), [2, read('value = 20'), '1=20']],
  ],
  ['repeatable read', 'prevents PMP for write predicates', predicateWrite(conflict)],
  ['read committed', 'allows lost updates (P4)', lostUpdate('')],
  ['repeatable read', 'prevents lost updates', lostUpdate(conflict)],
  ['read committed', 'allows read skew (G-single)', readSkew([1, get(2), '2=18'])],
  ['repeatable read', 'prevents read skew', readSkew([1, get(2), '2=20'])],
  [
    'repeatable read',
    'prevents read skew with predicates',
    [
      [1, read('value % 5 = 0'), both],
      [2, 'update test set value = 12 where value = 10'],
      [2, 'commit'],
      [1, thirds],
    ],
  ],
  [
    'repeatable read',
    'prevents read skew with a write predicate',
    readSkew([1, 'delete from test where value = 20', conflict]),
  ],
  ['repeatable read', 'allows write skew (G2-item)', writeSkew('')],
  ['serializable', 'prevents write skew', writeSkew(conflict)],
  ['repeatable read', 'allows anti-dependency cycles (G2)', antiDependencies('', '3=30 4=42')],
  ['serializable', 'prevents anti-dependency cycles', antiDependencies(conflict, '3=30')],
  [
    'serializable',
    'prevents a cycle with two anti-dependencies',
    [
      [1, read(), both],
      [2, 'update test set value = value + 5 where id = 2'],
      [2, 'commit'],
      [3, read(), '1=10 2=25'],
      [3, 'commit'],
      [1, set(1, 0), conflict],
    ],
  ],
];

const textOf = (result: unknown): string =>
  result instanceof QueryError
    ? result.code
    : (result as { id: number; value: number }[]).map(({ id, value }) => `${id}=${value}`).join(' ');

describe.skipIf(!hasServers)(`Hermitage (${withoutServers})`, () => {
  test.for(cases)('%s %s', ([level, , steps]) => {
    const { start, spec } = freshService('postgres');
    // Statements take time, as those of programs do.
    const server = start({ durationUs: () => 100 });
    const sessions = [0, 1, 2, 3].map(() => server.connect(spec, '10.0.0.9'));
    server.run(sessions[0]!, {
      text: `create table test (id int primary key, value int); ${insert(1, 10)}; ${insert(2, 20)}`,
    });
    for (const session of sessions.slice(1)) server.run(session, { text: `begin isolation level ${level}` });
    const seen = steps.map(() => 'nothing');
    for (const [index, [transaction, text]] of steps.entries()) {
      let hasWaited = false;
      sessions[transaction]!.request({ text }, (result) => {
        seen[index] = hasWaited ? waits(textOf(result)) : textOf(result);
      });
      server.sleep(10_000);
      hasWaited = true;
    }
    expect(seen).toEqual(steps.map(([, , expected = '']) => expected));
  });
});
