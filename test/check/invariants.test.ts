import { expect, test } from 'vitest';
import { defineSometimes, type Observation } from '../../sim/check/index.ts';

type Shown = Partial<Observation> & { readonly value?: number };

const shown = ({ value, ...more }: Shown, seq: number): Observation => ({
  seq,
  atUs: seq * 1_000_000,
  host: 'n1',
  incarnation: 1,
  up: true,
  state: value === undefined ? undefined : { value },
  ...more,
});

test('a sometimes assertion remains true, but only in its own run', () => {
  const invariant = defineSometimes('busy', 'A host is busy.', ({ state }) => state === 'busy');
  const watcher = invariant.start();
  const states = ['idle', 'busy', 'idle'];
  expect(states.map((state, seq) => watcher.observe(shown({ state }, seq)))).toEqual([false, true, true]);
  expect(invariant.start().observe(shown({ state: 'idle' }, 0))).toBe(false);
});
