/** Copies of what a program logs or reports. */
import { expect, test } from 'vitest';
import { deepCopyOf } from '../../../../sim/engine/world/machines/copy.ts';

test('later changes do not reach the copy', () => {
  const votes = new Set(['n1']);
  const terms = [1];
  const copy = deepCopyOf({ votes, byKey: new Map([['a', { terms }]]) });
  votes.add('n2');
  terms.push(2);
  expect(copy).toEqual({ votes: new Set(['n1']), byKey: new Map([['a', { terms: [1] }]]) });
});

test('a cycle is cut off, but a value that is shared is not', () => {
  const shared = [1];
  const node: Record<string, unknown> = { first: shared, second: shared };
  node.self = node;
  expect(deepCopyOf(node)).toEqual({ first: [1], second: [1], self: '…' });
});
