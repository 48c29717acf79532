/** The one language for paths into JSON. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  formatJsonPath,
  jsonPathProblem,
  select,
  withoutSelected,
} from '../../../sim/engine/scenario/json-path.ts';
import { repetitions } from '../../release.ts';

const page = {
  items: [
    { id: 1, open: false },
    { id: 2, open: true },
  ],
  'next-page': { 7: 'x' },
};

test.each([
  ['$..id', [1, 2]],
  ['$.items[?@.open == true].id', [2]],
  ['$.items[-1].id', [2]],
  ['$.items[:1].id', [1]],
  ['$["next-page"]["7"]', ['x']],
  ['items.*.id', [1, 2]],
  ['items.0.id', [1]],
  ['$.next-page.7', ['x']],
  ['items[?@.id > 1].open', [true]],
  ['$.nothing', []],
])('%s selects %j', (path, values) => {
  expect(jsonPathProblem(path)).toBeUndefined();
  expect(select(page, path).map(({ value }) => value)).toEqual(values);
});

test.each([
  '$.items[',
  '$.items[?(@.id = 1)]',
  '$.items[(@.length-1)]',
  'items.',
  '$[?foo(@)]',
  '$[?match(@.x)]',
])('%s is refused', (path) => {
  expect(jsonPathProblem(path)).toMatchObject({ code: 'syntax' });
});

test('the path of a match selects that value again', async () => {
  const keys = fc.string({ unit: fc.constantFrom(...`a1.'"\\[ \n$é`) }).filter((key) => key !== '');
  await fc.assert(
    fc.property(fc.dictionary(keys, fc.array(fc.dictionary(keys, fc.nat()))), (value) => {
      for (const match of select(value, '$..*'))
        expect(select(value, formatJsonPath(match.steps))).toEqual([match]);
    }),
    { numRuns: repetitions(100) },
  );
});

test.each([
  ['rank', { items: [{ name: 'a' }] }],
  ['items.*.rank', { rank: 1, items: [{ name: 'a' }] }],
  ['items.rank', { rank: 1, items: [{ name: 'a' }] }],
  ['list.rank', { items: [{ name: 'a', rank: 2 }] }],
  ['$.rank', { items: [{ name: 'a', rank: 2 }] }],
  ['other.rank', { rank: 1, items: [{ name: 'a', rank: 2 }] }],
  ['list', undefined],
])('ignoring %s in the answer to "list" leaves %j', (path, rest) => {
  expect(withoutSelected('list', { rank: 1, items: [{ name: 'a', rank: 2 }] }, [path])).toEqual(rest);
});
