import { expect, test } from 'vitest';
import { viewKind } from '../../../protocols/building-blocks/view-kind.ts';

const door = viewKind<{ inside: number }>('door');
const lift = viewKind<{ inside: number }>('lift');

test('a view is recognised by its mark, and not by its fields', () => {
  const view = door.mark({ inside: 1 });
  expect(door.of(view)).toBe(view);
  for (const other of [{ inside: 1 }, lift.mark({ inside: 1 }), undefined, null, 1])
    expect(door.of(other)).toBeUndefined();
});

test('a view that includes another one has both kinds', () => {
  const view = lift.mark({ ...door.mark({ inside: 1 }) });
  expect([door.of(view), lift.of(view)]).toEqual([view, view]);
});

test('the mark is no field', () => {
  const view = door.mark({ inside: 1 });
  expect([Object.keys(view), JSON.stringify(view)]).toEqual([['inside'], '{"inside":1}']);
});

test('another copy of a kind recognises the mark', () => {
  expect(viewKind('door').of(door.mark({ inside: 1 }))).toBeDefined();
});
