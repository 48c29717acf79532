/** Which changes are made for every request, and so are no reason for two requests to meet. */
import { expect, test } from 'vitest';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import { Routine } from '../../races/survey/routine.ts';
import { sampledBetween } from '../../races/survey/sampled-logs.ts';
import { access, call, readWriteSetOf, row, seen } from './observations.ts';

const key = (name: string, before: unknown, after: unknown): Change => ({
  store: 'redis',
  place: `cache/${name}`,
  before: before && { value: before },
  after: after && { value: after },
});
const changing = (...changes: Change[]) => seen([call(200)], changes);
const user = (after: object) => row('user', { seen: 0, coins: 0 }, { seen: 0, coins: 0, ...after });
const count = (route: string) => key('stats', undefined, { [route]: '1' });
const fill = (id: number) => key(`item:${id}`, undefined, 'x');

test.each<[string, Change[], Change, boolean]>([
  ['a column that reads set', [user({ seen: 1 }), user({ seen: 2 })], user({ seen: 3 }), true],
  ['another column of that row', [user({ seen: 1 }), user({ seen: 2 })], user({ seen: 3, coins: 1 }), false],
  ['what only one read does', [user({ seen: 1 })], user({ seen: 3 }), false],
  [
    'the rate limit of another user in a later window',
    [key('rate:u1:7', undefined, '1'), key('rate:u1:7', '1', '2')],
    key('rate:u2:8', undefined, '1'),
    true,
  ],
  ['statistics by route', [count('a'), count('b'), count('c')], count('d'), true],
  [
    'a table that one read uses for more',
    [user({ seen: 1 }), user({ seen: 1 }), user({ coins: 1 })],
    user({ coins: 2 }),
    false,
  ],
  ['a table that two reads count in', [user({ seen: 1 }), user({ views: 1 })], user({ coins: 2 }), false],
  [
    'another key with a number',
    [key('rl_10.0.0.5', '1', '2'), key('rl_10.0.0.5', '1', '2')],
    key('stock-42', '1', '0'),
    false,
  ],
  ['clearing a cache that reads fill', [fill(1), fill(2)], key('item:1', 'x', undefined), false],
])('whether %s is routine', (_, ofReads, change, isRoutine) => {
  const routine = new Routine(ofReads.map((each) => changing(each)));
  expect(routine.placesIn(changing(change))).toEqual(isRoutine ? [change.place] : []);
});

test('renewing a key is routine if reads do it', () => {
  const renewing = (id: number) =>
    seen([call(200, 0, { readWriteSet: readWriteSetOf(`w cache/session:${id}`) })]);
  expect(new Routine([renewing(1), renewing(1)]).placesIn(renewing(2))).toEqual(['cache/session:2']);
});

test('a change that two reads make is their own work if a third only looks at it, and no write makes it', () => {
  const vote = changing(user({ coins: 1 }));
  const { place } = vote.changes[0]!;
  const score = seen([call(200, 0, { readWriteSet: readWriteSetOf(`r ${place}`) })]);
  const routineGiven = (...given: Parameters<typeof Routine.given>) => Routine.given(...given).placesIn(vote);
  expect(routineGiven([vote, vote, score], [changing()])).toEqual([]);
  expect(routineGiven([vote, vote, score], [vote])).toEqual([place]);
  expect(routineGiven([vote, vote], [changing()])).toEqual([place]);
});

test('a hash of statistics to which reads add the same field is only routine if no request queries it', () => {
  const routine = new Routine([changing(count('200')), changing(count('200'))]);
  expect(routine.mayBeStatistics(count('conflict'), [])).toBe(true);
  expect(routine.mayBeStatistics(count('conflict'), ['cache/stats'])).toBe(false);
});

test('a key for each route may hold statistics, unless a request queries it', () => {
  const timed = (name: string) => key(name, undefined, { count: '1', ms: '7' });
  const routine = Routine.forLeftovers([changing(timed('latency:GET /orders'))]);
  expect(routine.mayBeStatistics(timed('latency:POST /pay'), [])).toBe(true);
  expect(routine.mayBeStatistics(timed('latency:POST /pay'), ['cache/latency:POST /pay'])).toBe(false);
  expect(routine.mayBeStatistics(timed('latency:credits'), [])).toBe(false);
});

test('a read whose upsert has added a row also shows what it would set in an existing one', () => {
  const upsert = {
    ...readWriteSetOf('w db/user')[0]!,
    syntax: { command: 'insert', assigned: { seen: 0 } },
  } as const;
  const first = seen([call(200, 0, { readWriteSet: [upsert] })], [row('user', undefined, { seen: 0 })]);
  expect([{ seen: 1 }, { coins: 1 }].map((set) => Routine.forLeftovers([first]).includes(user(set)))).toEqual(
    [true, false],
  );
});

test.each([
  ['another copy adds none', 200, false, ['db/events']],
  ['another copy happens to add one in both runs', 409, true, ['db/events']],
  ['each success adds one', 200, true, []],
])('whether the row of a refusal in one of two runs is a sample if %s', (_, status, adds, tables) => {
  const readWriteSet = [access('w db/events', 0, { syntax: { command: 'insert' } })];
  const other = call(status, 0, adds ? { readWriteSet } : {});
  expect(sampledBetween(seen([other, call(409)]), seen([other, call(409, 0, { readWriteSet })]))).toEqual(
    tables,
  );
});

test('a table holds more than a sample if each payment adds to it, although a duplicate with the same status may not', () => {
  const event = access('w db/events', 0, { syntax: { command: 'insert' } });
  const payment = call(200, 0, { readWriteSet: [access('w db/wallet'), event] });
  const logged = call(200, 0, { readWriteSet: [event] });
  expect(sampledBetween(seen([payment, call(200)]), seen([payment, logged]))).toEqual([]);
});

test('a sample may fill two tables, or be counted elsewhere', () => {
  const insertInto = (table: string) => access(`w db/${table}`, 0, { syntax: { command: 'insert' } });
  const traced = call(200, 0, { readWriteSet: [insertInto('traces'), insertInto('spans')] });
  const counted = call(200, 0, { readWriteSet: [insertInto('traces'), access('w db/totals')] });
  expect(sampledBetween(seen([traced, call(200)]), seen([traced, traced]))).toEqual([
    'db/traces',
    'db/spans',
  ]);
  expect(sampledBetween(seen([call(200)]), seen([counted]))).toEqual(['db/traces']);
});
