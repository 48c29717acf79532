import { expect, test } from 'vitest';
import { witnessScripts } from '../../../sim/engine/search/shrink/witnesses.ts';

const script = [
  { client: 'c1', atUs: 1, f: 'put', key: 'a', value: 1 },
  { client: 'c2', atUs: 2, f: 'put', key: 'b', value: 2 },
  { client: 'c2', atUs: 3, f: 'put', key: 'a', value: 3 },
  { client: 'c3', atUs: 4, f: 'get', key: 'a' },
  { client: 'c1', atUs: 5, f: 'get', key: 'b' },
];
const violated = (about: object) =>
  witnessScripts(script, { check: 'linearizable', message: '', about }).map((kept) =>
    kept.map(({ atUs }) => atUs),
  );

test('the operations in evidence come first, then those with the same key and clients', () => {
  const operations = [
    { client: 'c1', f: 'put', key: 'a', value: 1 },
    { client: 'c3', f: 'get', key: 'a' },
  ];
  expect(violated({ operations, key: 'a', hosts: ['c1', 'c3'] })).toEqual([
    [1, 4],
    [1, 3, 4],
    [1, 4, 5],
  ]);
});

test('without operations in evidence, keys and clients are tried', () => {
  expect(violated({ hosts: ['c1', 'c2'], ids: ['b'] })).toEqual([
    [2, 5],
    [1, 2, 3, 5],
  ]);
});

test('an operation that the history records in another form is recognised by its time', () => {
  expect(violated({ operations: [{ client: 'c2', f: 'transact', callUs: 3 }] })).toEqual([[3]]);
});

test('no candidate is empty or complete', () => {
  expect(violated({})).toEqual([]);
});
