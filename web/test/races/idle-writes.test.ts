/** Which writes only store what is there already. */
import { expect, test } from 'vitest';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import { idleFieldsOf } from '../../races/survey/idle-writes.ts';
import { call, readWriteSetOf, row, seen } from './observations.ts';

const before = { id: 1, theme: 'dark', at: '2025-01-01 00:00:00', hash: 'old', deletedAt: null };
const timeIn = (run: number) => `2026-01-01 00:00:0${run}`;
const updated = (columns: object) => row('settings', before, { ...before, ...columns });
const added = (table: string) => row(table, undefined, { id: 9 });
const entry: Change = { store: 'redis', place: 'cache/settings', after: { value: 'dark' } };

/** A read returns the row, queries `orders` as well, and fills a cache. */
test.each<[string, object, (run: number) => Change[], string[] | undefined]>([
  ['nothing changes', { theme: 'dark', token: 'x' }, () => [], ['theme']],
  ['nothing changes, and no read shows the field', { colour: 'red' }, () => [], ['colour']],
  ['a time moves on', { id: 1, theme: 'dark' }, (run) => [updated({ at: timeIn(run) })], ['theme']],
  ['a log gets a line', { theme: 'dark' }, () => [added('audit')], ['theme']],
  ['the cache is filled', { theme: 'dark' }, () => [entry], ['theme']],
  [
    'a login notes its time',
    { theme: 'dark', password: 'x' },
    (run) => [updated({ at: timeIn(run) })],
    undefined,
  ],
  ['the value changes', { theme: 'light' }, () => [updated({ theme: 'light' })], undefined],
  ['a table that is read gets a row', { theme: 'dark' }, () => [added('orders')], undefined],
  ['a fixed time is stored', { theme: 'dark' }, () => [updated({ at: timeIn(0) })], undefined],
  [
    'a time is set for the first time',
    { theme: 'dark' },
    (run) => [updated({ deletedAt: timeIn(run) })],
    undefined,
  ],
  ['a salted hash changes', { theme: 'dark' }, (run) => [updated({ hash: `new${run}` })], undefined],
  ['the body only names the row', { id: 1 }, (run) => [updated({ at: timeIn(run) })], undefined],
])('%s', (_, body, changesIn, fields) => {
  const changes = changesIn(1);
  const changed = changes.map(({ place }) => place);
  const readWriteSet = readWriteSetOf('w db/settings', ...changed.map((place) => `w ${place}`));
  const appended = changes.flatMap((change) => (change.before === undefined ? change.place : []));
  const situation = {
    call: call(204, undefined, { body, readWriteSet }),
    changed,
    appended,
    routine: [],
  };
  const reads = {
    answers: [before],
    readWriteSet: readWriteSetOf('r db/settings', 'r db/orders', 'w cache/settings'),
    areChanged: false,
  };
  expect(idleFieldsOf(situation, [seen([], changes), seen([], changesIn(2))], reads)).toEqual(fields);
});

test.each([
  ['a key that is set to its value', undefined, [], false, ['theme']],
  ['a PUT that stores the default', 'replaces', [entry], false, ['theme']],
  ['a PUT that a read shows', 'replaces', [entry], true, undefined],
  ['a POST that adds a key', undefined, [entry], false, undefined],
] as const)('%s', (_, idempotence, changes, areChanged, fields) => {
  const readWriteSet = readWriteSetOf('w cache/settings');
  const places = ['cache/settings'];
  const situation = {
    call: call(204, undefined, { body: { theme: 'dark' }, readWriteSet, idempotence }),
    changed: places,
    appended: places,
    routine: [],
  };
  const samples = [seen([], [...changes]), seen([], [...changes])];
  expect(idleFieldsOf(situation, samples, { answers: [before], readWriteSet: [], areChanged })).toEqual(
    fields,
  );
});

test('a search stores nothing, even if it renews its session and a read shows its terms', () => {
  const search = call(200, undefined, {
    body: { theme: 'dark' },
    readWriteSet: readWriteSetOf('w db/session'),
  });
  const situation = {
    call: search,
    changed: [],
    appended: [],
    routine: ['db/session'],
  };
  const reads = { answers: [before], readWriteSet: [], areChanged: false };
  expect(idleFieldsOf(situation, [seen([]), seen([])], reads)).toBeUndefined();
});
