import { expect, expectTypeOf, test } from 'vitest';
import {
  atTheEnd,
  defineInvariant,
  defineSometimes,
  either,
  exposing,
  type Observation,
  passed,
  select,
  withRole,
} from '../../sim/check/index.ts';
import { cameIn, hostsIn, verdictOf } from './watched.ts';

interface Door {
  readonly role: 'door';
  readonly inside: number;
  readonly last: string | null;
}

const door = exposing<Door>('inside', 'last');
const shown = (inside: number): Door => ({ role: 'door', inside, last: null });

test('a selector recognizes state by its fields or its role, and returns it without a copy', () => {
  const state = shown(0);
  expect(door(state)).toBe(state);
  expect([{ inside: 1 }, { last: 'c1' }, undefined, null].map(door)).toEqual(Array(4).fill(undefined));
  expect(withRole<Door>('door')(state)).toBe(state);
  expect(withRole<Door>('door')({ ...state, role: 'client' })).toBeUndefined();
  const count = either(
    select(door, ({ inside }) => inside),
    () => -1,
  );
  expect([state, {}].map(count)).toEqual([0, -1]);
});

test('an invariant with a selector sees only the selected machines, and judges nothing without them', () => {
  const observations = new Set<Observation>();
  const invariant = defineInvariant(
    'not-overfull',
    '',
    select(door, ({ inside }) => inside),
    () => (observation) => {
      observations.add(observation);
      return observation.state > 5 ? { message: '', about: { hosts: [observation.host] } } : undefined;
    },
  );
  expect(
    hostsIn(invariant, ['d1', shown(5)], ['c1', { inside: 9 }], ['d1', 'down'], ['d2', shown(6)]),
  ).toEqual([['d2']]);
  expect(observations.size, 'one object for all observations').toBe(1);
  expect([shown(0), { inside: 9 }].map((state) => invariant.reads?.(state))).toEqual([true, false]);
});

test('a sometimes assertion with a selector ignores other machines', () => {
  const full = defineSometimes('full', '', door, ({ state }) => state.inside === 5);
  expect(cameIn(full, ['c1', { inside: 5 }], ['d1', 'down'])).toBe(false);
  expect(cameIn(full, ['d1', shown(5)])).toBe(true);
});

test('an invariant about the end learns the time of the last observation of any machine', () => {
  const seen: unknown[] = [];
  const invariant = atTheEnd('empty', '', door, () => ({
    observe: ({ host }) => void seen.push(host),
    judge(endUs) {
      seen.push(endUs);
      return passed;
    },
  }));
  verdictOf(invariant, ['d1', shown(0), 1], ['c1', {}, 7]);
  expect(seen).toEqual(['d1', 7_000_000]);
});

test('naming or reading a field that is not exposed does not compile', () => {
  // @ts-expect-error: a door has no seats
  exposing<Door>('seats');
  // @ts-expect-error: a door has no seats
  defineSometimes('full', '', door, ({ state }) => state.seats === 0);
  defineSometimes<Door>('full', '', ({ state }) => {
    expectTypeOf(state).toEqualTypeOf<Door | undefined>();
    return false;
  });
  expect(door(shown(1))?.inside).toBe(1);
});
