/** Which statements explain an invariant that names rows. */
import { expect, test } from 'vitest';
import { identifiersOf } from '../../../sim/engine/explain/row-names.ts';
import { statementsAboutRows } from '../../../sim/engine/explain/rows.ts';
import type { TraceEventOf } from '../../../sim/engine/index.ts';
import { loadParser, readWriteSetOf } from '../../../sim/programs/databases/postgres/read-write-set.ts';
import { valuesIn } from '../../../sim/programs/databases/postgres/values.ts';

await loadParser();

/** The numbers of the lines that are shown. A line has its request, or 0 for background work; then `SQL | parameters | returned id`. */
function shown(rows: unknown[], query: string, lines: string[], seenUs = 1000): number[] {
  const sent = lines.map((line, atUs) => {
    const [text = '', parameters, id] = line.slice(2).split(' | ');
    const task = { operation: line[0] === '0' ? undefined : line[0] };
    const facts = {
      atUs,
      stage: 'done',
      connection: line[0],
      text,
      parameters: parameters?.split(' '),
      values: [...valuesIn(text, parameters?.split(' ')), ...(id ? [{ column: 'id', value: id }] : [])],
      task,
    };
    return { ...facts, ...readWriteSetOf(text) } as unknown as TraceEventOf<'statement'>;
  });
  return statementsAboutRows({ rows, queries: [query] }, sent, seenUs).map(({ atUs }) => atUs);
}

const unshipped = 'select id from orders except select order_id from shipments';

test('a row brings the requests that name it, and the frame of a transaction in the background', () => {
  const lines = [
    '1 select * from users',
    '1 insert into orders values ($1) | order-1001',
    '2 insert into orders values ($1) | order-1002',
    '0 begin',
    '0 select * from outbox where id = $1 | order-1002',
    '0 select * from outbox where id = $1 | order-1001',
    '0 commit',
    '0 begin',
  ];
  expect(shown([{ id: 'order-1001' }], unshipped, lines)).toEqual([0, 1, 3, 5, 6]);
});

test('a small number names a row only as its key, in a table of the invariant', () => {
  const lines = [
    '1 insert into orders (amount) values ($1) returning id | 5 | 1',
    '2 insert into orders (amount) values ($1) returning id | 1 | 2',
    '3 update users set name = $1 where id = 1 | a',
    '4 update orders set amount = 1 where id = 11',
    '5 insert into shipments (weight, order_id) values (2, 1)',
    '6 delete from shipments where order_id in ($1, $2) | 3 1',
    '7 select * from orders o where o.id = any($1::int[]) | {4,1}',
    '8 insert into orders (product_id) values (1)',
  ];
  expect(shown([{ id: 1, amount: 1 }], unshipped, lines)).toEqual([0, 4, 5, 6]);
});

test('a column by which the invariant groups names rows, but a sum does not', () => {
  const lines = ['1 insert into booking (seat) values (5)', '2 insert into booking (seat) values (2)'];
  const rows = [{ seat: 5, count: 2 }];
  expect(shown(rows, 'select seat, count(*) from booking group by seat having count(*) > 1', lines)).toEqual([
    0,
  ]);
  expect(shown([{ sum: 5 }], 'select sum(seat) from booking', lines)).toEqual([]);
});

test('further rows are shown only if they share a key with the first, or were used at the same time', () => {
  const insert = (id: number) => `${id} insert into orders (id) values (${id})`;
  const lines = [insert(1), insert(2), '1 commit', insert(3), insert(4)];
  const rows = [{ id: 1, cart_id: 7 }, { id: 2 }, { id: 3 }, { id: 4, cart_id: 7 }];
  expect(shown(rows, unshipped, lines)).toEqual([0, 1, 2, 4]);
});

test('the request that breaks an invariant is shown with its rivals, even if neither names the row', () => {
  const lines = [
    '1 insert into orders (id) values (1)',
    '2 insert into orders (id) values (2)',
    '3 select count(*) from shipments',
    '4 insert into shipments default values',
    '3 delete from shipments',
  ];
  expect(shown([{ id: 1 }], unshipped, lines, 4)).toEqual([0, 2, 3, 4]);
});

test('a long text in a row names nothing', () => {
  expect(identifiersOf({ id: 7, body: '1'.repeat(40_000) }).map(({ column }) => column)).toEqual(['id']);
});
