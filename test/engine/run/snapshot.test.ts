import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { toJson } from '../../../sim/engine/run/observing/exposed.ts';
import { snapshotOf } from '../../../sim/engine/run/observing/snapshot.ts';

/** Has few keys and values, so that two states often have parts in common. */
const anyState = fc.anything({
  key: fc.constantFrom('a', 'b', '1', '__proto__'),
  values: [
    fc.constantFrom<unknown>(0, -0, 1, 1n, '1', Number.NaN, true, null, undefined, () => {}),
    fc.constantFrom<unknown>(new Date(0), Uint8Array.of(1), Buffer.of(1)),
  ],
  maxDepth: 3,
  maxKeys: 3,
  withMap: true,
  withSet: true,
  withSparseArray: true,
});

test('a snapshot has the JSON of its state, leaves the previous one as it was, and is only new if that JSON has changed', async () => {
  const property = fc.property(anyState, anyState, (earlier, later) => {
    const previous = snapshotOf(earlier, undefined);
    const snapshot = snapshotOf(later, previous);
    expect(JSON.stringify(snapshot)).toBe(toJson(later));
    expect(JSON.stringify(previous)).toBe(toJson(earlier));
    expect(snapshot === previous).toBe(toJson(later) === toJson(earlier));
    expect(snapshotOf(later, snapshot)).toBe(snapshot);
  });
  await fc.assert(property, { numRuns: 1000 });
});

test('a snapshot notices a change in place, and shares everything else with the previous one', () => {
  const state = { log: [{ term: 1 }, { term: 1 }], members: ['n1'] };
  const previous = snapshotOf(state, undefined) as typeof state;
  state.log[1]!.term = 2;
  const snapshot = snapshotOf(state, previous) as typeof state;
  expect([previous.log[1], snapshot.log[1]]).toEqual([{ term: 1 }, { term: 2 }]);
  expect(snapshot.log[0]).toBe(previous.log[0]);
  expect(snapshot.members).toBe(previous.members);
});
